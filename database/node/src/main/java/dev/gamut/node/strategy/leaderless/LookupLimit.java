package dev.gamut.node.strategy.leaderless;

import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.Envelope;

/// Determines how long a replica looks for the other attempts of a write.
///
/// A lookup that is unlikely to complete ends early, with a rejection of its own attempt. A client
/// whose attempts were all rejected can send the write as a new one, which needs no lookup.
record LookupLimit(long untilNanos, Rejection rejection) {
  /// Limits the lookup of a write that was delayed in transit. Only the client knows whether it has
  /// sent another attempt, and a rejection is faster than waiting for a slow replica or site.
  private static final long DELAYED_LOOKUP_NANOS = 500_000_000;

  /// With less time left, the lookup may take most of it: every attempt of a distant client is
  /// delayed, and the replicas may never respond within the limit above.
  private static final long LONG_LOOKUP_NANOS = 2_000_000_000L;

  /// The time that a long lookup leaves for one more attempt, which may not be delayed.
  private static final long LAST_ATTEMPT_NANOS = 300_000_000;

  /// Specifies which lookups without a result are rejected. The others have an unknown outcome.
  enum Rejection {
    NEVER,
    ON_TIMEOUT,
    ALWAYS
  }

  /// @param isBlocked whether the lookup needs an unreachable node unless it finds the write
  /// @param isApplied whether its number shows that the write was applied. If all nodes have
  ///   forgotten its outcome, sending it again cannot help
  /// @param usual applies to a lookup that is neither blocked nor delayed
  static LookupLimit of(
      NodeCall call, boolean isBlocked, boolean isApplied, Rejection usual, ReplicaHost host) {
    Envelope envelope = call.request().envelope();
    boolean isDelayed = envelope.attempts().isDelayed();
    if (!isBlocked && !isDelayed) {
      long untilNanos = host.monotonicNanos() + host.withRoundTrips(LONG_LOOKUP_NANOS, 2);
      return usual != Rejection.NEVER && untilNanos < call.deadlineNanos()
          ? new LookupLimit(untilNanos, usual)
          : new LookupLimit(call.deadlineNanos(), Rejection.NEVER);
    }

    long now = host.monotonicNanos();
    long remainingNanos = call.deadlineNanos() - now;
    long longNanos = remainingNanos > LONG_LOOKUP_NANOS ? 0 : remainingNanos - LAST_ATTEMPT_NANOS;
    long nanos = Math.max(host.withRoundTrips(DELAYED_LOOKUP_NANOS, 2), longNanos);
    // Only the gateway can resend an application's write as a first attempt, so it needs time.
    boolean isResent = isBlocked && isDelayed && WriteName.of(envelope.operation()).isOfCaller();
    long nanosMax = isResent ? remainingNanos / 3 : remainingNanos;
    boolean isFinal = isApplied && !isBlocked && usual != Rejection.ALWAYS;
    return new LookupLimit(
        now + Math.min(nanosMax, nanos), isFinal ? Rejection.ON_TIMEOUT : Rejection.ALWAYS);
  }

  boolean rejects(boolean hasTimedOut) {
    return rejection == Rejection.ALWAYS || (hasTimedOut && rejection == Rejection.ON_TIMEOUT);
  }
}
