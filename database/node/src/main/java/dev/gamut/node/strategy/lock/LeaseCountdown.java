package dev.gamut.node.strategy.lock;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Defect;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockRequest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Tracks, by the leader's monotonic clock, when the lease of each claim expires. A claim is a
/// client's request that holds or waits for a lock.
///
/// A new leader counts down from the remaining time that the log records. That time must never be
/// less than the claim was guaranteed. It must also shrink while the owner does not renew, or a
/// dead owner would keep its lock for as long as leaders keep changing. The leader therefore logs
/// the remainder whenever half of the logged time has passed, and logs the full lease again before
/// it renews such a claim.
final class LeaseCountdown {
  private static final long MILLI = 1_000_000;

  /// Determines when the leader stops logging the remaining time of a lease: once the logged
  /// remainder is at most the full lease divided by this number. After that it logs only the
  /// expiration. A new leader counts down from the logged remainder again, which by then adds
  /// negligible time.
  private static final Limit PARTS_MAX = new Limit("lock.lease-parts", 8, 4, 64);

  private final Map<ClaimId, Lease> leases = new HashMap<>();

  /// The leader's countdown of one claim's lease.
  ///
  /// @param expiresNanos the expiration time on the monotonic clock
  /// @param loggedMillis the least remaining time in the log, including unapplied entries
  /// @param isEnding whether the expiration has been proposed
  private record Lease(long expiresNanos, long loggedMillis, boolean isEnding) {}

  void clear() {
    leases.clear();
  }

  void remove(LockClaimState claim) {
    leases.remove(claim.claim.id());
  }

  /// Starts or updates the countdown of a claim's lease after a log entry for the claim was
  /// applied. The entry may come from an earlier leader.
  void applied(LockClaimState claim, long nowNanos) {
    Lease old = leases.get(claim.claim.id());
    long ends = nowNanos + claim.leftMillis * MILLI;
    if (old == null) {
      leases.put(claim.claim.id(), new Lease(ends, claim.leftMillis, false));
    } else if (!old.isEnding) {
      // An earlier leader's entry may record less time than this leader has counted.
      long logged = Math.min(old.loggedMillis, claim.leftMillis);
      leases.put(claim.claim.id(), new Lease(Math.max(ends, old.expiresNanos), logged, false));
    }
  }

  private Lease leaseOf(LockClaimState claim, long nowNanos) {
    return leases.computeIfAbsent(
        claim.claim.id(),
        _ -> {
          long left = Defect.FORGET_LEASES.isPlanted() ? 0 : claim.leftMillis;
          return new Lease(nowNanos + left * MILLI, claim.leftMillis, false);
        });
  }

  /// Returns whether the leader has proposed the claim's expiration, after which it must neither
  /// renew the claim nor report it as holding the lock.
  boolean isEnding(LockClaimState claim, long nowNanos) {
    return leaseOf(claim, nowNanos).isEnding;
  }

  /// Returns whether the log records less than a full lease for the claim. A renewal must then log
  /// the full lease first, or the next leader would expire the claim too early.
  boolean isShortened(LockClaimState claim, long nowNanos) {
    return leaseOf(claim, nowNanos).loggedMillis < claim.claim.leaseMillis();
  }

  /// Restarts the countdown of a claim's lease. The caller must have ensured that the log records
  /// the full lease time, from which the next leader would count.
  void renewed(LockClaimState claim, long nowNanos) {
    long lease = claim.claim.leaseMillis();
    leases.put(claim.claim.id(), new Lease(nowNanos + lease * MILLI, lease, false));
  }

  /// Returns for how long the claim is certain to remain valid without a renewal. It is capped by
  /// the remaining time in the log, because a new leader would know only that.
  long leftMillis(LockClaimState claim, long nowNanos) {
    Lease lease = leaseOf(claim, nowNanos);
    return Math.clamp((lease.expiresNanos - nowNanos) / MILLI, 0, lease.loggedMillis);
  }

  /// Returns the remaining time of a claim's lease as the log records it, including entries that
  /// are not yet applied.
  long loggedMillis(LockClaimState claim, long nowNanos) {
    return leaseOf(claim, nowNanos).loggedMillis;
  }

  /// Returns the log entries to propose now, each of which records the remaining time of a lease,
  /// or its expiration. Call [#updateFailed] for any that fails to reach the log.
  List<LockRequest.NoteLease> due(Collection<LockClaimState> claims, long nowNanos) {
    List<LockRequest.NoteLease> updates = new ArrayList<>();
    for (LockClaimState claim : claims) {
      Lease lease = leaseOf(claim, nowNanos);
      if (!lease.isEnding && nowNanos >= nextNanos(claim, lease)) {
        long left = Math.max(0, (lease.expiresNanos - nowNanos + MILLI - 1) / MILLI);
        leases.put(claim.claim.id(), new Lease(lease.expiresNanos, left, left == 0));
        updates.add(new LockRequest.NoteLease(claim.claim.id(), left));
      }
    }
    return updates;
  }

  /// Records that a lease update may not have reached the log, so that it is proposed again.
  void updateFailed(LockClaimState claim) {
    Lease lease = leases.get(claim.claim.id());
    if (lease != null) {
      leases.put(
          claim.claim.id(), new Lease(lease.expiresNanos, claim.claim.leaseMillis() - 1, false));
    }
  }

  /// Returns when the next lease update is due, or [Long#MAX_VALUE] if none is.
  long nextNanos(Collection<LockClaimState> claims, long nowNanos) {
    long next = Long.MAX_VALUE;
    for (LockClaimState claim : claims) {
      Lease lease = leaseOf(claim, nowNanos);
      if (!lease.isEnding) {
        next = Math.min(next, nextNanos(claim, lease));
      }
    }
    return next;
  }

  private static long nextNanos(LockClaimState claim, Lease lease) {
    long half = lease.expiresNanos - lease.loggedMillis * MILLI / 2;
    return lease.loggedMillis > claim.claim.leaseMillis() / PARTS_MAX.getInt()
        ? half
        : lease.expiresNanos;
  }
}
