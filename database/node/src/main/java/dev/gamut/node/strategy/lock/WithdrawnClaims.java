package dev.gamut.node.strategy.lock;

import dev.gamut.model.Limits;
import dev.gamut.model.lock.ClaimId;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The claims that were released before their request arrived. Granting such a request would block
/// the lock for a lease, because its client has left.
///
/// They are kept only in the leader's memory. Forgetting one does not affect mutual exclusion.
final class WithdrawnClaims {
  /// The longest timeout of a gateway request.
  private static final long RETENTION_NANOS = 300_000_000_000L;

  /// The oldest is first.
  private final SequencedMap<ClaimId, Long> withdrawnNanos = new LinkedHashMap<>();

  void add(ClaimId claim, long nowNanos) {
    withdrawnNanos.putLast(claim, nowNanos);
    if (withdrawnNanos.size() > Limits.LOCK_CLAIM_COUNT_MAX) {
      withdrawnNanos.pollFirstEntry();
    }
  }

  boolean contains(ClaimId claim, long nowNanos) {
    Long since = withdrawnNanos.get(claim);
    return since != null && nowNanos - since < RETENTION_NANOS;
  }
}
