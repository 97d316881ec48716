package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Invariant;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;

/// A call to the lock service. A *claim* is one caller's request for a lock, which either holds the
/// lock or waits for it. Each call is idempotent for a given claim ID.
public sealed interface LockCall extends Call {
  /// Requests a lock. The reply arrives when the claim holds the lock, or when its wait expires and
  /// it is withdrawn. It also arrives if the claim was released, or expired because its client was
  /// unreachable for longer than its lease. If the nodes do not respond, the claim may still exist;
  /// the caller can retry the call or release the claim.
  ///
  /// @param waitNanos how long the claim may wait in the queue; 0 not to join the queue
  /// @param timeoutNanos how long the nodes may take to respond; raised to at least `waitNanos`
  record Acquire(Claim claim, long waitNanos, long timeoutNanos) implements LockCall {
    public Acquire {
      requireGiven(claim, "claim");
      Invariant.require(waitNanos >= 0, "the wait must not be negative: %d ns", waitNanos);
      timeoutNanos = Math.max(waitNanos, timeoutNanos);
      Call.requireTime(timeoutNanos);
    }
  }

  /// Renews a claim. Its lease restarts at the time of this call.
  record Renew(ClaimId claim, long timeoutNanos) implements LockCall {
    public Renew {
      requireGiven(claim, "claim");
      Call.requireTime(timeoutNanos);
    }
  }

  /// Releases a claim, whether it holds its lock or is waiting.
  record Release(ClaimId claim, long timeoutNanos) implements LockCall {
    public Release {
      requireGiven(claim, "claim");
      Call.requireTime(timeoutNanos);
    }
  }

  /// Lists the holders and waiters of locks.
  ///
  /// @param from the first lock name to list
  record ListLocks(String from, int countMax, long timeoutNanos) implements LockCall {
    public ListLocks {
      requireGiven(from, "from");
      Call.requireTime(timeoutNanos);
    }
  }
}
