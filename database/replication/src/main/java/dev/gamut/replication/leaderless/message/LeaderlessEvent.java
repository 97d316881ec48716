package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.merkle.KeyPage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An event of a replica of a leaderless partition.
public sealed interface LeaderlessEvent {
  /// A caller's write, a delete as a tombstone. Answered with [LeaderlessEffect.Written] or
  /// [LeaderlessEffect.WriteRefused].
  ///
  /// @param call any number that the node knows the caller by
  /// @param context what the caller had seen; null for one who does not say
  /// @param quorum replicas that must have it durably
  /// @param past the dots that the write replaces because its session has seen them
  /// @param view the item that the read before a delete found; otherwise nothing
  /// @param isRetry whether another attempt may have been executed
  /// @param waitedNanos the time since this attempt arrived at the node
  record Put(
      long call,
      Bytes encodedKey,
      Value value,
      WriteName name,
      @Nullable Context context,
      int quorum,
      long deadlineNanos,
      Frontier past,
      Item view,
      boolean isRetry,
      long waitedNanos)
      implements LeaderlessEvent {
    /// Creates a first attempt without a session.
    public Put(
        long call,
        Bytes encodedKey,
        Value value,
        WriteName name,
        @Nullable Context context,
        int quorum,
        long deadlineNanos) {
      this(
          call,
          encodedKey,
          value,
          name,
          context,
          quorum,
          deadlineNanos,
          Frontier.EMPTY,
          Item.NOTHING,
          false,
          0);
    }
  }

  /// A caller's write that was sent before, to whomever. Answered with [LeaderlessEffect.Written]
  /// if it was carried out, with [LeaderlessEffect.NotFound] if that is to be done now, and with
  /// [LeaderlessEffect.WriteRefused] if its name is another write's.
  ///
  /// @param ageNanos since its first attempt was sent
  /// @param copies the lowest quorum with which an earlier attempt may have been acknowledged
  /// @param isRepeatable false if the attempt could replace writes that followed an acknowledgment
  /// @param isBlocked whether ruling out the other attempts needs an unreachable node
  /// @param optional the unreachable nodes without which a repeatable write may be executed
  record LookUpRetry(
      long call,
      Bytes encodedKey,
      Value value,
      WriteName name,
      long ageNanos,
      Confinement confinement,
      int quorum,
      int copies,
      boolean isRepeatable,
      boolean isBlocked,
      List<NodeId> optional,
      long deadlineNanos)
      implements LeaderlessEvent {

    public LookUpRetry(
        long call,
        Bytes encodedKey,
        Value value,
        WriteName name,
        long ageNanos,
        boolean isOfSite,
        int quorum,
        long deadlineNanos) {
      this(
          call,
          encodedKey,
          value,
          name,
          ageNanos,
          new Confinement(isOfSite, List.of(), false, List.of()),
          quorum,
          quorum,
          true,
          false,
          List.of(),
          deadlineNanos);
    }
  }

  /// A caller's read. Answered with [LeaderlessEffect.Read], [LeaderlessEffect.ReadFailed] or, if
  /// it is atomic, [LeaderlessEffect.NotWrittenBack].
  ///
  /// @param quorum replicas that must answer, this one among them
  /// @param durable of an atomic read, replicas that must hold what is found before it is answered:
  ///   no more than answer, so that equal answers are enough; 0 for any other read
  record Get(long call, Bytes encodedKey, int quorum, int durable, long deadlineNanos)
      implements LeaderlessEvent {
    public Get {
      Invariant.require(durable <= quorum, "%d homes hold what %d show", durable, quorum);
    }
  }

  record Received(NodeId from, LeaderlessMessage message) implements LeaderlessEvent {}

  /// A record that [LeaderlessEffect.Log] asked for is durable and applied.
  ///
  /// @param coordinated for a [LogRecord.CoordinatedWrite], the write as it goes to the others;
  ///   null when it was not applied because the key has too many siblings, and for other records
  /// @param frontier what this replica has seen since
  /// @param unlisted see [SyncState#unlisted]
  record Applied(
      Continuation purpose, @Nullable Write coordinated, Frontier frontier, Frontier unlisted)
      implements LeaderlessEvent {}

  /// The answer to [LeaderlessEffect.ReadItem].
  ///
  /// @param item with all that was seen of the key in its context
  record ItemRead(Continuation purpose, Item item) implements LeaderlessEvent {}

  /// The answer to [LeaderlessEffect.ReadMissed].
  record MissedRead(Continuation.Missed purpose, List<TransferredItem> items)
      implements LeaderlessEvent {}

  /// The answer to [LeaderlessEffect.ReadAll].
  ///
  /// @param next where to go on; null at the end
  record WalkRead(Continuation.Walk purpose, List<TransferredItem> items, @Nullable Bytes next)
      implements LeaderlessEvent {}

  /// The answer to [LeaderlessEffect.ReadKeys].
  record KeysRead(Continuation.OfKeys purpose, KeyPage page) implements LeaderlessEvent {}

  /// Somebody waits until all replicas have the same: nothing is left to the next exchange.
  record Converge() implements LeaderlessEvent {}

  record TimerFired(LeaderlessTimer timer) implements LeaderlessEvent {}

  /// This replica has durably recorded that every replica has these writes.
  record ConvergenceLogged(Frontier writes) implements LeaderlessEvent {}

  /// A hint that the process of another replica's node has ended: nobody needs to wait for it.
  record PeerEnded(NodeId peer) implements LeaderlessEvent {}
}
