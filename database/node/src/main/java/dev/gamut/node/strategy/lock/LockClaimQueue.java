package dev.gamut.node.strategy.lock;

import dev.gamut.model.lock.ClaimId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The holders of one lock, and its waiters in arrival order.
final class LockClaimQueue {
  final int permits;
  private final List<LockClaimState> holders = new ArrayList<>(1);
  private final Map<ClaimId, LockClaimState> waiters = new LinkedHashMap<>();

  LockClaimQueue(int permits) {
    this.permits = permits;
  }

  List<LockClaimState> holders() {
    return holders;
  }

  Iterable<LockClaimState> waiters() {
    return waiters.values();
  }

  int waiting() {
    return waiters.size();
  }

  boolean isFree() {
    return holders.size() < permits && waiters.isEmpty();
  }

  boolean isEmpty() {
    return holders.isEmpty() && waiters.isEmpty();
  }

  void add(LockClaimState claim) {
    if (claim.isHolding()) {
      holders.add(claim);
    } else {
      waiters.put(claim.claim.id(), claim);
    }
  }

  void remove(LockClaimState claim) {
    if (waiters.remove(claim.claim.id()) == null) {
      holders.remove(claim);
    }
  }

  /// Removes and returns the first waiter if a permit is free, and otherwise returns null.
  @Nullable LockClaimState next() {
    if (holders.size() >= permits || waiters.isEmpty()) {
      return null;
    }
    LockClaimState first = waiters.values().iterator().next();
    waiters.remove(first.claim.id());
    return first;
  }
}
