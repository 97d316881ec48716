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

/// When the leases of all claims end, by the monotonic clock of the one node that leads.
///
/// A new leader knows only what the log says is left, and counts down from there. That must never
/// be less than what the claim was promised, and must shrink while its owner is silent, or a dead
/// one would keep its lock as long as leaders change. So whenever half of what is noted has passed,
/// the rest is noted; and before such a claim is kept alive, the log must have its full lease
/// again.
final class LeaseCountdown {
  private static final long MILLI = 1_000_000;

  /// Nothing shorter is noted but the end: a few changes of the leader more do not matter.
  private static final Limit PARTS_MAX = new Limit("lock.lease-parts", 8, 4, 64);

  private final Map<ClaimId, Lease> leases = new HashMap<>();

  /// @param endsNanos by the monotonic clock
  /// @param notedMillis the least that the log says, or will once its entries are applied
  /// @param isEnding whether the end has been proposed
  private record Lease(long endsNanos, long notedMillis, boolean isEnding) {}

  void clear() {
    leases.clear();
  }

  void remove(ClaimState claim) {
    leases.remove(claim.claim.id());
  }

  /// An entry about the claim was applied, perhaps one of an earlier leader.
  void applied(ClaimState claim, long nowNanos) {
    Lease old = leases.get(claim.claim.id());
    long ends = nowNanos + claim.leftMillis * MILLI;
    if (old == null) {
      leases.put(claim.claim.id(), new Lease(ends, claim.leftMillis, false));
    } else if (!old.isEnding) {
      // An earlier leader's note may say less than this one knows of.
      long noted = Math.min(old.notedMillis, claim.leftMillis);
      leases.put(claim.claim.id(), new Lease(Math.max(ends, old.endsNanos), noted, false));
    }
  }

  private Lease of(ClaimState claim, long nowNanos) {
    return leases.computeIfAbsent(
        claim.claim.id(),
        _ -> {
          long left = Defect.FORGET_LEASES.isPlanted() ? 0 : claim.leftMillis;
          return new Lease(nowNanos + left * MILLI, claim.leftMillis, false);
        });
  }

  /// Whether the claim may end at any moment: nobody may be told any more that it is alive.
  boolean isEnding(ClaimState claim, long nowNanos) {
    return of(claim, nowNanos).isEnding;
  }

  /// Whether the log says that less is left than a full lease.
  boolean isShortened(ClaimState claim, long nowNanos) {
    return of(claim, nowNanos).notedMillis < claim.claim.leaseMillis();
  }

  /// Its owner is alive, and the log says that all of its lease is left.
  void renewed(ClaimState claim, long nowNanos) {
    long lease = claim.claim.leaseMillis();
    leases.put(claim.claim.id(), new Lease(nowNanos + lease * MILLI, lease, false));
  }

  /// What the claim certainly has, if its owner is silent: whoever leads next may know of less than
  /// this leader counts.
  long leftMillis(ClaimState claim, long nowNanos) {
    Lease lease = of(claim, nowNanos);
    return Math.clamp((lease.endsNanos - nowNanos) / MILLI, 0, lease.notedMillis);
  }

  /// What the log says is left, or will say once the notes under way are applied.
  long notedMillis(ClaimState claim, long nowNanos) {
    return of(claim, nowNanos).notedMillis;
  }

  /// What has to be noted by now. A note that is not taken to the log must be [#forget] again.
  List<LockRequest.NoteLease> due(Collection<ClaimState> claims, long nowNanos) {
    List<LockRequest.NoteLease> notes = new ArrayList<>();
    for (ClaimState claim : claims) {
      Lease lease = of(claim, nowNanos);
      if (!lease.isEnding && nowNanos >= nextNanos(claim, lease)) {
        long left = Math.max(0, (lease.endsNanos - nowNanos + MILLI - 1) / MILLI);
        leases.put(claim.claim.id(), new Lease(lease.endsNanos, left, left == 0));
        notes.add(new LockRequest.NoteLease(claim.claim.id(), left));
      }
    }
    return notes;
  }

  /// A note may not be in the log: it is made again.
  void forget(ClaimState claim) {
    Lease lease = leases.get(claim.claim.id());
    if (lease != null) {
      leases.put(
          claim.claim.id(), new Lease(lease.endsNanos, claim.claim.leaseMillis() - 1, false));
    }
  }

  /// When something has to be noted next; [Long#MAX_VALUE] for never.
  long nextNanos(Collection<ClaimState> claims, long nowNanos) {
    long next = Long.MAX_VALUE;
    for (ClaimState claim : claims) {
      Lease lease = of(claim, nowNanos);
      if (!lease.isEnding) {
        next = Math.min(next, nextNanos(claim, lease));
      }
    }
    return next;
  }

  private static long nextNanos(ClaimState claim, Lease lease) {
    long half = lease.endsNanos - lease.notedMillis * MILLI / 2;
    return lease.notedMillis > claim.claim.leaseMillis() / PARTS_MAX.getInt()
        ? half
        : lease.endsNanos;
  }
}
