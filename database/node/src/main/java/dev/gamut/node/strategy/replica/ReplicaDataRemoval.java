package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import java.util.function.BooleanSupplier;

/// Deletes what a dropped replica left in the store.
public final class ReplicaDataRemoval {
  private ReplicaDataRemoval() {}

  /// Goes on once that is done for every later look and write: a store that stalls takes it later.
  ///
  /// If a repair of the store has lost some of these keys, it also waits for a flush. A crash would
  /// otherwise mark them as lost again, and the next replica here would be considered damaged.
  ///
  /// @param isWanted asked before each attempt: another replica may have begun in the meantime
  public static void remove(
      Store store, PartitionDescriptor partition, BooleanSupplier isWanted, Runnable done) {
    Store.Batch batch = new Store.Batch();
    addTo(batch, partition);
    boolean isWhole = batch.changes().stream().allMatch(change -> isWhole(store, change));
    write(store, batch, isWanted, isWhole ? done : () -> store.flush(done));
  }

  private static boolean isWhole(Store store, Store.Batch.Change change) {
    Bytes end = change.end();
    return store.isWhole(change.key(), end == null ? change.key().successor() : end);
  }

  /// Adds the deletion of all of a partition's data to a batch.
  public static void addTo(Store.Batch batch, PartitionDescriptor partition) {
    Bytes protocol = StoreKeys.protocol(partition);
    Bytes derived = StoreKeys.derived(partition);
    Bytes protocolEnd = protocol.prefixEnd();
    batch
        .deleteRange(StoreKeys.itemsFrom(partition), StoreKeys.itemsTo(partition))
        .deleteRange(derived, StoreKeys.behind(derived))
        .delete(StoreKeys.position(partition.id()))
        .delete(StoreKeys.installing(partition.id()))
        .delete(StoreKeys.behind(partition.id()))
        .delete(StoreKeys.installed(partition.id()));
    if (protocolEnd != null) {
      batch.deleteRange(protocol, protocolEnd);
    }
  }

  /// Writes a batch, waiting while the store is stalled.
  public static void write(
      Store store, Store.Batch batch, BooleanSupplier isWanted, Runnable done) {
    if (!isWanted.getAsBoolean()) {
      return;
    }
    if (store.write(batch) == Store.STALLED) {
      store.onWritable(() -> write(store, batch, isWanted, done));
    } else {
      done.run();
    }
  }
}
