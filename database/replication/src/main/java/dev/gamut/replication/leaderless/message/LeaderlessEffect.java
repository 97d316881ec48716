package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.merkle.KeyQuery;
import java.util.List;

/// Effects that a replica of a leaderless partition wants carried out, in this order.
public sealed interface LeaderlessEffect {
  /// Appends to this replica's own log, in the order of these effects, and applies once durable.
  /// Answered with [LeaderlessEvent.Applied], in the same order.
  record Log(LogRecord record, Continuation purpose) implements LeaderlessEffect {}

  /// May be lost.
  record Send(NodeId to, LeaderlessMessage message) implements LeaderlessEffect {}

  /// Reads an item with everything applied so far, and what was seen before that in its context.
  /// Answered with [LeaderlessEvent.ItemRead].
  record ReadItem(Bytes encodedKey, Continuation purpose) implements LeaderlessEffect {}

  /// Reads the current items of the keys of some dots. Answered with [LeaderlessEvent.MissedRead].
  /// The sizes are those of [ReadAll].
  record ReadMissed(Frontier wanted, int bytesMax, int windowBytes, Continuation.Missed purpose)
      implements LeaderlessEffect {}

  /// Reads items in the order of their places, as many as there is room for. Answered with
  /// [LeaderlessEvent.WalkRead].
  ///
  /// @param bytesMax the size of a page
  /// @param windowBytes further pages are added while the result has room for a full one
  record ReadAll(
      Bytes from, int bytesMax, int windowBytes, SyncFilter filter, Continuation.Walk purpose)
      implements LeaderlessEffect {}

  /// Reads which values some keys hold. Answered with [LeaderlessEvent.KeysRead].
  record ReadKeys(KeyQuery query, Continuation.OfKeys purpose) implements LeaderlessEffect {}

  /// The result of comparing this replica with another, for those who watch.
  sealed interface Found extends LeaderlessEffect {}

  /// A whole comparison with another replica has ended.
  record ComparisonEnded(NodeId peer) implements Found {}

  /// Another replica does not hold what it must hold as this one does: it has seen these values,
  /// and this one has seen all that it had, or they are others there. One of the two is wrong.
  ///
  /// @param here those of this replica's values that are missing or others there
  /// @param there all that the other held of the key
  record Differs(NodeId peer, Bytes encodedKey, List<Dot> here, List<Dot> there) implements Found {}

  /// The replica has lost part of what it had, and must not go on: another has writes of it that it
  /// does not know to have made.
  record StateLost(NodeId by) implements LeaderlessEffect {}

  /// An answer to a caller.
  sealed interface Answer extends LeaderlessEffect {
    long call();
  }

  /// The write is durable and applied on the replicas named, as many as were asked for.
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

  /// Nobody knows of the write.
  record NotFound(long call) implements Answer {}

  /// Nobody knows of the write, and only this replica carries it out now.
  record NotFoundHere(long call, NodeId carriesOut) implements Answer {}

  /// Nobody knows of the write, but somebody who may have carried it out does not remember so far
  /// back.
  record WriteForgotten(long call) implements Answer {}

  /// The write is on the replicas named, fewer than were asked for, and may reach others yet.
  record WriteUnknown(long call, List<NodeId> stored) implements Answer {}

  /// @param item merged from those that answered, with all that they had seen of the key
  record Read(long call, Item item, List<NodeId> asked, List<NodeId> answered) implements Answer {}

  /// Too few replicas answered in time.
  record ReadFailed(long call, List<NodeId> asked, List<NodeId> answered) implements Answer {}

  /// An atomic read found something that is on fewer replicas than it needs.
  ///
  /// @param aheadMillis how much further ahead of this node's clock it is stamped than is believed;
  ///   0 if it was only not stored in time
  record NotWrittenBack(long call, List<NodeId> holding, long aheadMillis) implements Answer {}

  /// Replaces the outstanding timer of this kind.
  record SetTimer(LeaderlessTimer timer, long atNanos) implements LeaderlessEffect {}

  /// Every replica has seen these dots, durably: nobody will ask for them again.
  record SeenByAll(Frontier frontier) implements LeaderlessEffect {}

  /// Every replica has seen these dots, and everything that was written before it had: tombstones
  /// among them may go.
  record TombstonesCollectable(Frontier frontier) implements LeaderlessEffect {}

  /// Why a write was refused.
  enum Reason {
    /// The key has too many siblings, and the write supersedes none of them; or a replica's total
    /// of a counter would have too many digits.
    TOO_MANY_SIBLINGS,
    /// This node's clock is ahead of the other replicas' by more than they believe.
    CLOCK_AHEAD,
    /// This replica stands in, and no replica has told it yet how late they have stamped.
    BEGINNING,
    /// Its caller has given the id of another write to it.
    ID_REUSED
  }
}
