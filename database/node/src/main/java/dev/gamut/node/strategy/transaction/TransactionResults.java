package dev.gamut.node.strategy.transaction;

import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Outcome;
import dev.gamut.node.statemachine.RetryMatcher;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.strategy.replica.CrossPartitionSender;
import dev.gamut.node.strategy.replica.ReplicaErrorResponses;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Interprets the results that a coordinator receives from its participants and its log.
final class TransactionResults {
  static final Outcome.Aborted TOO_MANY_UNFINISHED =
      new Outcome.Aborted(-1, "its client has too many unfinished writes");

  static final Result TOO_MANY =
      new Result.Written(new Outcome.Unknown(Outcome.Cause.TOO_MANY_UNFINISHED));

  static final Result.Refused UNDECIDED =
      Result.Refused.forNow(
          Result.Reason.NOT_LEADER, "the transaction's coordinator could not log a decision");

  private TransactionResults() {}

  /// Returns the abort of a transaction whose participant could not prepare it because of its
  /// operation ID, for example because the client's ID has expired.
  static Outcome.Aborted unprepared(Outcome.Cause cause) {
    return cause == Outcome.Cause.TOO_MANY_UNFINISHED
        ? TOO_MANY_UNFINISHED
        : Outcome.Aborted.unavailable(
            -1,
            cause == Outcome.Cause.EXPIRED
                ? "its client id has expired"
                : "a partition no longer accepts its operation id");
  }

  static Outcome.Aborted rejected(Result.Refused error) {
    return error.equals(CrossPartitionSender.DROPPED)
        ? Outcome.Aborted.DROPPED
        : new Outcome.Aborted(-1, error.message());
  }

  /// Returns the response that makes a client send its transaction again, if a partition's table is
  /// in a cutover, replaced or dropped; otherwise null.
  static Result.@Nullable Refused restartAfter(Result result) {
    if (result.equals(TransactionLocks.IN_CUTOVER)) {
      return TransactionLocks.IN_CUTOVER;
    }
    boolean isRemoved =
        result.equals(ReplicaErrorResponses.REPLACED)
            || result.equals(CrossPartitionSender.DROPPED)
            || result.equals(Result.Refused.ALTERED);
    return isRemoved ? Result.Refused.ALTERED : null;
  }

  /// Returns whether a retried transaction has already been decided, although under an ID that
  /// differs from `id`. A transaction's ID includes a checksum of its request, which release 0.5.0
  /// computes differently, so the retry would look like another transaction that reuses the
  /// operation ID. This can happen when a new leader receives the retry before it has applied the
  /// decision.
  static boolean isDecidedInOtherFormat(Request request, TransactionId id, RetryMatcher retries) {
    return request.operation() instanceof Operation.OfTransaction(TransactionRequest.Commit commit)
        && IntStream.of(commit.checksum(), commit.asAsked().checksum())
            .filter(checksum -> checksum != id.request())
            .anyMatch(checksum -> retries.hasFingerprint(request.envelope().operation(), checksum));
  }

  static boolean isFinal(Result.Refused refused) {
    return !refused.reason().isRetryable() && refused.reason() != Result.Reason.TOO_LATE;
  }

  /// Returns whether a result shows that the coordinator has already executed a different
  /// transaction with the same operation ID.
  static boolean isReused(Result result) {
    return result instanceof Result.Refused(var reason, _, _, _)
        && reason == Result.Reason.OPERATION_ID_REUSED;
  }

  static boolean isCommitted(Result result) {
    return result instanceof Result.Written(Outcome outcome) && outcome.written() != null;
  }

  /// Returns the abort of a transaction for which a partition did not respond successfully in time.
  /// The abort names the first of the transaction's steps in that partition as its cause.
  static Outcome.Aborted missing(
      PartitionId partition, List<Step> steps, Result.@Nullable Refused lastError) {
    if (CrossPartitionSender.DROPPED.equals(lastError)) {
      return Outcome.Aborted.DROPPED;
    }
    return Outcome.Aborted.unavailable(
        steps.isEmpty() ? -1 : steps.getFirst().number(),
        // A redirect means that the request could not be forwarded to the leader.
        lastError == null || lastError.leader() != null
            ? Text.format("its partition %s did not respond in time", partition)
            : lastError.message());
  }
}
