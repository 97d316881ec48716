package dev.gamut.node.statemachine;

import dev.gamut.base.Bytes;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.SequenceWindow;
import dev.gamut.storage.Store;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// The state machine of a partition: changes its applied state as the log says. A function of the
/// entries and of that state only: no clock, no limit, no permission and no error of one node takes
/// part, so that every replica comes to the same bytes.
public interface StateMachine {
  /// Applies one entry: adds its changes to the batch and says what came of it, at once or later on
  /// the loop when something had to be read first. One entry at a time.
  void apply(LogEntry entry, Store.Batch batch, Done done);

  /// Returns the store keys that applying a later entry will probably read, for prefetching. Does
  /// not change the state, and may be called while an earlier entry waits for a read. A wrong
  /// prediction only costs time.
  default List<Bytes> keysToRead(LogEntry entry) {
    return List.of();
  }

  /// What a write is answered with instead of getting into the log, by what is applied; null if it
  /// may get there. Asked only by the replica that orders the writes.
  ///
  /// @param unappliedMax an upper bound of `unapplied` that costs nothing to compute
  /// @param unapplied how many writes of the same client are in the log and not applied
  default @Nullable Outcome refusal(OperationId id, int unappliedMax, IntSupplier unapplied) {
    return null;
  }

  /// Returns whether the store must reflect exactly this entry before the next one is applied.
  default boolean endsBatch(LogEntry entry) {
    return false;
  }

  /// Adds what the machine keeps beside the items and has changed since the last call.
  void save(Store.Batch batch);

  /// Called when a batch with everything so far is in the store.
  void written();

  /// Reads back what the machine keeps in memory, at the start and after a snapshot.
  void load(Runnable done);

  /// Encodes, by name, the parts of the replicated state that [#load] restores. A simulation checks
  /// that they are equal on all replicas at a log position, whether or not they have restarted.
  default Map<String, Bytes> inMemoryState() {
    return Map.of();
  }

  /// Lists the numbers of the writes that were applied under ids of applications, by client id. See
  /// also [InheritedWrites#ATTEMPTED].
  default void listSequences(BiConsumer<Long, SequenceWindow> each) {}

  /// What is derived from the items; null where there are none.
  default @Nullable LocalIndexes indexes() {
    return null;
  }

  /// The transactions that take part here; null where there can be none.
  default @Nullable Transactions transactions() {
    return null;
  }

  /// What its log says of a copy of the table; null where there can be none.
  default @Nullable MigrationSteps copying() {
    return null;
  }

  /// The changes of its items that it keeps; null where there are none.
  default @Nullable ChangeFeed changes() {
    return null;
  }

  /// Everything of this partition that a snapshot carries.
  List<Store.Range> snapshotRanges();

  /// Hears what came of an entry.
  interface Done {
    void result(Result result);
  }
}
