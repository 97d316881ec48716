package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.io.Clock;
import dev.gamut.iosystem.RealClock;
import org.junit.jupiter.api.Test;

final class ServerClockTest {
  @Test
  void theBootClockAdvancesWithTheMonotonicClock() {
    Clock clock = new ServerClock(new RealClock(0));
    long bootStart = clock.bootNanos();
    long start = clock.monotonicNanos();
    while (clock.monotonicNanos() - start < 20_000_000) {
      Thread.onSpinWait();
    }
    long elapsed = clock.bootNanos() - bootStart;

    assertTrue(bootStart > 0, bootStart + " ns since boot");
    assertTrue(elapsed > 19_000_000 && elapsed < 60_000_000_000L, elapsed + " ns");
  }
}
