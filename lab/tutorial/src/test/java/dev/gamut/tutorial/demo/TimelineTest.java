package dev.gamut.tutorial.demo;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.tutorial.demo.DemoCommand.KilledNode.Timeline;
import dev.gamut.tutorial.demo.DemoCommand.KilledNode.WriteLoad;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TimelineTest {
  private static final long TENTH = 100_000_000;

  private static WriteLoad.Write write(double begun, double ended) {
    return new WriteLoad.Write((long) (begun * TENTH), (long) (ended * TENTH));
  }

  @Test
  void aPauseIsAGapAndTheWriteThatWaitedIsTheSlowest() {
    List<WriteLoad.Write> writes = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      writes.add(write(10, 10.5));
    }
    writes.add(write(10.5, 13.5));
    Timeline timeline = new Timeline(writes, 10 * TENTH, 15 * TENTH);
    assertEquals("█  ▁ ", timeline.draw());
    assertEquals(0.3, timeline.slowestSeconds(), 1e-9);
  }

  @Test
  void writesBeforeAndAfterAreLeftOut() {
    Timeline timeline = new Timeline(List.of(write(1, 2), write(30, 90)), 10 * TENTH, 12 * TENTH);
    assertEquals("  ", timeline.draw());
    assertEquals(0, timeline.slowestSeconds());
  }
}
