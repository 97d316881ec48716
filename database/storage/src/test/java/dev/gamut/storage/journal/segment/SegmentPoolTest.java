package dev.gamut.storage.journal.segment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

final class SegmentPoolTest {
  private static final JournalConfig CONFIG = JournalConfig.tiny(false);
  private static final int SEGMENTS = 8;

  private final SegmentPool supply = new SegmentPool(CONFIG);

  SegmentPoolTest() {
    for (int slot = 1; slot <= SEGMENTS; slot++) {
      supply.know(slot);
      supply.add(new Segment(slot, CONFIG.segmentBytes(), null));
    }
  }

  @Test
  void freeSegmentsAreKeptUnlessTheDiskIsFull() {
    assertNull(supply.next(0, false));
    supply.keepSpare(false);
    int deleted = 0;
    for (var task = supply.next(0, false); task != null; task = supply.next(0, false)) {
      supply.deleted(assertInstanceOf(SegmentPool.Task.Delete.class, task).segment(), true);
      deleted++;
    }
    assertEquals(SEGMENTS - deleted, supply.count());
    assertEquals(supply.reserved() + 1, supply.count());
  }

  @Test
  void aDiskIsFullUntilASegmentHasBeenCreated() {
    useAllButTheReserve();
    assertInstanceOf(SegmentPool.Task.Create.class, supply.next(0, false));
    supply.created(null);
    supply.retry();
    var retry = assertInstanceOf(SegmentPool.Task.Create.class, supply.next(0, false));
    assertFalse(supply.isSecured(0));
    supply.created(new Segment(retry.slot(), CONFIG.segmentBytes(), null));
    assertTrue(supply.isSecured(0));
  }

  @Test
  void theSpaceThatAFullStoreReleasesIsNotTakenForASpareSegment() {
    useAllButTheReserve();
    supply.keepSpare(false);
    assertNull(supply.next(0, false));
    assertNotNull(supply.takeForAppends());
    assertInstanceOf(SegmentPool.Task.Create.class, supply.next(0, false));
  }

  private void useAllButTheReserve() {
    while (supply.count() > supply.reserved()) {
      assertNotNull(supply.takeForAppends());
    }
  }
}
