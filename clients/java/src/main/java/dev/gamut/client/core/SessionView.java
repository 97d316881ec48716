package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.CausalPast;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The interface through which operations read and update their session, on the client's event
/// loop. An observer that traces a call also implements it, to be notified of each request.
public interface SessionView {
  /// Returns whether requests carry session state; false for an observer without a session.
  default boolean isSession() {
    return true;
  }

  /// Returns whether requests must ask the node for a receipt, the description of how they were
  /// served, so that this session or observer can record it.
  default boolean wantsReceipts() {
    return true;
  }

  /// Records the [dev.gamut.model.Catalog#instance] of the cluster to which the session's next
  /// request is sent, so that state from another cluster can be discarded.
  default void enter(long instance) {}

  /// Records a table that a request of the session addresses.
  default void sawTable(Table table) {}

  /// Returns the tables that the session has used.
  default SessionTables tables() {
    return SessionTables.UNKNOWN;
  }

  /// Resumes tracking a partition whose mark the session token had dropped for lack of space. The
  /// caller guarantees that the recorded receipts cover everything that the session has seen there.
  default void track(PartitionId partition) {}

  /// Records that the replica with this origin may have the only copy of a write that the session
  /// has seen. The session token retains this even if it is full and drops marks.
  default void dependOn(long origin) {}

  /// Returns whether [#dependOn] may have been called with this origin.
  default boolean dependsOn(long origin) {
    return false;
  }

  /// Returns the writes in the session's causal past that a read quorum may miss.
  default CausalPast causalPast() {
    return CausalPast.EMPTY;
  }

  /// Removes some writes from [#causalPast], and then adds others.
  default void updateCausalPast(CausalPast removed, CausalPast added) {}

  /// Returns the writes that the session has not seen, although its marks cover their sequence
  /// numbers; see [dev.gamut.model.internal.SessionGaps].
  default Frontier gaps() {
    return Frontier.EMPTY;
  }

  /// Records which of the writes covered by a receipt's mark the response did not include. Call
  /// this before [#saw], even if `unseen` is empty.
  default void sawGaps(Receipt receipt, Frontier unseen) {}

  /// Returns the operation IDs of the puts of a key that the session has recently made or read (see
  /// [SessionRecentPuts]), encoded as [dev.gamut.model.internal.OperationIdDots].
  default Frontier putsOf(TableId table, Bytes encodedKey) {
    return Frontier.EMPTY;
  }

  /// Records the operation ID of a put that the session has made or read, and that a delayed retry
  /// may execute again. The session's later writes of the key can then replace that copy too.
  default void sawPut(TableId table, Bytes encodedKey, WriteName name) {}

  /// Returns what a replica of a partition must have applied to serve this session, as an encoded
  /// [dev.gamut.model.SessionNeed].
  Bytes needOf(PartitionId partition);

  /// Returns what the session has seen of a partition, or null if its token was full and has
  /// dropped that mark.
  default @Nullable SessionMark markOf(PartitionId partition) {
    try {
      return isSession() ? SessionNeed.decode(needOf(partition)).mark() : SessionMark.NONE;
    } catch (MalformedException e) {
      throw new IllegalStateException("a session cannot decode its own state", e);
    }
  }

  /// Returns the highest partition ID that the session has seen, or partition 0 if none. IDs only
  /// increase, so a catalog that has not assigned this one is older than the session's state.
  PartitionId latest();

  /// Returns whether the session has seen a transaction. A transaction can commit before its writes
  /// are applied, so they can follow the position that the session has seen in their partition.
  boolean hasTransacted();

  /// Records the receipt of a completed operation.
  void saw(Receipt receipt);

  /// Records a committed transaction, whose receipt has the positions of all its partitions.
  ///
  /// @param home the coordinating partition, which the receipt specifies
  /// @param origins the origin of each partition's log, under which the receipt lists its position
  void sawTransaction(PartitionId home, Dot decided, Map<PartitionId, Long> origins);

  /// Called when a request is sent to a node.
  default void sent(String address) {}

  /// Called when a request has failed and its operation continues.
  ///
  /// @param address the node's address
  /// @param reason a [dev.gamut.wire.Result.Reason] or a [dev.gamut.model.Outcome.Cause]
  /// @param pauseMillis the retry delay that the node requested; 0 for none
  default void retried(String address, Enum<?> reason, long pauseMillis) {}
}
