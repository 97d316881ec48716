package dev.gamut.tutorial.live;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.tutorial.live.LabTableMetrics.Ending;
import dev.gamut.tutorial.live.LabTableMetrics.Pauses;
import dev.gamut.tutorial.live.LabTableMetrics.Second;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class LabTableMetricsTest {
  private static final long BEGIN = 1_000_000;

  private final LabTableMetrics figures = new LabTableMetrics(List.of("n1", "n2"), BEGIN);

  private void ended(String site, Ending ending, long millis, long at) {
    figures.ended(site, ending, TimeUnit.MILLISECONDS.toNanos(millis), BEGIN + at);
  }

  @Test
  void aSecondShowsOnceItIsOver() {
    ended("n1", Ending.ANSWERED, 1, 100);
    assertEquals(List.of(), figures.seconds(BEGIN + 999));
    Second first = figures.seconds(BEGIN + 1_000).getFirst();
    assertEquals(BEGIN / 1_000, first.at());
    assertEquals(1, first.answered());
  }

  @Test
  void sitesAddUpToTheTable() {
    ended("n1", Ending.ANSWERED, 2, 0);
    ended("n1", Ending.REFUSED, 800, 1);
    ended("n2", Ending.ANSWERED, 4, 2);
    ended("n2", Ending.UNKNOWN, 800, 3);
    figures.read("n2", 5_000, BEGIN + 4);
    figures.read("n2", 70, BEGIN + 5);
    long later = BEGIN + 1_500;
    Second sum = figures.seconds(later).getFirst();
    assertEquals(
        List.of(2L, 1L, 1L, 5_000L),
        List.of(sum.answered(), sum.refused(), sum.unknown(), sum.staleMillis()));
    Second one = requireNonNull(figures.bySite(later).get("n1"));
    assertEquals(List.of(1L, 1L, 0L), List.of(one.answered(), one.refused(), one.staleMillis()));
  }

  @Test
  void latenciesAreThoseOfAnswersOnly() {
    for (int i = 1; i <= 100; i++) {
      ended("n1", Ending.ANSWERED, i, 0);
    }
    ended("n1", Ending.REFUSED, 10_000, 0);
    Second second = figures.seconds(BEGIN + 1_000).getFirst();
    assertEquals(50, Math.round(second.p50Micros() / 1_000.0));
    assertEquals(99, Math.round(second.p99Micros() / 1_000.0));
  }

  @Test
  void quietSecondsAreThereAndOldOnesAreNot() {
    ended("n1", Ending.ANSWERED, 1, 0);
    ended("n1", Ending.ANSWERED, 1, 3_000);
    assertEquals(
        List.of(1L, 0L, 0L),
        figures.seconds(BEGIN + 3_999).stream().map(Second::answered).toList());
    List<Second> later = figures.seconds(BEGIN + 500_000);
    assertEquals(LabTableMetrics.SECONDS, later.size());
    assertEquals(BEGIN / 1_000 + 499, later.getLast().at());
    assertTrue(later.stream().allMatch(second -> second.answered() == 0));
  }

  @Test
  void thereAreNoOtherSites() {
    assertThrows(IllegalArgumentException.class, () -> ended("elsewhere", Ending.ANSWERED, 1, 0));
  }

  @Test
  void aPauseIsTheLongestTimeWithoutAWriteInTheLastMinute() {
    Pauses pauses = new Pauses();
    assertEquals(0, pauses.longest(50_000), "nobody has written yet");
    pauses.wrote(100);
    pauses.wrote(1_300);
    pauses.wrote(1_400);
    assertEquals(1_200, pauses.longest(1_500));
    assertEquals(3_000, pauses.longest(4_400), "one that lasts counts, too");
    for (long now = 1_500; now <= 61_400; now += 100) {
      pauses.wrote(now);
    }
    assertEquals(100, pauses.longest(61_400));
    assertEquals(60_000, pauses.longest(999_999));
  }
}
