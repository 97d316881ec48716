package dev.gamut.commands.capacity;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.commands.capacity.CapacityReport.Knee;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class KneeTest {
  private static List<Knee.Point> points(double... latencies) {
    return IntStream.range(0, latencies.length)
        .mapToObj(i -> new Knee.Point(1_000 * (i + 1), latencies[i]))
        .toList();
  }

  @Test
  void theKneeIsTheLastLoadBeforeLatencyGrowsFaster() {
    assertEquals(5, Knee.find(points(2, 2, 2, 2.1, 2.2, 2.4, 5, 20, 400)));
  }

  @Test
  void aSinglePauseUnderLittleLoadIsNoKnee() {
    assertEquals(6, Knee.find(points(2, 2, 9, 2, 2, 2, 2.2, 30)));
  }

  @Test
  void latencyThatNeverGrowsHasItsKneeAtTheEnd() {
    assertEquals(3, Knee.find(points(1, 1, 1, 1)));
    assertEquals(0, Knee.find(points(1)));
  }

  @Test
  void latencyThatGrowsFasterFromTheBeginningHasItAtTheStart() {
    assertEquals(0, Knee.find(points(1, 3, 9, 27)));
  }
}
