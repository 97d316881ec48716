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
/// loop. A call's observer also implements it, because it sees all operations of the call.
public interface SessionView {
  /// Returns whether requests carry session state; false for an observer without a session.
  default boolean isSession() {
    return true;
  }

  /// Returns whether requests must ask for a receipt on its behalf.
  default boolean wantsReceipts() {
    return true;
  }

  /// Tells the session the [dev.gamut.model.Catalog#instance] that its next request goes to.
  default void enter(long instance) {}

  /// Records a table that a request of the session addresses.
  default void sawTable(Table table) {}

  /// Returns the tables that the session has used.
  default SessionTables tables() {
    return SessionTables.UNKNOWN;
  }

  /// Records that the receipts so far cover everything that the session has seen of a partition.
  default void track(PartitionId partition) {}

  /// Records that the replica with this origin may have the only copy of a write that the session
  /// has seen. The token retains this after an overflow.
  default void dependOn(long origin) {}

  /// Returns whether [#dependOn] may have been called with this origin.
  default boolean dependsOn(long origin) {
    return false;
  }

  /// Returns the writes in the session's causal past that a read quorum may miss.
  default CausalPast causalPast() {
    return CausalPast.EMPTY;
  }

  /// Replaces a part of [#causalPast].
  default void updateCausalPast(CausalPast removed, CausalPast added) {}

  /// Returns the session's [dev.gamut.model.internal.SessionGaps].
  default Frontier gaps() {
    return Frontier.EMPTY;
  }

  /// Records the gaps in the mark of a receipt, even if there are none. Call it before [#saw].
  default void sawGaps(Receipt receipt, Frontier unseen) {}

  /// Returns the operation IDs of a key's puts in [RecentPuts], as
  /// [dev.gamut.model.internal.NameDots].
  default Frontier putsOf(TableId table, Bytes encodedKey) {
    return Frontier.EMPTY;
  }

  /// Records a put that the session has made or read, and that may be executed again.
  default void sawPut(TableId table, Bytes encodedKey, WriteName name) {}

  /// Returns the encoded [dev.gamut.model.SessionNeed] for a request to a partition.
  Bytes needOf(PartitionId partition);

  /// Returns what it has seen of a partition, or null if its token no longer records that.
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
