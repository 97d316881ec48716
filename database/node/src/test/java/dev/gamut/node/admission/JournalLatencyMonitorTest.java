package dev.gamut.node.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class JournalLatencyMonitorTest {
  private static final long MILLI = 1_000_000;

  private final JournalLatencyMonitor disk = new JournalLatencyMonitor();
  private long now = MILLI;

  private double sync(long nanos) {
    assertTrue(disk.isDue());
    disk.startTiming(now);
    now += nanos;
    disk.stopTiming(now);
    return disk.sample(now, 0, 20 * MILLI);
  }

  @Test
  void aDiskThatIsAsQuickAsEverIsNotBusyHoweverOftenItSyncs() {
    for (int i = 0; i < 1_000; i++) {
      assertTrue(sync(5 * MILLI) < 0.3);
    }
  }

  @Test
  void aDiskThatIsAlwaysSlowIsNotBusyForThat() {
    for (int i = 0; i < 100; i++) {
      assertTrue(sync(15 * MILLI) < 0.8);
    }
    assertTrue(sync(60 * MILLI) < 1);
    assertTrue(sync(200 * MILLI) > 1);
  }

  @Test
  void aSyncThatDoesNotEndShowsBeforeItDoes() {
    for (int i = 0; i < 100; i++) {
      assertTrue(sync(MILLI) < 0.1);
    }
    disk.startTiming(now);
    assertEquals(5, disk.sample(now + 100 * MILLI, 0, 20 * MILLI), 0.01);
  }

  @Test
  void anOverloadOfMinutesDoesNotBecomeUsual() {
    for (int i = 0; i < 100; i++) {
      assertTrue(sync(MILLI) < 0.1);
    }
    for (int i = 0; i < 40 * 60; i++) {
      assertTrue(sync(100 * MILLI) > 1);
    }
  }

  @Test
  void theLoopsOwnDelayIsNotTheDisks() {
    disk.startTiming(now);
    disk.stopTiming(now + 50 * MILLI);
    assertEquals(0, disk.sample(now + 50 * MILLI, 50 * MILLI, 20 * MILLI));
  }
}
