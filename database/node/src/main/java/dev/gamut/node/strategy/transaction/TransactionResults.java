package dev.gamut.node.strategy.transaction;

import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Outcome;
import dev.gamut.node.strategy.replica.OtherPartitions;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.List;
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

  static final Result.Refused IN_CUTOVER =
      Result.Refused.forNow(
          Result.Reason.RECOVERING, "the table is locked for the cutover of an online migration");

  private TransactionResults() {}

  /// Why a participant that does not accept the operation id aborts the transaction.
  static Outcome.Aborted unprepared(Outcome.Cause cause) {
    return cause == Outcome.Cause.TOO_MANY_UNFINISHED
        ? TOO_MANY_UNFINISHED
        : Outcome.Aborted.unavailable(
            -1,
            cause == Outcome.Cause.EXPIRED
                ? "its client id has expired"
                : "a partition no longer accepts its operation id");
  }

  static Outcome.Aborted rejected(Result.Refused why) {
    return why.equals(OtherPartitions.DROPPED)
        ? Outcome.Aborted.DROPPED
        : new Outcome.Aborted(-1, why.message());
  }

  static boolean isFinal(Result.Refused refused) {
    return !refused.reason().isRetryable() && refused.reason() != Result.Reason.TOO_LATE;
  }

  /// Whether the home has done another transaction by this one's operation id.
  static boolean isReused(Result result) {
    return result instanceof Result.Refused(var reason, _, _, _)
        && reason == Result.Reason.OPERATION_ID_REUSED;
  }

  static boolean isCommitted(Result result) {
    return result instanceof Result.Written(Outcome outcome) && outcome.written() != null;
  }

  /// Returns the abort for a partition that was not ready in time, attributed to its first step.
  static Outcome.Aborted missing(
      PartitionId partition, List<Step> steps, Result.@Nullable Refused trouble) {
    return Outcome.Aborted.unavailable(
        steps.isEmpty() ? -1 : steps.getFirst().number(),
        // A redirect means that the request could not be forwarded to the leader.
        trouble == null || trouble.leader() != null
            ? Text.format("its partition %s did not respond in time", partition)
            : trouble.message());
  }
}
