package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.CausalPast;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A session as the operations of its calls see it, on the client's loop. An observer of a call
/// takes the place of its session, because that sees all its operations.
public interface SessionView {
  /// Whether requests say what it has seen; false for an observer of a call without a session.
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

  /// Returns the session's [dev.gamut.model.SessionGaps].
  default Frontier gaps() {
    return Frontier.EMPTY;
  }

  /// Records the gaps in the mark of a receipt, even if there are none. Call it before [#saw].
  default void sawGaps(Receipt receipt, Frontier unseen) {}

  /// Returns the operation IDs of a key's puts in [RecentPuts], as [dev.gamut.model.NameDots].
  default Frontier putsOf(TableId table, Bytes encodedKey) {
    return Frontier.EMPTY;
  }

  /// Records a put that the session has made or read, and that may be executed again.
  default void sawPut(TableId table, Bytes encodedKey, WriteName name) {}

  /// What a request to a partition says of the session: a [dev.gamut.model.SessionNeed].
  Bytes needOf(PartitionId partition);

  /// Returns what it has seen of a partition, or null if its token no longer records that.
  default @Nullable SessionMark markOf(PartitionId partition) {
    try {
      return isSession() ? SessionNeed.decode(needOf(partition)).mark() : SessionMark.NONE;
    } catch (MalformedException e) {
      throw new IllegalStateException("a session cannot decode its own state", e);
    }
  }

  /// The partition with the greatest number that it has seen; partition 0 for none. They are
  /// counted up, so that a catalog without it is older than what the session has seen.
  PartitionId latest();

  /// Whether it has seen a transaction: that may have been decided before its writes were made, so
  /// that they come later than what was seen of their partition.
  boolean hasTransacted();

  /// An operation of the session was carried out.
  void saw(Receipt receipt);

  /// A transaction of the session was carried out, whose receipt has told what was seen of all its
  /// partitions.
  ///
  /// @param home the partition that the receipt names
  /// @param origins of the logs of all of them: what was seen of each is under its own
  void sawTransaction(PartitionId home, Dot decided, Map<PartitionId, Long> origins);

  /// A request is on its way to a node.
  default void sent(String address) {}

  /// A request was in vain, and its operation goes on.
  ///
  /// @param address of the node
  /// @param reason a [dev.gamut.wire.Result.Reason], or a [dev.gamut.model.Outcome.Cause]
  /// @param pauseMillis for which the node asked; 0 for none
  default void retried(String address, Enum<?> reason, long pauseMillis) {}
}
