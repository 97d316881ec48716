package dev.gamut.node.strategy.lock;

import dev.gamut.model.BackupSchedule;
import dev.gamut.model.Limits;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockPage;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.model.lock.LockView;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Builds the descriptions of lock holders and waiters that responses contain.
final class LockViews {
  /// The response for a lock claim whose expiration has been proposed but not yet applied. The
  /// client retries, and then gets a definite result.
  static final Result ENDING =
      Result.Refused.forNow(Result.Reason.RECOVERING, "the lease is about to expire");

  /// The maximum number of holders, and of waiters, that are listed for a lock.
  private static final int MEMBERS_MAX = 16;

  /// The claim ID that is reported instead of the real ones for the backup schedule's lock, which
  /// the nodes themselves hold. Any client that knew a real ID could release or renew that claim.
  private static final ClaimId HIDDEN = new ClaimId(0, 0);

  private final LockTable locks;
  private final LeaseCountdown leases;

  LockViews(LockTable locks, LeaseCountdown leases) {
    this.locks = locks;
    this.leases = leases;
  }

  /// Adds details to the response to a lock request: the lock's holders and waiters if the claim
  /// did not get the lock, or the remaining lease if it did. A claim that has ended since the log
  /// granted it is reported as gone.
  Result explain(Result result, Claim requested, long nowNanos) {
    LockClaimQueue lock = locks.locks().get(requested.lock());
    if (!(result instanceof Result.LockResult(LockAnswer answer))) {
      return result;
    }
    return switch (answer.state()) {
      case HELD -> held(answer, locks.find(requested.id()), nowNanos);
      case BUSY, WAITING ->
          lock == null
              ? result
              : new Result.LockResult(
                  new LockAnswer(answer.state(), 0, view(requested.lock(), lock, nowNanos)));
      case GONE, RELEASED -> result;
    };
  }

  private Result held(LockAnswer answer, @Nullable LockClaimState claim, long nowNanos) {
    if (claim == null || claim.token != answer.token()) {
      return new Result.LockResult(LockAnswer.of(LockAnswer.State.GONE));
    }
    if (leases.isEnding(claim, nowNanos)) {
      return ENDING;
    }
    LockView ownView =
        new LockView(
            claim.claim.lock(),
            claim.claim.permits(),
            members(List.of(claim), false, nowNanos),
            List.of(),
            0);
    return new Result.LockResult(new LockAnswer(answer.state(), answer.token(), ownView));
  }

  LockPage page(LockRequest.List requested, long nowNanos) {
    int countMax = Math.clamp(requested.countMax(), 1, Limits.LOCK_PAGE_COUNT_MAX);
    List<LockView> found = new ArrayList<>();
    for (Map.Entry<String, LockClaimQueue> lock :
        locks.locks().tailMap(requested.from()).entrySet()) {
      if (found.size() == countMax) {
        return new LockPage(found, false);
      }
      found.add(view(lock.getKey(), lock.getValue(), nowNanos));
    }
    return new LockPage(found, true);
  }

  private LockView view(String name, LockClaimQueue lock, long nowNanos) {
    boolean hidesIds = name.equals(BackupSchedule.LOCK);
    return new LockView(
        name,
        lock.permits,
        members(lock.holders(), hidesIds, nowNanos),
        members(lock.waiters(), hidesIds, nowNanos),
        lock.waiting());
  }

  private List<LockView.Member> members(
      Iterable<LockClaimState> claims, boolean hidesIds, long nowNanos) {
    List<LockView.Member> members = new ArrayList<>();
    for (LockClaimState claim : claims) {
      if (members.size() == MEMBERS_MAX) {
        break;
      }
      members.add(
          new LockView.Member(
              hidesIds ? HIDDEN : claim.claim.id(),
              claim.claim.owner(),
              claim.token,
              claim.sinceMillis,
              claim.claim.leaseMillis(),
              leases.leftMillis(claim, nowNanos)));
    }
    return members;
  }
}
