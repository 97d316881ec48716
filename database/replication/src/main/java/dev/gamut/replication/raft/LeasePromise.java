package dev.gamut.replication.raft;

import dev.gamut.base.Defect;

/// A follower's promise neither to vote nor to campaign for a time, on which a [LeaderLease]
/// relies. Only a leadership transfer overrides it, because that leader has given up its lease.
///
/// The promise uses the monotonic clock. If that stops while the machine is suspended, the promise
/// only lasts longer. Its end is not stored. The hard state records that it may be in force, and a
/// restarted replica then keeps it for the full duration.
final class LeasePromise {
  static final long DURATION_NANOS = 1_500_000_000L;

  private boolean isStored;
  private long endNanos;

  LeasePromise(boolean isStored, long nowNanos) {
    this.isStored = isStored && !Defect.FORGET_LEASE_PROMISE.isPlanted();
    endNanos = nowNanos + DURATION_NANOS;
  }

  /// Makes or extends the promise, and returns whether the hard state has changed.
  boolean extend(long nowNanos) {
    endNanos = nowNanos + DURATION_NANOS;
    boolean isNew = !isStored;
    isStored = true;
    return isNew;
  }

  /// Removes an expired promise, and returns whether the hard state has changed.
  boolean removeIfExpired(long nowNanos) {
    boolean isExpired = isStored && nowNanos >= endNanos;
    isStored &= !isExpired;
    return isExpired;
  }

  boolean isStored() {
    return isStored;
  }

  /// Returns how long the promise remains in force; 0 if there is none.
  long remainingNanos(long nowNanos) {
    return isStored && !Defect.IGNORE_LEASE_PROMISE.isPlanted()
        ? Math.max(0, endNanos - nowNanos)
        : 0;
  }
}
