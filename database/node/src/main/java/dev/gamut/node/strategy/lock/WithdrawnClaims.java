package dev.gamut.node.strategy.lock;

import dev.gamut.model.Limits;
import dev.gamut.model.lock.ClaimId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Remembers recently released claims. Granting a delayed request for one of them would block the
/// lock for a full lease, because its client has left.
///
/// They are kept only in memory. Forgetting one does not affect mutual exclusion.
final class WithdrawnClaims {
  /// The longest timeout of a gateway request.
  private static final long RETENTION_NANOS = 300_000_000_000L;

  /// The oldest is first.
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
