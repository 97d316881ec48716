package dev.gamut.simulation.invariant;

import dev.gamut.base.Invariant;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.Result;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/// Checks, in the simulator's true time, that a claim to a lock expires only after every lease that
/// was confirmed for it. A lease starts when its renewal arrives at the leader.
final class LeasePreconditions {
  /// A monotonic clock runs up to a tenth too fast or too slowly.
  private static final double DRIFT_MAX = 0.1;

  /// The log records leases in whole milliseconds.
  private static final long MILLI = 1_000_000;

  private final SimulatedWorld world;
  private final Map<ClaimId, Lease> leases = new HashMap<>();

  /// Claims that were released, or acquired again after they ended. Requests of the first use of
  /// such an ID cannot be distinguished from those of the second.
  private final Set<ClaimId> ignored = new HashSet<>();

  private static final class Lease {
    private final Claim claim;
    private long validUntilNanos;
    private long expiredNanos = Long.MAX_VALUE;

    private Lease(Claim claim) {
      this.claim = claim;
    }
  }

  LeasePreconditions(SimulatedWorld world) {
    this.world = world;
  }

  void committed(CommittedCommand step, LockRequest request) {
    if (!(step.result() instanceof Result.LockResult(LockAnswer answer))) {
      return;
    }
    if (request instanceof LockRequest.Acquire(Claim claim, _)
        && answer.state() != LockAnswer.State.BUSY) {
      acquired(claim);
    } else if (request instanceof LockRequest.Release(ClaimId id) && leases.remove(id) != null) {
      ignored.add(id);
    } else if (request instanceof LockRequest.NoteLease(ClaimId id, _)
        && answer.state() == LockAnswer.State.RELEASED) {
      expired(id);
    }
  }

  private void expired(ClaimId id) {
    Lease lease = leases.get(id);
    if (lease != null) {
      lease.expiredNanos = world.nowNanos();
      check(lease);
    }
  }

  private void acquired(Claim claim) {
    Lease known = leases.get(claim.id());
    if (known == null && !ignored.contains(claim.id())) {
      leases.put(claim.id(), new Lease(claim));

    } else if (known != null && known.expiredNanos != Long.MAX_VALUE) {
      leases.remove(claim.id());
      ignored.add(claim.id());
    }
  }

  /// A deposed leader may confirm a renewal after the claim has expired, so this checks too.
  void renewed(ClaimId id, long ageNanos) {
    Lease lease = leases.get(id);
    if (lease != null) {
      long startNanos = world.nowNanos() - (long) (ageNanos / (1 - DRIFT_MAX));
      long lengthNanos = (long) ((lease.claim.leaseMillis() - 1) * MILLI / (1 + DRIFT_MAX));
      lease.validUntilNanos = Math.max(lease.validUntilNanos, startNanos + lengthNanos);
      check(lease);
    }
  }

  private static void check(Lease lease) {
    Invariant.check(
        lease.validUntilNanos <= lease.expiredNanos,
        "lease precondition: %s expires %d ms before the end of a confirmed lease",
        lease.claim,
        (lease.validUntilNanos - lease.expiredNanos) / MILLI);
  }
}
