package dev.gamut.node.strategy.leaderless;

import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.Result;
import org.jspecify.annotations.Nullable;

/// Determines how long a replica looks for the other attempts of a write.
///
/// A lookup that is unlikely to complete ends early, with a rejection of its own attempt. A client
/// whose attempts were all rejected can send the write as a new one, which needs no lookup.
///
/// @param rejection the response if the lookup has no result; null for an unknown outcome
record LookupLimit(long untilNanos, Result.@Nullable Refused rejection) {
  /// Limits the lookup of a write that was delayed in transit. Only the client knows whether it has
  /// sent another attempt, and asking it is faster than waiting for a slow replica or site.
  private static final long DELAYED_LOOKUP_NANOS = 500_000_000;

  /// With less time left, the lookup may take most of it: every attempt of a distant client is
  /// delayed, and the replicas may never answer within the limit above.
  private static final long LONG_LOOKUP_NANOS = 2_000_000_000L;

  /// The time that a long lookup leaves for one more attempt, which may not be delayed.
  private static final long LAST_ATTEMPT_NANOS = 300_000_000;

  private static final Result.Refused SEND_AGAIN =
      Result.Refused.forNow(
          Result.Reason.QUORUM_NOT_REACHED,
          "the write was delayed in transit, and the replicas could not confirm that no later"
              + " attempt was applied: send it again");

  /// @param isBlocked whether the lookup needs an unreachable node unless it finds the write
  /// @param mayBlock whether any node is unreachable. The lookup waits for it if another replica
  ///   does not remember the time of the first attempt, as after a restart or move
  static LookupLimit of(NodeCall call, boolean isBlocked, boolean mayBlock, ReplicaHost host) {
    if (!isBlocked && !call.request().envelope().attempts().isDelayed()) {
      long untilNanos = host.monotonicNanos() + host.withRoundTrips(LONG_LOOKUP_NANOS, 2);
      return mayBlock && untilNanos < call.deadlineNanos()
          ? new LookupLimit(untilNanos, Result.Refused.LOOKUP_BLOCKED)
          : new LookupLimit(call.deadlineNanos(), null);
    }

    long now = host.monotonicNanos();
    long remainingNanos = call.deadlineNanos() - now;
    long longNanos = remainingNanos > LONG_LOOKUP_NANOS ? 0 : remainingNanos - LAST_ATTEMPT_NANOS;
    long nanos = Math.max(host.withRoundTrips(DELAYED_LOOKUP_NANOS, 2), longNanos);
    return new LookupLimit(
        now + Math.min(remainingNanos, nanos),
        isBlocked ? Result.Refused.LOOKUP_BLOCKED : SEND_AGAIN);
  }
}
