package dev.gamut.node.shard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.PartitionId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SnapshotSlotsTest {
  private final SnapshotSlots slots = new SnapshotSlots();
  private final List<Integer> granted = new ArrayList<>();

  private void request(boolean isLarge, int... partitions) {
    for (int partition : partitions) {
      slots.request(
          new PartitionId(partition),
          isLarge,
          isGranted -> granted.addAll(isGranted ? List.of(partition) : List.of()));
    }
  }

  @Test
  void slotsAreGrantedInRequestOrderAndSmallSnapshotsHaveTheirOwn() {
    request(true, 1, 2, 9, 8, 7);
    request(false, 3);
    assertEquals(List.of(1, 2, 3), granted);
    slots.release(new PartitionId(9));
    slots.release(new PartitionId(3));
    slots.release(new PartitionId(1));
    assertEquals(List.of(1, 2, 3, 8), granted);
  }

  @Test
  void aResumedTransferCountsTowardTheLimit() {
    request(true, 1, 2, 3);
    slots.occupy(new PartitionId(4), true);
    slots.release(new PartitionId(1));
    assertEquals(List.of(1, 2), granted);
    slots.release(new PartitionId(4));
    assertEquals(List.of(1, 2, 3), granted);
  }
}
