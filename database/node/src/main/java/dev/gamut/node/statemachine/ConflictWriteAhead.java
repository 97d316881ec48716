package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.Store;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Makes the changes to a [ConflictLedger] durable before the changes to the items. Normally both
/// are written together, and a restart recovers them from the journal. But a rebuild of the replica
/// may discard the journal, and must not lose the ledger. With separate writes, a replay can add a
/// ledger entry twice; readers merge such copies.
public final class ConflictWriteAhead {
  private final Store store;
  private final PartitionDescriptor partition;
  private final Consumer<Store.Batch> saveState;
  private BooleanSupplier isNeeded = () -> false;
  private BooleanSupplier isClosed = () -> false;
  private Store.Batch pending = new Store.Batch();

  ConflictWriteAhead(Store store, PartitionDescriptor partition, Consumer<Store.Batch> saveState) {
    this.store = store;
    this.partition = partition;
    this.saveState = saveState;
  }

  /// Returns the store key of a flag which records that the conflict log is durable in the store,
  /// independently of the journal. After a restart, the flag lets a rebuilt replica keep that log.
  public static Bytes flushedKey(PartitionDescriptor partition) {
    return StoreKeys.state(partition, "rebuild");
  }

  /// Makes the ledger's changes durable before those of the items, whenever `condition` is true.
  /// `closed` reports whether the replica has been closed, which ends this.
  public void enable(BooleanSupplier condition, BooleanSupplier closed) {
    isNeeded = condition;
    isClosed = closed;
  }

  /// Returns the batch for the ledger's changes: a separate one while they must be durable first,
  /// and otherwise the batch of the items.
  public Store.Batch batchFor(Store.Batch items) {
    return isNeeded.getAsBoolean() ? pending : items;
  }

  /// Writes the ledger changes that have to be durable before the item changes are written, and
  /// runs `done` once they are.
  public void flush(Runnable done) {
    if (pending.isEmpty()) {
      done.run();
      return;
    }
    Store.Batch batch = pending.put(flushedKey(partition), Bytes.EMPTY);
    pending = new Store.Batch();
    saveState.accept(batch);
    write(batch, done);
  }

  private void write(Store.Batch batch, Runnable done) {
    if (isClosed.getAsBoolean()) {
      return;
    }
    if (store.write(batch) == Store.STALLED) {
      store.onWritable(() -> write(batch, done));
    } else {
      store.flush(done);
    }
  }
}
