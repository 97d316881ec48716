package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.storage.Store;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The state machine of a partition, which applies log entries to its state. The result depends
/// only on the entries and that state, never on a node's clock, limits, privileges or errors, so
/// all replicas store the same bytes.
public interface StateMachine {
  /// Applies one entry: adds its changes to the batch and reports its result, either immediately
  /// or, after a read, later on the loop. Only one entry is applied at a time.
  void apply(LogEntry entry, Store.Batch batch, Done done);

  /// Returns the store keys that applying a later entry will probably read, for prefetching. Does
  /// not change the state, and may be called while an earlier entry waits for a read. A wrong
  /// prediction only costs time.
  default List<Bytes> keysToRead(LogEntry entry) {
    return List.of();
  }

  /// Returns the outcome to report instead of appending a write to the log, or null to append it.
  /// It is based on the applied state. Only the replica that orders the writes calls this.
  ///
  /// @param unappliedMax an upper bound of `unapplied` that is cheap to compute
  /// @param unapplied counts the same client's unapplied writes in the log
  default @Nullable Outcome rejection(OperationId id, int unappliedMax, IntSupplier unapplied) {
    return null;
  }

  /// Returns whether the batch must be written to the store right after this entry, so that the
  /// store reflects exactly this log position, as opening a snapshot's view requires.
  default boolean endsBatch(LogEntry entry) {
    return false;
  }

  /// Adds to a batch the in-memory state, such as write outcomes, that has changed since the last
  /// call.
  void save(Store.Batch batch);

  /// Called when the changes of all applied entries are in the store, so that the state machine can
  /// release what it retained about them.
  void written();

  /// Loads the in-memory state from the store, at startup and after a snapshot is installed.
  void load(Runnable done);

  /// Encodes, by name, the parts of the replicated state that [#load] restores. A simulation checks
  /// that they are equal on all replicas at a log position, whether or not they have restarted.
  default Map<String, Bytes> inMemoryState() {
    return Map.of();
  }

  /// Passes `each` every client that assigns its own operation IDs, with the write numbers that it
  /// has used. A client is passed twice: under its ID with the numbers of its applied writes, and
  /// under its ID plus [MigratedWriteOutcomes#ATTEMPTED] with those of all its attempted writes.
  default void listSequences(BiConsumer<Long, SequenceWindow> each) {}

  /// Returns the local indexes and expiry notes, or null if this state machine has no items.
  default @Nullable LocalIndexes indexes() {
    return null;
  }

  /// Returns the partition's transactions, or null if they are not supported.
  default @Nullable Transactions transactions() {
    return null;
  }

  /// Returns the partition's migration state, or null if migrations are not supported.
  default @Nullable MigrationSteps migrationSteps() {
    return null;
  }

  /// Returns the partition's change feed, or null if it is not supported.
  default @Nullable ChangeFeed changes() {
    return null;
  }

  /// Returns the key ranges that a snapshot of this partition contains.
  List<Store.Range> snapshotRanges();

  /// Receives the result of an entry.
  interface Done {
    void result(Result result);
  }
}
