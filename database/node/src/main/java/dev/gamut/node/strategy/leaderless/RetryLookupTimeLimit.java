package dev.gamut.node.strategy.leaderless;

import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.Envelope;

/// The time limit for a lookup, in which a replica asks other nodes whether they have executed
/// another attempt at a write, and what happens when it is reached.
///
/// A lookup that is unlikely to complete ends early, and its attempt is rejected. A client whose
/// attempts were all rejected can send the write as a new one, which needs no lookup. It then sends
/// no retry until that new attempt has certainly ended.
///
/// The limit is about 500 ms if the write is a first attempt that was delayed in transit, or if the
/// lookup needs an unreachable node. For any other write that this replica has no record of, it is
/// about 2 seconds, because a damaged replica never responds although its node is reachable.
record RetryLookupTimeLimit(long untilNanos, Rejection rejection) {
  /// The time limit for the lookup of a write that was delayed in transit. It is short because the
  /// client knows whether it has sent another attempt, so rejecting the write is faster than
  /// waiting for a slow replica or site.
  private static final long DELAYED_LOOKUP_NANOS = 500_000_000;

  /// How long a replica normally asks other nodes about a write's other attempts, before it rejects
  /// the write.
  ///
  /// A write that was delayed in transit usually gets only `DELAYED_LOOKUP_NANOS`. But if its
  /// deadline is nearer than this value, it may use most of its remaining time. Otherwise a distant
  /// client might never succeed, because all its attempts are delayed, and the replicas may never
  /// respond within the shorter limit.
  private static final long LONG_LOOKUP_NANOS = 2_000_000_000L;

  /// The time that is reserved before a write's deadline when the search for its other attempts may
  /// use the rest (see `LONG_LOOKUP_NANOS`). If the search fails, the write is rejected, and this
  /// leaves the client time to send it once more. That helps if the search was needed only because
  /// this attempt was delayed in transit: the next one may arrive promptly, and need no search.
  private static final long LAST_ATTEMPT_NANOS = 300_000_000;

  /// Specifies when a write is rejected if its lookup can neither find nor rule out an earlier
  /// attempt. A rejection lets the client send the write again. Without one, the client is told
  /// that the outcome is unknown.
  enum Rejection {
    NEVER,
    ON_TIMEOUT,
    ALWAYS
  }

  /// Returns how long to search for a write's other attempts, and whether to reject the write if
  /// the search is inconclusive.
  ///
  /// @param isBlocked whether only an unreachable node could rule out another attempt
  /// @param isApplied whether this replica's record of the client's used write numbers includes
  ///   this write. If all nodes have forgotten its outcome, sending it again cannot help
  /// @param usual when to reject the write if the search is not blocked, and this attempt was not
  ///   delayed in transit
  static RetryLookupTimeLimit of(
      NodeCall call, boolean isBlocked, boolean isApplied, Rejection usual, ReplicaHost host) {
    Envelope envelope = call.request().envelope();
    boolean isDelayed = envelope.attempts().isDelayed();
    if (!isBlocked && !isDelayed) {
      long untilNanos = host.monotonicNanos() + host.withRoundTrips(LONG_LOOKUP_NANOS, 2);
      return usual != Rejection.NEVER && untilNanos < call.deadlineNanos()
          ? new RetryLookupTimeLimit(untilNanos, usual)
          : new RetryLookupTimeLimit(call.deadlineNanos(), Rejection.NEVER);
    }

    long now = host.monotonicNanos();
    long remainingNanos = call.deadlineNanos() - now;
    long longNanos = remainingNanos > LONG_LOOKUP_NANOS ? 0 : remainingNanos - LAST_ATTEMPT_NANOS;
    long nanos = Math.max(host.withRoundTrips(DELAYED_LOOKUP_NANOS, 2), longNanos);
    // Only the gateway can resend an application's write as a first attempt, so it needs time.
    boolean isResent = isBlocked && isDelayed && WriteName.of(envelope.operation()).isOfCaller();
    long nanosMax = isResent ? remainingNanos / 3 : remainingNanos;
    boolean isFinal = isApplied && !isBlocked && usual != Rejection.ALWAYS;
    return new RetryLookupTimeLimit(
        now + Math.min(nanosMax, nanos), isFinal ? Rejection.ON_TIMEOUT : Rejection.ALWAYS);
  }

  boolean rejects(boolean hasTimedOut) {
    return rejection == Rejection.ALWAYS || (hasTimedOut && rejection == Rejection.ON_TIMEOUT);
  }
}
