package dev.gamut.node.strategy.transaction;

import dev.gamut.base.Defect;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowRequestDetails.Wait;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Queues the reads that wait for transaction locks on a leader, usually for a few milliseconds.
/// They wait until the transaction's writes are in the store. Writes wait in [LockQueue].
public final class TransactionLockWaiters {
  private final @Nullable TransactionLocks locks;
  private List<Waiting> waiting = new ArrayList<>();

  /// A read that waits for transactions to release their locks, and then runs `then`.
  ///
  /// @param blockers the lock holders when the read arrived; later ones do not block it
  /// @param untilNanos when to reject the read, so that the client learns of it before its deadline
  private record Waiting(
      NodeCall call, Set<TransactionId> blockers, long untilNanos, Runnable then) {}

  /// Creates an empty queue for the reads that wait for one partition's key locks.
  ///
  /// @param locks null if the partition does not support transactions
  public TransactionLockWaiters(@Nullable TransactionLocks locks) {
    this.locks = locks;
  }

  /// Returns whether a read must wait for a lock. If so, `then` runs when the lock is released.
  public boolean waits(NodeCall call, Operation.Read read, long nowNanos, Runnable then) {
    if (locks == null || locks.isEmpty() || Defect.READ_LOCKED_KEYS.isPlanted()) {
      return false;
    }
    Set<TransactionId> blockers = locks.blockersOf(read);
    if (blockers.isEmpty()) {
      return false;
    }
    long untilNanos = nowNanos + (call.deadlineNanos() - nowNanos) / 2;
    call.waitsFor(Wait.LOCK, nowNanos);
    waiting.add(new Waiting(call, blockers, untilNanos, then));
    return true;
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  /// Returns whether a read accesses a key that a prepared transaction has locked. The stored value
  /// may then be outdated, because the transaction may already have committed.
  public boolean isLocked(Operation.Read read) {
    return locks != null && !locks.blockersOf(read).isEmpty();
  }

  /// Resumes the unblocked reads, after locks were released and their writes reached the store.
  public void released() {
    if (waiting.isEmpty() || locks == null) {
      return;
    }
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    for (Waiting each : all) {
      if (locks.isAnyHolding(each.blockers())) {
        waiting.add(each);
      } else {
        each.then().run();
      }
    }
  }

  /// Rejects each read that has waited for a lock for half of the time that it had left, so that
  /// its client learns of that before the deadline.
  public void expire(long nowNanos) {
    if (waiting.isEmpty()) {
      return;
    }
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    for (Waiting each : all) {
      if (each.untilNanos() <= nowNanos) {
        each.call().answer(TransactionLocks.LOCKED, null);
      } else {
        waiting.add(each);
      }
    }
  }

  /// Rejects all waiting reads.
  public void endAll(Result.Refused error) {
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    all.forEach(each -> each.call().answer(error, null));
  }
}
