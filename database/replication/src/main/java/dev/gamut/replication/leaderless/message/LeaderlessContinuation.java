package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.WriteName;
import org.jspecify.annotations.Nullable;

/// Identifies the work to resume when a log write or store read completes. An effect carries it,
/// and the completion event returns it, so that the replica needs no table of pending operations.
public sealed interface LeaderlessContinuation {
  /// A caller's write, and the dot that it was given.
  ///
  /// @param found the version to acknowledge if this write only marks an earlier attempt; else none
  record Write(
      long call,
      Bytes encodedKey,
      WriteName name,
      Dot dot,
      int quorum,
      long deadlineNanos,
      Version found)
      implements LeaderlessContinuation {
    public Write(LeaderlessEvent.Put put, Dot dot) {
      this(
          put.call(),
          put.encodedKey(),
          put.name(),
          dot,
          put.quorum(),
          put.deadlineNanos(),
          Version.NONE);
    }
  }

  /// The local read for a client's quorum read, identified by the coordinator's request ID.
  record Read(long id) implements LeaderlessContinuation {}

  /// The local write of the merged item for an atomic read, which waits for it under this ID.
  record WrittenBack(long id) implements LeaderlessContinuation {}

  /// The log write for another replica's [LeaderlessMessage.WriteRequest] or
  /// [LeaderlessMessage.Repair].
  record Stored(NodeId from, long id) implements LeaderlessContinuation {}

  /// The local read that serves another replica's [LeaderlessMessage.DigestRequest].
  record Dots(NodeId from, long id) implements LeaderlessContinuation {}

  /// The local read that serves another replica's [LeaderlessMessage.ItemRequest].
  record WholeItem(NodeId from, long id) implements LeaderlessContinuation {}

  /// The local read that serves another replica's [LeaderlessMessage.Fetch].
  record Missed(NodeId from, long id) implements LeaderlessContinuation {}

  /// The log write of a clock floor: a lower bound for this node's future timestamps.
  record Floor(HybridTime time) implements LeaderlessContinuation {}

  /// The scan that serves a [LeaderlessMessage.FullSyncRequest], or a scan of this replica's own
  /// items if `to` is this node.
  record Walk(NodeId to, long id) implements LeaderlessContinuation {}

  /// The log write of a page received in a full sync. `next` is the key at which the sync
  /// continues, or null after the last page.
  record Walked(long id, @Nullable Bytes next) implements LeaderlessContinuation {}

  /// The log write for a page of `UnlistedDotScan`. `next` is the key at which the scan continues,
  /// or null after the last page.
  record Listed(@Nullable Bytes next) implements LeaderlessContinuation {}

  /// The local read that checks whether one of two executions of the same write is superseded.
  record Twins(long id) implements LeaderlessContinuation {}

  /// A read of key hashes for the consistency check between replicas.
  sealed interface OfKeys extends LeaderlessContinuation {}

  /// The local read that serves another replica's [LeaderlessMessage.KeyHashesRequest].
  record Keys(NodeId to, long id) implements OfKeys {}

  /// The read of this replica's own key hashes, to compare them with those of a peer.
  record OwnKeys(long id) implements OfKeys {}

  /// The second read of a key that the consistency check suspects of differing on a peer.
  record Suspect(long id) implements LeaderlessContinuation {}

  /// The log write of fetched items, or of the end of a full sync.
  record Fetched(long id) implements LeaderlessContinuation {}

  /// A log write for which no request waits, such as a background read repair or a marker.
  record Housekeeping() implements LeaderlessContinuation {}
}
