package dev.gamut.node.strategy.leaderless;

import dev.gamut.model.Condition;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.Leaderless;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.Marking;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;

/// Determines whether a write that arrives as a first attempt may have been executed before.
final class FirstAttemptCheck {
  static final Result.Refused FORGOTTEN =
      Result.Refused.forNow(
          Result.Reason.RECOVERING,
          "this replica started after the write was first sent and cannot determine whether"
              + " it was applied elsewhere: retry on another replica");

  static final Result.Refused NEEDS_AGE =
      Result.Refused.forNow(
          Result.Reason.QUORUM_NOT_REACHED,
          "this write has an operation id but no attempt age, and an unreachable node may have"
              + " applied it: send the header Gamut-Attempt-Age-Millis, with 0 for a first"
              + " attempt");

  private static final Result.Refused TOO_MANY_MARKERS =
      Result.Refused.forNow(
          Result.Reason.OVERLOADED,
          "too many overwrites of this key await an unreachable node: retry later");

  private FirstAttemptCheck() {}

  /// Returns whether a write may be a retry: it either states that it is one, or has an
  /// application-assigned operation ID and does not state whether it is the first attempt.
  static boolean mayBeRetry(NodeCall call) {
    return call.request().envelope().attempts().ageNanos() > 0 || isUndated(call);
  }

  /// Returns whether a write has an application-assigned operation ID, but does not state the age
  /// of its first attempt, so that it may or may not be a retry.
  static boolean isUndated(NodeCall call) {
    return ReplicaErrorResponses.isUndated(call);
  }

  /// Returns whether this replica has applied a write, or may have forgotten it. The condition of
  /// such a write must not be evaluated again.
  static boolean mayBeApplied(NodeCall call, Leaderless core) {
    WriteName name = WriteName.of(call.request().envelope().operation());
    return call.request().operation() instanceof Operation.Write write
        && (core.known(write.encodedKey(), name) != null || core.mayHaveForgotten(name));
  }

  /// Returns whether another attempt at a write may have been applied although this replica does
  /// not remember its outcome, for example because all that remains is a record that the client has
  /// used this write number.
  ///
  /// On a counter table, a write number is also recorded as used when another node merely asks
  /// about the write ([CounterRetryPromiseStore]). That record is therefore ignored there if the
  /// write states how long ago its first attempt was sent.
  static boolean isLate(NodeCall call, LeaderlessStateMachine machine, Leaderless core) {
    WriteName name = WriteName.of(call.request().envelope().operation());
    if (isUndated(call)) {
      // The age of a gateway's own retry does not include the application's earlier attempts.
      return machine.sequences().mayHaveForgotten(name)
          || (call.request().envelope().attempts().ageNanos() > 0 && core.mayHaveForgotten(name));
    }
    return name.isOfCaller()
        && call.request().envelope().attempts().ageNanos() == 0
        && call.request().operation().isUnconditionalWrite()
        && !machine.rules().counts()
        && machine.sequences().isUsed(name)
        && !mayBeApplied(call, core);
  }

  /// Returns whether this replica must ask the others, before it executes a write, whether they
  /// have executed another attempt at it. It must for a retry.
  ///
  /// It must also for the first attempt of an unconditional write, which a retry may have
  /// overtaken, if it cannot tell whether the client has already used the write's number. That
  /// happens once it has compressed the client's numbers into ranges, which can include unused
  /// ones.
  static boolean needsLookup(NodeCall call, LeaderlessStateMachine machine) {
    Envelope envelope = call.request().envelope();
    return envelope.attempts().ageNanos() > 0
        || (machine.sequences().isUntracked(WriteName.of(envelope.operation()))
            && call.request().operation().isUnconditionalWrite()
            && !isUndated(call)
            && !machine.rules().counts());
  }

  /// Returns whether an attempt at a write was sent so long ago that this replica would no longer
  /// remember a retry that overtook it. The check applies only to first attempts, and to retries
  /// which state that all attempts went to this site. Other retries are checked for duplicates with
  /// all nodes.
  static boolean isForgotten(NodeCall call, Leaderless core) {
    Envelope envelope = call.request().envelope();
    return call.request().operation() instanceof Operation.Write
        && (envelope.attempts().ageNanos() == 0 || envelope.attempts().isOfSite())
        && core.mayBeForgotten(call.arrivedNanos() - envelope.attempts().transitNanos());
  }

  /// Rejects the first attempts that have waited so long for the replica to accept requests that a
  /// retry may have been acknowledged elsewhere. Returns the other calls.
  static List<NodeCall> withoutOvertaken(List<NodeCall> calls, long nowNanos) {
    List<NodeCall> remaining = new ArrayList<>();
    for (NodeCall call : calls) {
      Request request = call.request();
      if (request.envelope().attempts().ageNanos() == 0
          && !WriteName.of(request.envelope().operation()).isNone()
          && request.operation().isUnconditionalWrite()
          && nowNanos - call.arrivedNanos() >= Request.SENT_AGAIN_NANOS) {
        call.refuseForNow(
            Result.Reason.RECOVERING, "the write waited for this replica to open: send it again");
      } else {
        remaining.add(call);
      }
    }
    return remaining;
  }

  /// Returns whether a write should be rejected immediately, instead of being stored on this
  /// replica alone, when no write quorum is reachable.
  ///
  /// A stored attempt could block the write's retry on another replica, which searches for earlier
  /// attempts and may need a response from all replicas. It needs them on a counter table, and
  /// after the write quorum was lowered, which an isolated node cannot rule out.
  static boolean blocksRetries(NodeCall call, LeaderlessCapabilities terms) {
    return call.request().operation() instanceof Operation.Write write
        && (write.derivesValue() || terms.writeQuorum(call) > 1);
  }

  /// Returns whether a request is a delete that removes whatever value the key has when it runs,
  /// rather than specific values that the client has read.
  static boolean deletesLatest(NodeCall call, MergeRules rules) {
    return call.request().operation() instanceof Operation.Write write
        && write.deletes()
        && (write.condition() instanceof Condition.Always || !rules.keepsSiblings());
  }

  /// Returns whether executing this attempt is harmless even if another attempt was acknowledged;
  /// false if it could replace writes made after that acknowledgment. A client that generates its
  /// own IDs sends no attempt after an acknowledgment, but an earlier one can arrive late.
  static boolean isRepeatable(NodeCall call, MergeRules rules, ReplicaHost host) {
    Envelope envelope = call.request().envelope();
    boolean isDelayed = envelope.attempts().isDelayed();
    Value value = ((Operation.Write) call.request().operation()).carriedValue();
    if (value == null) {
      return !deletesLatest(call, rules)
          || !(WriteName.of(envelope.operation()).isOfCaller() || isDelayed);
    }
    // This node's own polls can delay every attempt of these puts, each by a round trip.
    boolean isPolled = isUndated(call) || call instanceof SessionPastReads.PutWithPast;
    long waitedNanos = host.monotonicNanos() - call.arrivedNanos();
    boolean isPrompt = waitedNanos < host.withRoundTrips(Request.SENT_AGAIN_NANOS, 2);
    return !isDelayed || (isPolled && isPrompt) || !rules.winsByTime(value);
  }

  /// Answers a write with the error for `reason`. If a put fails because its item has no room for
  /// another marker, the error is temporary, so that the client can retry.
  static void reject(NodeCall call, LeaderlessEffect.Reason reason, ItemTransferReader items) {
    Result usual = ConditionEvaluator.rejection(call, reason);
    if (reason == LeaderlessEffect.Reason.TOO_MANY_SIBLINGS
        && call.request().operation() instanceof Operation.Put put) {
      Result temporary =
          isUndated(call)
              ? NEEDS_AGE
              : mayBeRetry(call) ? Result.Refused.LOOKUP_BLOCKED : TOO_MANY_MARKERS;
      items.stored(
          put.encodedKey(), item -> call.answer(Marking.isFull(item) ? temporary : usual, null));
    } else {
      call.answer(usual, null);
    }
  }
}
