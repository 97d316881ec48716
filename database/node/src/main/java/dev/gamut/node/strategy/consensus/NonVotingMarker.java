package dev.gamut.node.strategy.consensus;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.storage.Store;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// A marker in the store that records that a Raft replica lost acknowledged data. It prevents the
/// replica from voting until it has caught up, even across restarts (see
/// `RaftInitialState.Standing.BEHIND`).
///
/// The marker is durable before the replica does anything else. Its deletion is not durable
/// immediately, so it can reappear after a crash, and a cluster-wide power failure could then leave
/// no replica that may vote. Each marker therefore has a number, and is ignored once the journal
/// records that number as recovered ([LogCompaction.GroupState#recovered]).
final class NonVotingMarker {
  private final Store store;
  private final Bytes key;

  NonVotingMarker(ReplicaHost host, PartitionId partition) {
    store = host.store();
    key = StoreKeys.behind(partition);
  }

  /// Adds the partition's non-voting marker to a batch, for the data loss with the number `loss`.
  static void put(Store.Batch batch, PartitionId partition, long loss) {
    batch.put(StoreKeys.behind(partition), new ByteWriter(9).varint(loss).take());
  }

  /// Reads the replica's non-voting marker from the store.
  ///
  /// @param callback receives the number that identifies the data loss, or 0 if there is no marker
  void find(Consumer<Long> callback) {
    store.get(key, found -> callback.accept(found == null ? 0 : lossOf(found)));
  }

  private static long lossOf(Bytes mark) {
    try {
      return new ByteReader(mark).varint();
    } catch (MalformedException e) {
      throw new IllegalStateException("the mark of a replica that lost something is unreadable", e);
    }
  }

  /// Writes the non-voting marker for the data loss with the number `loss`, and calls `done` once
  /// it is durable.
  void set(PartitionId partition, long loss, Runnable done) {
    Store.Batch batch = new Store.Batch();
    put(batch, partition, loss);
    write(batch, () -> true, () -> store.flush(done));
  }

  /// Deletes the marker that keeps the replica from voting, after it has caught up. Does nothing
  /// once `isOpen` reports that the replica is closed: the partition's next replica on this node
  /// uses the same key, and may have set its own marker.
  void clear(BooleanSupplier isOpen) {
    write(new Store.Batch().delete(key), isOpen, () -> {});
  }

  private void write(Store.Batch batch, BooleanSupplier isWanted, Runnable done) {
    if (!isWanted.getAsBoolean()) {
      return;
    }
    if (store.write(batch) == Store.STALLED) {
      store.onWritable(() -> write(batch, isWanted, done));
    } else {
      done.run();
    }
  }
}
