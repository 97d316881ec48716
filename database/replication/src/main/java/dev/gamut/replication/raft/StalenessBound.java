package dev.gamut.replication.raft;

import dev.gamut.base.HybridTime;

/// How fresh this replica's applied state is known to be. A leader learns it from a confirmed
/// round: it led when the round began, so what had been acknowledged by then is at or below its
/// commit index of that moment. Followers are told, and believe it once they have applied that
/// index.
///
/// It is a statement about the leader's clock, good for bounded staleness. It is not a promise
/// about the stamps of later entries: another leader's clock may be behind.
final class StalenessBound {
  /// Values of [HybridTime], kept here and not beside.
  private long time;

  private long pendingTime;
  private long pendingIndex = -1;

  HybridTime time() {
    return new HybridTime(time);
  }

  /// Takes note of a time and the index up to which a replica must have applied the log to be as
  /// fresh as that. A pair that waits for its index is not replaced by a later one, or a replica
  /// that is always a little behind would never learn anything:
  ///
  ///     applied 10   told 12:00:01 at index 15   waits
  ///     applied 13   told 12:00:02 at index 20   ignored, because the first pair waits
  ///     applied 15                               fresh as of 12:00:01
  void learn(HybridTime newTime, long index, long applied) {
    if (applied >= index) {
      time = later(time, newTime.value());
    } else if (pendingIndex < 0 && newTime.compareTo(time()) > 0) {
      pendingTime = newTime.value();
      pendingIndex = index;
    }
  }

  void applied(long index) {
    if (pendingIndex >= 0 && index >= pendingIndex) {
      time = later(time, pendingTime);
      pendingIndex = -1;
    }
  }

  /// The state here was thrown away.
  void reset() {
    time = 0;
    pendingTime = 0;
    pendingIndex = -1;
  }

  private static long later(long first, long second) {
    return Long.compareUnsigned(first, second) >= 0 ? first : second;
  }
}
