package dev.gamut.node.strategy.replica;

import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.MigrationSteps;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.Transactions;
import dev.gamut.wire.Operation;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Combines the reads and background work on the items of a replica whose writes are totally
/// ordered: expiration, index builds, change feed retention and migration progress.
public final class OrderedReplicaItems {
  private final AppliedStateReader reader;
  private final @Nullable LockedRangeReader ranges;
  private final @Nullable ItemMaintenance maintenance;
  private final @Nullable ChangeRetention retention;
  private final @Nullable MigrationSteps migration;
  private final Runnable reportState;
  private final ItemExpiry expiry;

  /// Creates the readers and the background work for the items of one replica.
  ///
  /// @param appliers returns the current applier
  /// @param writes submits a write to the log
  /// @param isLeader whether this replica can accept writes
  public OrderedReplicaItems(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      StateMachine machine,
      Supplier<Applier> appliers,
      Consumer<NodeCall> writes,
      BooleanSupplier isLeader) {
    ChangeFeed changes = machine.changes();
    MigrationSteps migration = machine.migrationSteps();
    this.migration = migration;
    this.reportState = () -> reportState(host, descriptor, machine, appliers.get());
    this.retention =
        changes == null
            ? null
            : new ChangeRetention(
                host,
                descriptor.table(),
                changes,
                throughLog(host, descriptor, writes, isLeader, changes));
    this.expiry =
        ItemExpiry.byLog(host, descriptor, () -> appliers.get().position().time(), writes);
    Transactions transactions = machine.transactions();
    if (transactions != null) {
      transactions.locks().setReaderClock(expiry::now);
      expiry.setTransactions(transactions.locks(), () -> !transactions.indexes().isEmpty());
    }
    LocalIndexes indexes = machine.indexes();
    this.ranges =
        indexes == null ? null : new LockedRangeReader(host, descriptor, indexes, appliers);
    this.reader =
        new AppliedStateReader(
            host,
            descriptor,
            expiry,
            indexes,
            changes,
            new AppliedStateReader.Applied(
                () -> appliers.get().position().index(), () -> appliers.get()::isClosed));
    if (transactions != null) {
      reader.reportRemovals(transactions.removals());
    }
    this.maintenance =
        indexes == null
            ? null
            : new ItemMaintenance(
                host,
                descriptor,
                indexes,
                appliers,
                expiry::now,
                ItemMaintenance.throughLog(
                    expiry,
                    () ->
                        isLeader.getAsBoolean()
                            && (migration == null || !migration.isBeingFilled())));
  }

  /// Sets the test of whether keys are reserved for the rerun of a transaction.
  public void setReservations(BooleanSupplier isAnyHeld) {
    expiry.setReservations(isAnyHeld);
  }

  /// Reports the state machine's in-memory state to the simulator, which compares it between
  /// replicas at the same log position. Does nothing unless the applier is idle, because the state
  /// may otherwise be ahead of the applied position.
  private static void reportState(
      ReplicaHost host, PartitionDescriptor descriptor, StateMachine machine, Applier applier) {
    ReplicaObserver probe = host.probe();
    if (probe != null && applier.isIdle() && !applier.isClosed()) {
      probe.steps().reached(descriptor.id(), applier.position().index(), machine.inMemoryState());
    }
  }

  private static ChangeRetention.Log throughLog(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      Consumer<NodeCall> writes,
      BooleanSupplier isLeader,
      ChangeFeed changes) {
    return new ChangeRetention.Log() {
      @Override
      public boolean isDue() {
        return (changes.isAltered() || changes.needsTrimming(host.wallMillis()))
            && isLeader.getAsBoolean();
      }

      @Override
      public void keep(long millis, boolean isKeysOnly, boolean omitsOldValues, Runnable done) {
        Operation keep = new Operation.KeepChanges(millis, isKeysOnly, omitsOldValues);
        writes.accept(InternalCall.of(host, descriptor, keep, _ -> done.run()));
      }
    };
  }

  public AppliedStateReader reader() {
    return reader;
  }

  /// Returns the reader of the ranges that transactions lock; null if the partition has no items.
  public @Nullable LockedRangeReader ranges() {
    return ranges;
  }

  /// Returns whether the replica has the data for a read, which it may not while an online
  /// migration is filling its table. See [MigrationSteps#canServe].
  public boolean isCompleteFor(Operation.Read read) {
    return migration == null || migration.canServe(read);
  }

  /// Adds the progress of an online migration to the metrics.
  public void addFigures(Map<String, Long> metrics) {
    if (migration != null) {
      migration.addFigures(metrics);
    }
  }

  public boolean hasDroppedItems() {
    return migration != null && migration.hasDroppedItems();
  }

  /// Applies changed table settings.
  public void alter(TableSpec table) {
    if (retention != null) {
      retention.configure(table);
    }
    if (migration != null) {
      migration.follow(table);
    }
  }

  /// Records the change feed's retention period in the log, if the log does not have the current
  /// one. The leader calls this before each write.
  public void syncRetention() {
    if (retention != null) {
      retention.check();
    }
  }

  /// Returns whether a change feed consumer is waiting for the next change.
  public boolean isAwaited() {
    return reader.isAwaited();
  }

  /// Wakes the change feed consumers that wait for new changes, and reports the new state to the
  /// simulator, if any. Called after more log entries have been applied.
  public void applied() {
    reportState.run();
    reader.applied();
  }

  public void close() {
    reader.close();
  }

  public void runMaintenance() {
    syncRetention();
    if (maintenance != null) {
      maintenance.run();
    }
  }
}
