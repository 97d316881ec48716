package dev.gamut.node.strategy.transaction;

import dev.gamut.base.Defect;
import dev.gamut.node.statemachine.TransactionLocks;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.SlowDetails.Wait;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The reads of a leader that wait for the locks of transactions, mostly for a few milliseconds.
/// They wait until what was written under a lock is in the store. Writes wait in [LockQueue].
public final class LockWaits {
  private final @Nullable TransactionLocks locks;
  private List<Waiting> waiting = new ArrayList<>();

  /// @param inTheWay what locked it when it came; what comes later need not be waited for
  /// @param untilNanos when it is refused, so that its caller hears in time that nothing was done
  private record Waiting(
      NodeCall call, Set<TransactionId> inTheWay, long untilNanos, Runnable then) {}

  /// @param locks null where there are none
  public LockWaits(@Nullable TransactionLocks locks) {
    this.locks = locks;
  }

  /// Whether a call has to wait; then it goes on by itself later.
  public boolean waits(NodeCall call, Operation.Read read, long nowNanos, Runnable then) {
    if (locks == null || locks.isEmpty() || Defect.READ_LOCKED_KEYS.isPlanted()) {
      return false;
    }
    Set<TransactionId> inTheWay = locks.inTheWayOf(read);
    if (inTheWay.isEmpty()) {
      return false;
    }
    long untilNanos = nowNanos + (call.deadlineNanos() - nowNanos) / 2;
    call.waitsFor(Wait.LOCK, nowNanos);
    waiting.add(new Waiting(call, inTheWay, untilNanos, then));
    return true;
  }

  public boolean isEmpty() {
    return waiting.isEmpty();
  }

  /// Whether a read would be shown what a transaction may have replaced.
  public boolean isLocked(Operation.Read read) {
    return locks != null && !locks.inTheWayOf(read).isEmpty();
  }

  /// Locks are gone, and what was written under them is in the store.
  public void released() {
    if (waiting.isEmpty() || locks == null) {
      return;
    }
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    for (Waiting each : all) {
      if (locks.isAnyHolding(each.inTheWay())) {
        waiting.add(each);
      } else {
        each.then().run();
      }
    }
  }

  /// Refuses those who have waited for half of their time.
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

  /// Answers all: what they wait for is not known here any more.
  public void endAll(Result.Refused why) {
    List<Waiting> all = waiting;
    waiting = new ArrayList<>();
    all.forEach(each -> each.call().answer(why, null));
  }
}
