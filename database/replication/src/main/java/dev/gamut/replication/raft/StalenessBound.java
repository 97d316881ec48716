package dev.gamut.replication.raft;

import dev.gamut.base.HybridTime;

/// Tracks the time up to which this replica's applied state is known to be current, for reads with
/// bounded staleness. When a majority confirms a heartbeat round, all writes acknowledged before
/// the round started are at or below the leader's commit index of that moment. The leader sends the
/// time and index to its followers, which adopt the time once they have applied the index.
///
/// The time is by the leader's clock. It is not a lower bound for the timestamps of later entries,
/// because another leader's clock may be slower.
final class StalenessBound {
  /// The time up to which the applied state is known to be current. Times are stored as raw
  /// [HybridTime] values, which avoids separate objects.
  private long time;

  /// The term whose leader stated `time`.
  private long term;

  private long pendingTime;
  private long pendingTerm;
  private long pendingIndex = -1;

  HybridTime time() {
    return new HybridTime(time);
  }

  /// Returns the time if the leader of the given term stated it, and otherwise zero.
  HybridTime timeOf(long leaderTerm) {
    return term == leaderTerm ? time() : HybridTime.ZERO;
  }

  /// Records that the state is current as of `newTime` once the log is applied up to `index`. A
  /// pair that waits for its index is not replaced by a later one. Otherwise the bound of a replica
  /// that always lags slightly would never advance:
  ///
  ///     applied 10   told 12:00:01 at index 15   waits
  ///     applied 13   told 12:00:02 at index 20   ignored, because the first pair waits
  ///     applied 15                               fresh as of 12:00:01
  void learn(long leaderTerm, HybridTime newTime, long index, long applied) {
    if (applied >= index) {
      advance(leaderTerm, newTime.value());
    } else if (pendingIndex < 0 && newTime.compareTo(time()) > 0) {
      pendingTime = newTime.value();
      pendingTerm = leaderTerm;
      pendingIndex = index;
    }
  }

  void applied(long index) {
    if (pendingIndex >= 0 && index >= pendingIndex) {
      advance(pendingTerm, pendingTime);
      pendingIndex = -1;
    }
  }

  /// Clears the bound, for example because a snapshot has replaced the applied state.
  void reset() {
    time = 0;
    pendingTime = 0;
    pendingIndex = -1;
  }

  private void advance(long leaderTerm, long newTime) {
    if (Long.compareUnsigned(newTime, time) >= 0) {
      time = newTime;
      term = leaderTerm;
    }
  }
}
