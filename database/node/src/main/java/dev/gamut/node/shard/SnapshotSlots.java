package dev.gamut.node.shard;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.PartitionId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Limits how many Raft snapshots a node receives concurrently, so that each finishes early and its
/// sender need not retain much log meanwhile. Large and small snapshots have separate slots, so a
/// small partition never waits for a large one. Slots are granted in request order. Used on the
/// first loop only.
///
/// There are two slots of each kind, and a small snapshot has up to 64 chunks (16 MiB). Snapshots
/// of the catalog and those of a single chunk need no slot. Without a free slot, the receiver
/// retains its state and defers the snapshot, and the leader closes its view. A transfer that makes
/// no progress for five seconds releases its slot. If it resumes, the limit is exceeded until a
/// transfer ends.
final class SnapshotSlots {
  private static final Limit SLOTS = new Limit("shard.snapshot-slots", 2, 1, 1);

  private final Queue large = new Queue();
  private final Queue small = new Queue();

  /// Requests a slot to receive a snapshot, for a partition that has neither a slot nor a pending
  /// request.
  ///
  /// @param granted called immediately; if with false, then again with true when a slot is free
  void request(PartitionId partition, boolean isLarge, Consumer<Boolean> granted) {
    Queue queue = isLarge ? large : small;
    if (!SLOTS.isReachedBy(queue.holders.size())) {
      queue.holders.add(partition);
      granted.accept(true);
    } else {
      queue.waiting.put(partition, granted);
      granted.accept(false);
    }
  }

  /// Takes one of the slots for incoming snapshots even if none is free, for a transfer that
  /// resumes after its slot was released as idle.
  void occupy(PartitionId partition, boolean isLarge) {
    (isLarge ? large : small).holders.add(partition);
  }

  /// Releases the partition's slot, or withdraws its request.
  void release(PartitionId partition) {
    large.release(partition);
    small.release(partition);
  }

  private static final class Queue {
    private final Set<PartitionId> holders = new TreeSet<>();
    private final SequencedMap<PartitionId, Consumer<Boolean>> waiting = new LinkedHashMap<>();

    void release(PartitionId partition) {
      waiting.remove(partition);
      holders.remove(partition);
      while (!waiting.isEmpty() && !SLOTS.isReachedBy(holders.size())) {
        Map.Entry<PartitionId, Consumer<Boolean>> next = waiting.pollFirstEntry();
        holders.add(next.getKey());
        next.getValue().accept(true);
      }
    }
  }
}
