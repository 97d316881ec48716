package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionNeed;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import dev.gamut.wire.WriteRetryHistory;
import org.jspecify.annotations.Nullable;

/// A request that a node is processing. It receives exactly one response.
public interface NodeCall {
  /// The upper bound on any request's timeout.
  long TIME_NANOS_MAX = 3_600_000_000_000L;

  Request request();

  /// Returns the deadline on the node's monotonic clock. Late work is rejected, never silently
  /// dropped.
  long deadlineNanos();

  /// Returns the arrival time on the node's monotonic clock.
  default long arrivedNanos() {
    return deadlineNanos() - Math.min(request().envelope().remainingNanos(), TIME_NANOS_MAX);
  }

  /// Returns the time since the first attempt at this write was sent, including the time that this
  /// attempt has waited on the node; 0 for a first attempt.
  default long ageNanos(long nowNanos) {
    long sentAge =
        Math.min(request().envelope().attempts().ageNanos(), WriteRetryHistory.AGE_UNKNOWN);
    return sentAge == 0 ? 0 : sentAge + Math.max(0, nowNanos - arrivedNanos());
  }

  /// Returns what the request's session has seen; null for a request without a session.
  default @Nullable SessionNeed sessionNeed() {
    Bytes session = request().envelope().session();
    try {
      return session.isEmpty() ? null : SessionNeed.decode(session);
    } catch (MalformedException e) {
      throw new IllegalStateException("a session that was not checked on arrival", e);
    }
  }

  void answer(Result result, @Nullable Receipt receipt);

  /// Records what the request waits for from this time on, for slow-request diagnostics.
  default void waitsFor(Wait next, long nowNanos) {}

  /// Marks the response as coming from another node, which counts the request in its own metrics.
  default void answeredElsewhere() {}

  default void refuse(Result.Reason reason, String message) {
    answer(Result.Refused.of(reason, message), null);
  }

  default void refuseForNow(Result.Reason reason, String message) {
    answer(Result.Refused.forNow(reason, message), null);
  }
}
