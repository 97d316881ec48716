package dev.gamut.node.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.PartitionId;
import dev.gamut.storage.journal.JournalListener.SegmentPin;
import dev.gamut.storage.journal.segment.GroupLog.LogConsumer;
import org.junit.jupiter.api.Test;

final class ShardResourcePressureTest {
  private static final PartitionId ONE = new PartitionId(1);
  private static final PartitionId OTHER = new PartitionId(2);

  private final ShardResourcePressure pressure = new ShardResourcePressure(1);

  private void pin(PartitionId partition, long last) {
    pressure.add(new SegmentPin(partition, LogConsumer.STORE, 1, last, 100));
  }

  @Test
  void isOnThePartitionsThatAreNamedAndOnNoOthers() {
    assertTrue(pressure.isEmpty());
    pin(ONE, 7);
    assertTrue(pressure.isOn(ONE));
    assertFalse(pressure.isOn(OTHER));
    assertFalse(pressure.isEmpty());
    pin(OTHER, 3);
    assertEquals(2, pressure.count());
  }

  @Test
  void lastsUntilTheLogBeginsBehindWhatWasAskedFor() {
    pin(ONE, 7);
    pin(OTHER, 7);
    pressure.logStartsAt(ONE, 7);
    assertTrue(pressure.isOn(ONE), "the last entry is still there");
    pressure.logStartsAt(ONE, 8);
    assertFalse(pressure.isOn(ONE));
    assertTrue(pressure.isOn(OTHER));
    assertEquals(1, pressure.count());
  }

  /// The journal asks again for another segment before the first is given up, in any order.
  @Test
  void whatIsAskedForLastInTheLogCounts() {
    pin(ONE, 9);
    pin(ONE, 4);
    pressure.logStartsAt(ONE, 5);
    assertTrue(pressure.isOn(ONE));
    assertEquals(1, pressure.count());
    pressure.logStartsAt(ONE, 10);
    assertTrue(pressure.isEmpty());
  }

  @Test
  void aLogThatNobodyAskedForBeginsWhereItLikes() {
    pressure.logStartsAt(ONE, 5);
    assertTrue(pressure.isEmpty());
  }
}
