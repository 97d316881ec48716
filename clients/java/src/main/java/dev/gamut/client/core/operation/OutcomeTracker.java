package dev.gamut.client.core.operation;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Invariant;
import dev.gamut.model.Outcome;
import dev.gamut.model.Outcome.Cause;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.Result.Reason;
import org.jspecify.annotations.Nullable;

/// Combines the results of an operation's attempts, and decides which outcome may be reported.
///
/// The outcome belongs to the operation, not to an attempt. Once an attempt that may have been
/// delivered ends without a response, the operation may have been applied, or may be applied later.
/// From then on, only a response from replicated state determines the outcome. A rejection of a
/// later attempt, such as "not leader", "overloaded" or "too late", implies nothing about the
/// earlier one. (jetcd, MongoDB and TiDB have each lost or duplicated writes by confusing the two.)
/// A slow attempt is not lost: if its own response is a rejection, it was certainly not executed.
public final class OutcomeTracker {
  /// What the end of an attempt means for its operation.
  enum Verdict {
    /// The response is the result of the operation.
    SETTLED,
    /// The operation was certainly not executed, and never will be.
    FAILED,
    /// The outcome can no longer be determined; [#cause] returns the reason.
    UNKNOWN,
    /// Another attempt may determine the outcome.
    TRY_AGAIN,
    /// An attempt that is still in flight may determine the outcome.
    WAIT
  }

  private final Operation operation;
  private final boolean changes;
  private int outstanding;
  private @Nullable Cause lost;
  private boolean isWithheld;

  OutcomeTracker(Operation operation) {
    this.operation = operation;
    this.changes = operation.changes();
  }

  /// Returns whether the tracked operation modifies data, as opposed to only reading it.
  boolean changes() {
    return changes;
  }

  void sent() {
    outstanding++;
  }

  /// Records that an attempt was applied, although the caller has not been told.
  void withheld() {
    isWithheld = true;
  }

  /// Returns the number of attempts in flight.
  int outstanding() {
    return outstanding;
  }

  /// Returns whether no attempt can have been applied, so that a failure may be reported.
  boolean isCertain() {
    return !changes || (lost == null && outstanding == 0 && !isWithheld);
  }

  /// Returns whether an attempt has ended without a definite result.
  boolean hasLostAttempt() {
    return lost != null;
  }

  /// Returns why the outcome is unknown.
  Cause cause() {
    return lost == null ? Cause.TIMED_OUT : lost;
  }

  /// Records the response to an attempt.
  Verdict answered(Result result) {
    ended();
    return switch (result) {
      case Result.Refused refused -> refused(refused.reason());
      case Result.Written(Outcome.Unknown(Cause cause)) -> unknown(cause);
      case Result.Written unused -> Verdict.SETTLED;
      case Result.Done unused -> Verdict.SETTLED;
    };
  }

  /// Records that an attempt was sent and can no longer get a response.
  Verdict lost(Cause cause) {
    ended();
    lost = cause;
    return Verdict.TRY_AGAIN;
  }

  /// Returns the verdict when no further attempt is possible.
  Verdict finalVerdict() {
    return isCertain() ? Verdict.FAILED : Verdict.UNKNOWN;
  }

  private void ended() {
    outstanding--;
    Invariant.check(outstanding >= 0, "more attempts ended than were sent");
  }

  private Verdict refused(Reason reason) {
    if (lost != null && Defect.SETTLE_UNKNOWN_BY_LATER_REFUSAL.isPlanted()) {
      return Verdict.FAILED;
    }
    if (isTransient(reason)) {
      return Verdict.TRY_AGAIN;
    }
    if (reason == Reason.FENCED) {
      // This rejection comes from replicated state, which first checks whether an earlier attempt
      // was applied, and also rejects every later attempt.
      return Verdict.FAILED;
    }
    if (isCertain()) {
      return Verdict.FAILED;
    }
    DefensiveBranch.REJECTION_AFTER_LOST_ATTEMPT.taken();
    return outstanding > 0 ? Verdict.WAIT : Verdict.UNKNOWN;
  }

  /// Returns whether a retry may succeed. "Too late" and "not found" reflect only one node, which
  /// may have been paused or may not know a new table yet. Only the catalog's Raft group can
  /// confirm that a table does not exist.
  private boolean isTransient(Reason reason) {
    return reason.isRetryable()
        || reason == Reason.TOO_LATE
        || (reason == Reason.NOT_FOUND && !(operation instanceof CatalogChange));
  }

  /// Records that a node could not determine the outcome. A retry with the same operation ID may
  /// determine it, unless the partition has discarded the outcome.
  private Verdict unknown(Cause cause) {
    lost = cause;
    return cause.isFinal() ? Verdict.UNKNOWN : Verdict.TRY_AGAIN;
  }
}
