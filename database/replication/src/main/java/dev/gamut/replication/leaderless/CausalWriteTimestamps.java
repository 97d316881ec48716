package dev.gamut.replication.leaderless;

import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Context;
import dev.gamut.model.internal.Marker;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.state.HybridClock;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import org.jspecify.annotations.Nullable;

/// Orders a client's write after the timestamps of its context and of its session's past.
///
/// Tokens are not authenticated, so a timestamp beyond the permitted clock skew is not trusted. A
/// last-writer-wins write then reads the session's past of the key instead. If that fails, a node
/// follows the timestamp only while no majority confirms its clock and a node of the partition is
/// unreachable. The same applies to contexts, and to add-wins puts after a token overflow.
final class CausalWriteTimestamps {
  private CausalWriteTimestamps() {}

  /// Returns the version of a write, or null if it depends on a timestamp that is not plausible.
  ///
  /// @param seen the writes that this replica has applied
  static @Nullable Version assign(LeaderlessEvent.Put put, Frontier seen, LeaderlessState state) {
    HybridClock clock = state.clock();
    HybridTime context = ofContext(put.context(), seen, state);
    HybridTime session = Marker.SessionPast.time(put.past());
    // Unlike that of a session, the timestamp of a context is known to belong to this key.
    boolean isPlausible =
        clock.acceptsFromClient(context, state.now())
            || context.millis() <= clock.latest().millis();
    if (!isPlausible || !clock.acceptsFromClient(session, state.now())) {
      return null;
    }
    HybridTime after = context.compareTo(session) > 0 ? context : session;
    // Another attempt can be acknowledged while this one waits. The wait must neither extend the
    // TTL nor make this attempt win against the client's next write.
    boolean isBackdated =
        put.isRetry() && (put.value().expires() || !state.start().rules().keepsSiblings());
    return clock.next(after, state.now(), isBackdated ? put.waitedNanos() / 1_000_000 : 0);
  }

  /// Returns the timestamp of a client's context that the write must follow. A future one matters
  /// only under last-writer-wins, for values that this replica lacks, and is otherwise ignored.
  private static HybridTime ofContext(
      @Nullable Context context, Frontier seen, LeaderlessState state) {
    if (context == null) {
      return HybridTime.ZERO;
    }
    var rules = state.start().rules();
    boolean isIgnored =
        state.clock().isFuture(context.time(), state.now())
            && state.isUpgraded()
            && (rules.keepsSiblings() || (rules.replica() && seen.coversAll(context.seen())));
    return isIgnored ? HybridTime.ZERO : context.time();
  }
}
