package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Now;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.Operation;
import org.jspecify.annotations.Nullable;

/// Determines which values the retry of an add-wins put replaces: those written before its first
/// attempt. They are selected by timestamp, because their dots may be unknown. Session tokens omit
/// the writes that every replica has, and the coordinator may have forgotten which those are, for
/// example in a restart.
final class AddWinsRetryContext {
  private static final long SKEW_MILLIS = 1_000;

  /// Subtracted from the estimated time of a put's first attempt, to allow for the errors of two
  /// clocks and for the retry's time in transit.
  private static final long MARGIN_MILLIS = 3 * SKEW_MILLIS;

  private AddWinsRetryContext() {}

  /// Returns the causal context for a put to an add-wins table that may be a retry. Its timestamp
  /// makes the put replace only the values that were written before its first attempt. Returns null
  /// if the write needs no such context.
  ///
  /// @param isChecked true if the put does not state the age of its first attempt, but a quorum has
  ///   confirmed that no earlier attempt was acknowledged. The put is then treated as the first
  ///   attempt
  static @Nullable Context context(
      NodeCall call, LeaderlessCapabilities terms, boolean isChecked, ReplicaHost host) {
    if (terms.table().quorums().conflict() != ConflictPolicy.ADD_WINS
        || call.request().operation() instanceof Operation.Delete) {
      return null;
    }
    Now now = host.now();
    long ageNanos = call.ageNanos(now.monotonicNanos());
    if (ageNanos == 0 && !isChecked) {
      return ofUndated(call, terms, host);
    }
    long firstMillis = now.wallMillis() - ageNanos / 1_000_000;
    long before = HybridTime.ofMillis(Math.max(0, firstMillis - MARGIN_MILLIS)).value();
    SessionNeed session = call.sessionNeed();
    if (session != null) {
      // An application that supplies the operation ID can use its session between the attempts.
      boolean isUnchanged =
          call.request().envelope().operation().client() >= WriteName.OWN_CLIENT_MIN
              && session.stamp().millis() < Math.min(now.wallMillis(), firstMillis + SKEW_MILLIS);
      long limit =
          isUnchanged ? Long.MAX_VALUE : HybridTime.ofMillis(Math.max(0, firstMillis)).value();
      before = Math.max(before, Math.min(limit, session.stamp().value()));
    }
    return new Context(Frontier.EMPTY, new HybridTime(before));
  }

  /// Returns the causal context for a put to an add-wins table whose sender does not state whether
  /// it is a retry. The context makes the put replace the values that are no later than its
  /// session's timestamp.
  ///
  /// Returns null for any other write, and if the put has no session or the table has sloppy
  /// quorums. Also returns null while a node is unreachable, because one of those values may itself
  /// come from a retry that has already replaced an earlier attempt at this put.
  private static @Nullable Context ofUndated(
      NodeCall call, LeaderlessCapabilities terms, ReplicaHost host) {
    SessionNeed session = call.sessionNeed();
    // The session marks of sloppy tables omit no writes.
    if (session == null
        || terms.table().quorums().sloppy()
        || !FirstAttemptCheck.isUndated(call)
        || CausalContexts.hasUnreachableNode(terms.descriptor(), host)) {
      return null;
    }
    long limit = HybridTime.ofMillis(host.wallMillis()).value();
    return new Context(Frontier.EMPTY, new HybridTime(Math.min(limit, session.stamp().value())));
  }
}
