package dev.gamut.node.request;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class RecentLatenciesTest {
  private static final long MICRO = 1_000;

  private static void assertNear(long micros, long told) {
    assertTrue(8 * Math.abs(told - micros) <= micros + 8, micros + " µs are told as " + told);
  }

  @Test
  void percentilesAreRightWithinAnEighth() {
    for (long micros = 10; micros < 30_000_000; micros += 1 + micros / 50) {
      RecentLatencies times = new RecentLatencies();
      times.add(micros * MICRO);
      assertNear(micros, times.percentileMicros(50));
    }
  }

  @Test
  void aPercentileIsTheTimeOfThatManyOfAHundred() {
    RecentLatencies times = new RecentLatencies();
    for (int i = 0; i < 98; i++) {
      times.add(100 * MICRO);
    }
    times.add(5_000 * MICRO);
    times.add(900_000 * MICRO);
    assertNear(100, times.percentileMicros(98));
    assertNear(5_000, times.percentileMicros(99));
    assertNear(900_000, times.percentileMicros(100));
  }

  @Test
  void whatLiesOutsideCountsAsTheShortestOrTheLongest() {
    RecentLatencies times = new RecentLatencies();
    times.add(0);
    times.add(Long.MAX_VALUE);
    assertEquals(9, times.percentileMicros(50));
    assertEquals(32_212_254, times.percentileMicros(99));
  }

  @Test
  void twoAreAddedUpAndNothingIsZero() {
    RecentLatencies times = new RecentLatencies();
    assertEquals(0, times.percentileMicros(99));
    assertNull(RecentLatencies.sum(null, null));
    times.add(1_000 * MICRO);
    RecentLatencies twice = requireNonNull(RecentLatencies.sum(times, times));
    assertEquals(times.percentileMicros(50), twice.percentileMicros(99));
  }
}
