package dev.gamut.node.strategy.lock;

import dev.gamut.model.Limits;
import dev.gamut.model.lock.ClaimId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Remembers recently released lock claims, so that a delayed acquire request for one of them is
/// not granted. Its client has left, so the lock would be blocked for a full lease.
///
/// They are kept only in memory. Forgetting one does not affect mutual exclusion.
final class WithdrawnClaims {
  /// How long a released claim is remembered: the longest timeout of a gateway request.
  private static final long RETENTION_NANOS = 300_000_000_000L;

  /// When each claim was released, oldest first.
  private final SequencedMap<ClaimId, Long> withdrawnNanos = new LinkedHashMap<>();

  void add(ClaimId claim, long nowNanos) {
    withdrawnNanos.putLast(claim, nowNanos);
    while (withdrawnNanos.size() > Limits.LOCK_CLAIM_COUNT_MAX
        || nowNanos - withdrawnNanos.firstEntry().getValue() >= RETENTION_NANOS) {
      withdrawnNanos.pollFirstEntry();
    }
  }

  boolean wasAddedAfter(ClaimId claim, long nanos) {
    Long since = withdrawnNanos.get(claim);
    return since != null && since - nanos > 0;
  }

  boolean contains(ClaimId claim, long nowNanos) {
    Long since = withdrawnNanos.get(claim);
    return since != null && nowNanos - since < RETENTION_NANOS;
  }
}
