package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An input to a leaderless replica: a request, a message, a timer, or the completion of an effect.
public sealed interface LeaderlessEvent {
  /// A client's write; a delete has a tombstone as its value. Answered with
  /// [LeaderlessEffect.Written] or [LeaderlessEffect.WriteRefused].
  ///
  /// @param call a number by which the node identifies the request
  /// @param context the versions that the client had read; null if it supplied none
  /// @param quorum the number of replicas that must store the write durably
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

  /// Looks up whether any node executed an earlier attempt of a retried write. Answered with
  /// [LeaderlessEffect.Written] if one did, with [LeaderlessEffect.NotFound] if the write is to be
  /// executed now, and with [LeaderlessEffect.WriteRefused] if another write has its operation ID.
  ///
  /// @param ageNanos the time since the first attempt was sent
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
      WriteAttemptScope confinement,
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
          new WriteAttemptScope(isOfSite, List.of(), false, List.of()),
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
  /// @param quorum the number of replicas that must respond, including this one
  /// @param durable for an atomic read, the number of replicas that must store the result before it
  ///   is returned; at most `quorum`, so that identical responses suffice. 0 for any other read
  record Get(long call, Bytes encodedKey, int quorum, int durable, long deadlineNanos)
      implements LeaderlessEvent {
    public Get {
      Invariant.require(durable <= quorum, "%d homes hold what %d show", durable, quorum);
    }
  }

  record Received(NodeId from, LeaderlessMessage message) implements LeaderlessEvent {}

  /// A record that [LeaderlessEffect.Log] asked for is durable and applied.
  ///
  /// @param coordinated for a [LeaderlessLogRecord.CoordinatedWrite], the write to send to the
  ///   other replicas; null if it was rejected because the key has too many siblings, and for other
  ///   records
  /// @param frontier this replica's frontier after the record
  /// @param unlisted see [CatchUpState#unlisted]
  record Applied(
      LeaderlessContinuation purpose,
      @Nullable Write coordinated,
      Frontier frontier,
      Frontier unlisted)
      implements LeaderlessEvent {}

  /// The answer to [LeaderlessEffect.ReadItem].
  ///
  /// @param item the stored item, whose context includes all dots that the replica has seen for the
  ///   key
  record ItemRead(LeaderlessContinuation purpose, Item item) implements LeaderlessEvent {}

  /// The answer to [LeaderlessEffect.ReadMissed].
  record MissedRead(LeaderlessContinuation.Missed purpose, List<TransferredItem> items)
      implements LeaderlessEvent {}

  /// The answer to [LeaderlessEffect.ReadAll].
  ///
  /// @param next the key at which the scan continues; null after the last page
  record WalkRead(
      LeaderlessContinuation.Walk purpose, List<TransferredItem> items, @Nullable Bytes next)
      implements LeaderlessEvent {}

  /// The answer to [LeaderlessEffect.ReadKeys].
  record KeysRead(LeaderlessContinuation.OfKeys purpose, MerkleKeyPage page)
      implements LeaderlessEvent {}

  /// Starts an anti-entropy exchange immediately, because a caller waits for replicas to converge.
  record Converge() implements LeaderlessEvent {}

  record TimerFired(LeaderlessTimer timer) implements LeaderlessEvent {}

  /// This replica has durably recorded that every replica has these writes.
  record ConvergenceLogged(Frontier writes) implements LeaderlessEvent {}

  /// A hint that a peer's process has exited, so that pending requests need not wait for it.
  record PeerEnded(NodeId peer) implements LeaderlessEvent {}
}
