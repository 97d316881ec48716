package dev.gamut.client.core.operation;

import dev.gamut.client.core.SessionView;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;

/// The response to an attempt of a write, which may have to be withheld from the caller.
///
/// Another node can execute a later attempt of a last-writer-wins write with the timestamp of a
/// fast clock, which would win against the session's next write. The response therefore waits until
/// the later attempts have been answered, or until every clock has passed their timestamps. The
/// node that answers a retry waits for the earlier attempts in the same way (`RetryCommitWait`).
record HeldResponse(OperationAttempt attempt, Response response) {
  /// Covers the clock skew that nodes tolerate (500 ms), and the delays in transit and in a lookup
  /// after which they reject a retry (150 ms each).
  private static final long WAIT_NANOS = 1_000_000_000L;

  /// Returns the response to report after another attempt has been answered.
  HeldResponse after(OperationAttempt other, Response answer) {
    return other == attempt.pending.latest && isApplied(answer.result())
        ? new HeldResponse(other, answer)
        : this;
  }

  private static boolean isApplied(Result result) {
    return result instanceof Result.Written written && written.outcome() instanceof Outcome.Applied;
  }

  /// Returns when the caller may receive the response, which is `nowNanos` if it need not wait.
  long releaseNanos(long nowNanos) {
    PendingOperation pending = attempt.pending;
    long release = nowNanos;
    for (OperationAttempt later = pending.latest;
        later != null && later != attempt;
        later = later.earlier) {
      if (mayHaveOwnTimestamp(later) && needsOrder()) {
        long waitNanos = pending.dispatcher.channels().withRoundTrips(WAIT_NANOS, 2);
        release = Math.max(release, later.sentAtNanos() + waitNanos);
      }
    }
    return release;
  }

  /// A node recognizes the attempts that it has executed itself.
  private boolean mayHaveOwnTimestamp(OperationAttempt later) {
    return !later.name.isNone()
        && !later.wasRejected
        && (later.peer != attempt.peer || later.isForwarded || attempt.isForwarded);
  }

  private boolean needsOrder() {
    PendingOperation pending = attempt.pending;
    SessionView session = pending.terms.session();
    CatalogView view = pending.dispatcher.catalog().view();
    Table table = view == null ? null : view.catalog().table(pending.table());
    return session != null
        && session.isSession()
        && pending.isOfLeaderless()
        && pending.operation.isUnconditionalWrite()
        && isApplied(response.result())
        && (table == null || table.spec().quorums().conflict() == ConflictPolicy.LAST_WRITER_WINS);
  }
}
