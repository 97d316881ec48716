package dev.gamut.node.strategy.lock;

import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Text;
import dev.gamut.model.Limits;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.wire.Result;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Holds the state of all distributed locks, and applies the log entries that acquire, release and
/// expire them. A claim is a request that holds or waits for a lock. The state depends only on the
/// log.
///
/// The entry that frees a permit also grants it to the longest waiter. An entry grants at most one
/// permit, so its index yields a unique fencing token.
final class LockTable {
  private final Map<ClaimId, LockClaimState> claims = new LinkedHashMap<>();
  private final NavigableMap<String, LockClaimQueue> locks = new TreeMap<>();
  private final Changes changes;
  private final long tokensFrom;

  /// Receives every changed or removed claim.
  interface Changes {
    void changed(LockClaimState claim);

    void removed(LockClaimState claim);
  }

  /// Creates a table without any locks.
  ///
  /// @param tokensFrom added to the index of the entry that grants a lock to form its fencing
  ///   token: see [dev.gamut.model.lock.LocksTable#tokensFrom]
  LockTable(Changes changes, long tokensFrom) {
    this.changes = changes;
    this.tokensFrom = tokensFrom;
  }

  Collection<LockClaimState> claims() {
    return claims.values();
  }

  @Nullable LockClaimState find(ClaimId id) {
    return claims.get(id);
  }

  NavigableMap<String, LockClaimQueue> locks() {
    return locks;
  }

  void clear() {
    claims.clear();
    locks.clear();
  }

  /// Adds a claim as a holder or waiter of its lock, according to its existing state, without
  /// granting anything. The claims to one lock must be added in creation order.
  void restore(LockClaimState claim) {
    claims.put(claim.claim.id(), claim);
    locks
        .computeIfAbsent(claim.claim.lock(), _ -> new LockClaimQueue(claim.claim.permits()))
        .add(claim);
  }

  /// Applies a log entry that acquires or releases a lock, or records a lease's remaining time.
  ///
  /// @param index the index of the entry that contains the change
  /// @param nowMillis the entry's timestamp
  Result apply(LockRequest.Change change, long index, long nowMillis) {
    return switch (change) {
      case LockRequest.Acquire(Claim claim, boolean waits) ->
          acquire(new LockClaimState(claim, index, nowMillis), waits);
      case LockRequest.Release(ClaimId id) -> end(id, index, nowMillis);
      case LockRequest.NoteLease(ClaimId id, long leftMillis) ->
          leftMillis == 0 ? end(id, index, nowMillis) : setRemainingLease(id, leftMillis);
    };
  }

  private Result acquire(LockClaimState claim, boolean waits) {
    LockClaimState known = claims.get(claim.claim.id());
    if (known != null) {
      DefensiveBranch.DUPLICATE_CLAIM_RECOGNIZED.taken();
      return claim.claim.repeats(known.claim)
          ? new Result.LockResult(known.answer())
          : parameterMismatch(known.claim);
    }
    LockClaimQueue lock = locks.get(claim.claim.lock());
    if (lock != null && lock.permits != claim.claim.permits()) {
      return Result.Refused.of(
          Result.Reason.BAD_REQUEST,
          Text.format(
              "the permit count is %d for as long as '%s' is in use, but the request"
                  + " specifies %d",
              lock.permits, claim.claim.lock(), claim.claim.permits()));
    }
    boolean isFree = lock == null || lock.isFree();
    if (!isFree && !waits) {
      return new Result.LockResult(LockAnswer.of(LockAnswer.State.BUSY));
    }
    if (claims.size() >= Limits.LOCK_CLAIM_COUNT_MAX) {
      return Result.Refused.of(
          Result.Reason.BAD_REQUEST,
          Text.format(
              "the limit of %d holders and waiters across all locks has been reached",
              claims.size()));
    }
    if (isFree) {
      claim.token = tokensFrom + claim.createdIndex;
    }
    restore(claim);
    changes.changed(claim);
    return new Result.LockResult(claim.answer());
  }

  private static Result parameterMismatch(Claim known) {
    return Result.Refused.of(
        Result.Reason.BAD_REQUEST,
        Text.format(
            "claim %s was created with different parameters: lock '%s', owner '%s', %d"
                + " permits, a lease of %d ms. Retry the original request unchanged, or use a new"
                + " claim id",
            known.id(), known.lock(), known.owner(), known.permits(), known.leaseMillis()));
  }

  private Result end(ClaimId id, long index, long nowMillis) {
    LockClaimState claim = claims.remove(id);
    if (claim == null) {
      return new Result.LockResult(LockAnswer.of(LockAnswer.State.GONE));
    }
    changes.removed(claim);
    String name = claim.claim.lock();
    LockClaimQueue lock = locks.get(name);
    if (lock == null) {
      throw new IllegalStateException("claim " + id + " is to no lock");
    }
    lock.remove(claim);
    LockClaimState next = lock.next();
    if (next != null) {
      next.grant(tokensFrom + index, nowMillis);
      lock.add(next);
      changes.changed(next);
    } else if (lock.isEmpty()) {
      locks.remove(name);
    }
    return new Result.LockResult(LockAnswer.of(LockAnswer.State.RELEASED));
  }

  private Result setRemainingLease(ClaimId id, long leftMillis) {
    LockClaimState claim = claims.get(id);
    if (claim == null) {
      return new Result.LockResult(LockAnswer.of(LockAnswer.State.GONE));
    }
    claim.leftMillis = leftMillis;
    changes.changed(claim);
    return new Result.LockResult(claim.answer());
  }
}
