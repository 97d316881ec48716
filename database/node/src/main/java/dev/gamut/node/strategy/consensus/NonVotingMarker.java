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

/// Says in the store that a replica under Raft lost something that it had acknowledged, so that it
/// does not vote until it has caught up (see Start.Standing#BEHIND), however often it restarts in
/// between.
///
/// It is durable before the replica does anything at all. It names the loss by a number, and the
/// record beside the log says which loss was recovered last ([LogCompaction.Kept#recovered]): that
/// is durable at once, while the store may give the mark back after a crash. Would it count then, a
/// cluster that lost power as a whole might find no replica that remembers.
final class NonVotingMarker {
  private final Store store;
  private final Bytes key;

  NonVotingMarker(ReplicaHost host, PartitionId partition) {
    store = host.store();
    key = StoreKeys.behind(partition);
  }

  /// Sets it together with something else.
  static void put(Store.Batch batch, PartitionId partition, long loss) {
    batch.put(StoreKeys.behind(partition), new ByteWriter(9).varint(loss).take());
  }

  /// @param answer hears the number of the loss; 0 when there is none
  void find(Consumer<Long> answer) {
    store.get(key, found -> answer.accept(found == null ? 0 : lossOf(found)));
  }

  private static long lossOf(Bytes mark) {
    try {
      return new ByteReader(mark).varint();
    } catch (MalformedException e) {
      throw new IllegalStateException("the mark of a replica that lost something is unreadable", e);
    }
  }

  /// Goes on once the mark survives a crash.
  void set(PartitionId partition, long loss, Runnable done) {
    Store.Batch batch = new Store.Batch();
    put(batch, partition, loss);
    write(batch, () -> true, () -> store.flush(done));
  }

  /// Takes the mark away, unless the replica has ended meanwhile: then the next one knows better.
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
