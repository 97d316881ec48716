package dev.gamut.node.strategy.replica;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.ConflictLedger;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.storage.Store;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Deletes the data that a removed replica has left in the store.
public final class ReplicaDataRemoval {
  private ReplicaDataRemoval() {}

  /// Deletes a replica's data, and calls `done` once later reads and writes see the deletion. It
  /// waits while the store is stalled.
  ///
  /// If a repair of the store has marked some of the replica's keys as lost, this also waits until
  /// the deletion is flushed. Otherwise a crash would restore that mark, and the partition's next
  /// replica on this node would be considered damaged.
  ///
  /// @param isWanted checked before each attempt, because another replica may have started
  public static void remove(
      Store store, PartitionDescriptor partition, BooleanSupplier isWanted, Runnable done) {
    remove(store, partition, false, isWanted, done);
  }

  /// Deletes a replica's data.
  ///
  /// @param retainsConflicts whether to keep the record of writes that lost a conflict, if it is
  ///   undamaged, for the partition's next replica on this node
  public static void remove(
      Store store,
      PartitionDescriptor partition,
      boolean retainsConflicts,
      BooleanSupplier isWanted,
      Runnable done) {
    Bytes protocol = StoreKeys.protocol(partition);
    boolean isRetained = retainsConflicts && store.isWhole(protocol, StoreKeys.behind(protocol));
    Store.Batch batch = new Store.Batch();
    addTo(batch, partition, isRetained ? ConflictLedger.ranges(partition).reversed() : List.of());
    boolean isIntact = batch.changes().stream().allMatch(change -> isIntact(store, change));
    write(store, batch, isWanted, isIntact ? done : () -> store.flush(done));
  }

  private static boolean isIntact(Store store, Store.Batch.Change change) {
    Bytes end = change.end();
    return store.isWhole(change.key(), end == null ? change.key().successor() : end);
  }

  /// Adds the deletion of all of a partition's data to a batch.
  public static void addTo(Store.Batch batch, PartitionDescriptor partition) {
    addTo(batch, partition, List.of());
  }

  private static void addTo(
      Store.Batch batch, PartitionDescriptor partition, List<Store.Range> retained) {
    Bytes protocol = StoreKeys.protocol(partition);
    Bytes derived = StoreKeys.derived(partition);
    batch
        .deleteRange(StoreKeys.itemsFrom(partition), StoreKeys.itemsTo(partition))
        .deleteRange(derived, StoreKeys.behind(derived))
        .delete(StoreKeys.position(partition.id()))
        .delete(StoreKeys.installing(partition.id()))
        .delete(StoreKeys.behind(partition.id()))
        .delete(StoreKeys.installed(partition.id()));
    Bytes from = protocol;
    for (Store.Range range : retained) {
      batch.deleteRange(from, range.from());
      from = requireNonNull(range.to());
    }
    batch.deleteRange(from, StoreKeys.behind(protocol));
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
