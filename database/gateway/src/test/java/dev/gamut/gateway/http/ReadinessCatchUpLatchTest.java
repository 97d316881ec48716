package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class ReadinessCatchUpLatchTest {
  private static final long WAIT = ReadinessCatchUpLatch.LEADER_WAIT_NANOS;

  private final ReadinessCatchUpLatch latch = new ReadinessCatchUpLatch();

  @Test
  void aNodeIsNotReadyForAsLongAsAReplicaCatchesUp() {
    latch.observe(true, false, 0);
    latch.observe(true, false, 100 * WAIT);
    assertFalse(latch.isOpen());
    latch.observe(false, false, 100 * WAIT);
    assertTrue(latch.isOpen());
  }

  @Test
  void aPartitionWithoutALeaderDelaysReadinessOnlyBriefly() {
    latch.observe(false, true, 0);
    latch.observe(true, true, 1);
    latch.observe(false, true, WAIT);
    latch.observe(false, true, 2 * WAIT - 1);
    assertFalse(latch.isOpen());
    latch.observe(false, true, 2 * WAIT);
    assertTrue(latch.isOpen());
  }

  @Test
  void aReadyNodeStaysReady() {
    latch.observe(false, false, 0);
    latch.observe(true, true, 1);
    latch.observe(false, true, 2);
    assertTrue(latch.isOpen());
  }
}
