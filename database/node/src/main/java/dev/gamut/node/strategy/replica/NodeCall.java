package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionNeed;
import dev.gamut.wire.Attempts;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowDetails.Wait;
import org.jspecify.annotations.Nullable;

/// A request on its way through a node. Answered exactly once.
public interface NodeCall {
  /// A request does not wait longer, whatever it says.
  long TIME_NANOS_MAX = 3_600_000_000_000L;

  Request request();

  /// By the node's monotonic clock; work is refused, never dropped, once this has passed.
  long deadlineNanos();

  /// When it came, by the same clock.
  default long arrivedNanos() {
    return deadlineNanos() - Math.min(request().envelope().remainingNanos(), TIME_NANOS_MAX);
  }

  /// Returns the time since the first attempt at this write was sent, including the time that this
  /// attempt has waited on the node; 0 for a first attempt.
  default long ageNanos(long nowNanos) {
    long sentAge = Math.min(request().envelope().attempts().ageNanos(), Attempts.AGE_UNKNOWN);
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

  /// What the request waits for from now on, for those who ask why it was slow.
  default void waitsFor(Wait next, long nowNanos) {}

  /// The answer that comes next is another node's, which counts the request among its own.
  default void answeredElsewhere() {}

  default void refuse(Result.Reason reason, String message) {
    answer(Result.Refused.of(reason, message), null);
  }

  default void refuseForNow(Result.Reason reason, String message) {
    answer(Result.Refused.forNow(reason, message), null);
  }
}
