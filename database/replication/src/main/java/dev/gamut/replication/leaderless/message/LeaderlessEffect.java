package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.merkle.MerkleKeyQuery;
import java.util.List;

/// An action that a leaderless replica asks its node to perform. The node must process effects in
/// the order in which they are emitted.
public sealed interface LeaderlessEffect {
  /// Appends a record to this replica's log, and applies it once it is durable. The node responds
  /// with [LeaderlessEvent.Applied]. Records and responses retain the order of the effects.
  record Log(LeaderlessLogRecord record, LeaderlessContinuation purpose)
      implements LeaderlessEffect {}

  /// Sends a message to another node. The message may be lost.
  record Send(NodeId to, LeaderlessMessage message) implements LeaderlessEffect {}

  /// Reads an item, including all records applied so far. Its context is filled in with the dots
  /// that the replica had seen. The node responds with [LeaderlessEvent.ItemRead].
  record ReadItem(Bytes encodedKey, LeaderlessContinuation purpose) implements LeaderlessEffect {}

  /// Reads the current items of the keys to which the `wanted` dots were written. The node responds
  /// with [LeaderlessEvent.MissedRead]. The size limits are as for [ReadAll].
  record ReadMissed(
      Frontier wanted, int bytesMax, int windowBytes, LeaderlessContinuation.Missed purpose)
      implements LeaderlessEffect {}

  /// Reads items in key order, up to a size limit. The node responds with
  /// [LeaderlessEvent.WalkRead].
  ///
  /// @param bytesMax the size of a page
  /// @param windowBytes further pages are added while the result has room for a full one
  record ReadAll(
      Bytes from,
      int bytesMax,
      int windowBytes,
      FullSyncFilter filter,
      LeaderlessContinuation.Walk purpose)
      implements LeaderlessEffect {}

  /// Reads the dots and hashes of some keys' values, for the consistency check. The node responds
  /// with [LeaderlessEvent.KeysRead].
  record ReadKeys(MerkleKeyQuery query, LeaderlessContinuation.OfKeys purpose)
      implements LeaderlessEffect {}

  /// A result of the consistency check against another replica, reported for monitoring.
  sealed interface Found extends LeaderlessEffect {}

  /// Reports that a consistency check against a peer ran to completion.
  record ComparisonEnded(NodeId peer) implements Found {}

  /// Reports that this replica and a peer disagree about a key in a way that lag cannot explain, so
  /// one of them is wrong. Either the peer dropped values that this replica retains after seeing
  /// all of the peer's writes, or the same dots have different values.
  ///
  /// @param here the dots of the local values that are missing or different on the peer
  /// @param there the dots of all of the peer's values for the key
  record Differs(NodeId peer, Bytes encodedKey, List<Dot> here, List<Dot> there) implements Found {}

  /// Reports that this replica has lost durable state and must stop: the peer `by` has writes that
  /// this replica coordinated but has no record of.
  record StateLost(NodeId by) implements LeaderlessEffect {}

  /// The outcome of a client's read or write. `call` identifies the request.
  sealed interface Answer extends LeaderlessEffect {
    long call();
  }

  /// The write is durable and applied on the `stored` nodes, which form the requested quorum.
  record Written(long call, Version version, List<NodeId> stored) implements Answer {}

  /// The write was not applied anywhere and never will be.
  record WriteRefused(long call, Reason reason) implements Answer {
    public static WriteRefused clockAhead(long call) {
      return new WriteRefused(call, Reason.CLOCK_AHEAD);
    }

    public static WriteRefused beginning(long call) {
      return new WriteRefused(call, Reason.BEGINNING);
    }

    public static WriteRefused idReused(long call) {
      return new WriteRefused(call, Reason.ID_REUSED);
    }
  }

  /// The lookup found no earlier attempt of a retried write, so the node may execute it.
  record NotFound(long call) implements Answer {}

  /// The lookup found no earlier attempt of a retried write, but only the replica `carriesOut` may
  /// execute it.
  record NotFoundHere(long call, NodeId carriesOut) implements Answer {}

  /// The lookup found no earlier attempt of a retried write, but a node that may have executed one
  /// does not remember that far back. The outcome is unknown.
  record WriteForgotten(long call) implements Answer {}

  /// The write's outcome is unknown: the `stored` nodes have it, and others may still receive it.
  record WriteUnknown(long call, List<NodeId> stored) implements Answer {}

  /// The result of a quorum read.
  ///
  /// @param item the merge of the responders' items, with all dots that they had seen in its
  ///   context
  record Read(long call, Item item, List<NodeId> asked, List<NodeId> answered) implements Answer {}

  /// Too few replicas answered in time.
  record ReadFailed(long call, List<NodeId> asked, List<NodeId> answered) implements Answer {}

  /// An atomic read failed, because the value that it found could not be stored on enough replicas.
  ///
  /// @param aheadMillis by how much the value's timestamp exceeds the permitted clock skew; 0 if
  ///   the write-back only timed out
  record NotWrittenBack(long call, List<NodeId> holding, long aheadMillis) implements Answer {}

  /// Replaces the outstanding timer of this kind.
  record SetTimer(LeaderlessTimer timer, long atNanos) implements LeaderlessEffect {}

  /// Reports that every replica has durably seen these dots, so that no peer will fetch them again.
  record SeenByAll(Frontier frontier) implements LeaderlessEffect {}

  /// Reports that the tombstones among these dots can be removed: every replica has seen the dots,
  /// and all writes that were made without knowledge of them.
  record TombstonesCollectable(Frontier frontier) implements LeaderlessEffect {}

  /// Why a write was refused.
  enum Reason {
    /// The key has too many siblings, and the write supersedes none of them; or a replica's total
    /// of a counter would have too many digits.
    TOO_MANY_SIBLINGS,
    /// This node's clock is ahead of the other replicas' clocks by more than the permitted skew.
    CLOCK_AHEAD,
    /// This handoff node has not yet learned the replicas' latest timestamp, so it cannot assign
    /// one.
    BEGINNING,
    /// The client has already used this operation ID for a different write.
    ID_REUSED
  }
}
