package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Limits;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockPage;
import dev.gamut.model.lock.LockView;
import java.util.ArrayList;
import java.util.List;

/// Cluster-wide locks, semaphores and leader elections, which share one namespace. Implemented by
/// [Gamut]. Thread-safe.
public sealed interface Locks permits Gamut {
  /// Returns a handle for the named exclusive lock, without acquiring it.
  default DistributedLock lock(String name) {
    return DistributedLock.of((Gamut) this, requireGiven(name, "name"), 1);
  }

  /// Returns a handle for the named semaphore, without acquiring it.
  ///
  /// @param permits the maximum number of concurrent holders; all clients must specify the same
  ///   number
  default DistributedLock semaphore(String name, int permits) {
    return DistributedLock.of((Gamut) this, requireGiven(name, "name"), permits);
  }

  /// Returns a handle for the named leader election.
  default Election election(String name) {
    return new Election(lock(name));
  }

  /// Returns all held locks with their holders and waiters, sorted by name.
  default List<LockView> locks() {
    Gamut gamut = (Gamut) this;
    List<LockView> all = new ArrayList<>();
    String from = "";
    while (true) {
      LockCall next =
          new LockCall.ListLocks(from, Limits.LOCK_PAGE_COUNT_MAX, gamut.deadline().toNanos());
      LockPage page = ClientReplyConverter.as(Reply.Locks.class, gamut.call(next)).page();
      all.addAll(page.locks());
      if (page.isWhole()) {
        return all;
      }
      from = all.getLast().name() + '\0';
    }
  }

  /// Forcibly releases a claim, whichever client owns it. The owner is notified within a third of
  /// its lease. Until then, only the fencing token distinguishes its operations from those of the
  /// next holder.
  ///
  /// @return whether the claim existed
  default boolean release(ClaimId claim) {
    Gamut gamut = (Gamut) this;
    Reply reply =
        gamut.call(new LockCall.Release(requireGiven(claim, "claim"), gamut.deadline().toNanos()));
    if (reply instanceof Reply.LockIs(LockAnswer answer, var unused)) {
      return answer.state() == LockAnswer.State.RELEASED;
    }
    throw ClientReplyConverter.failure(reply);
  }
}
