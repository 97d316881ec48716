package dev.gamut.simulation.workload.lock;

import dev.gamut.base.Invariant;
import dev.gamut.checker.anomaly.ConsistencyVerdict;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.lock.LockChecker;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Records the lock operations of all clients, and checks that history with [LockChecker]. A client
/// counts as the holder until it releases the lock or its lease ends by its own clock, even if it
/// is paused and cannot notice that.
public final class LockUsers {
  private final History.Builder history = History.builder();
  private int processes;

  /// The highest token of each lock that a write has carried. Only looked up.
  private final Map<String, Long> sentTokens = new HashMap<>();

  /// One that got a lock.
  interface Holder {
    /// Whether it would still use the lock if it ran now.
    boolean isHolding();
  }

  private record Grant(int process, String lock, Holder holder) {}

  private final List<Grant> grants = new ArrayList<>();

  int newProcess() {
    return ++processes;
  }

  /// Somebody has a lock, newly or still. Whose lease has ended has lost it before.
  void holds(int process, String lock, long token, Holder holder, long nowNanos) {
    endLeases(lock, nowNanos);
    if (grants.stream().noneMatch(grant -> grant.holder.equals(holder))) {
      history.invoke(process, nowNanos, lock, "acquire", null).ok(token, nowNanos);
      grants.add(new Grant(process, lock, holder));
    }
  }

  /// The token of a lock is about to be used: a call of its own, whatever its user does meanwhile.
  History.Pending writes(String lock, long token, long nowNanos) {
    sentTokens.merge(lock, token, Math::max);
    return history.invoke(newProcess(), nowNanos, lock, "write", token);
  }

  /// Checks that a write that was rejected as fenced has a successor.
  void fenced(String lock, long token) {
    Invariant.check(
        token < sentTokens.getOrDefault(lock, 0L),
        "only a later holder fences a write: token %d of lock '%s' was rejected",
        token,
        lock);
  }

  /// A holder whose lease has ended may get another one, until somebody else has the lock.
  private void endLeases(String lock, long nowNanos) {
    for (Grant grant : List.copyOf(grants)) {
      if (grant.lock.equals(lock) && !grant.holder.isHolding()) {
        end(grant, nowNanos);
      }
    }
  }

  /// A lock is about to be released. Others whose leases have ended may still hear that they hold
  /// it.
  void released(int process, String lock, long nowNanos) {
    for (Grant grant : List.copyOf(grants)) {
      if (grant.process == process && grant.lock.equals(lock)) {
        end(grant, nowNanos);
      }
    }
  }

  private void end(Grant grant, long nowNanos) {
    grants.remove(grant);
    String how = grant.holder.isHolding() ? "release" : "lost";
    history.invoke(grant.process, nowNanos, grant.lock, how, null).ok(null, nowNanos);
  }

  void judge() {
    try {
      ConsistencyVerdict judgement = LockChecker.check(history.build());
      Invariant.check(
          judgement.anomalies().isEmpty(), "the locks broke a promise: %s", judgement.sentence());
    } catch (HistoryFormatException e) {
      throw new IllegalStateException(e);
    }
  }
}
