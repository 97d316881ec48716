package dev.gamut.resilience;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Invariant;
import java.util.HashMap;
import java.util.Map;

/// A bulkhead between those who share some room: one may take most of it while it is alone, but
/// never all, and less the more others take. The bound of each is a multiple of what is free
/// (dynamic thresholds, Choudhury and Hahne 1998), so nothing has to be set for each of them and
/// nothing lies idle that is reserved for somebody who does not come.
///
/// Not for two threads.
public final class FairShareBulkhead<K> {
  /// One alone gets four fifths, each of two four ninths.
  private static final long TIMES_FREE = 4;

  /// Those who hold nothing are forgotten when there are so many.
  private static final Limit SHARES_MAX = new Limit("rpc.capacity-shares", 1_024, 1, 3);

  private final long capacity;

  /// Only looked up.
  private final Map<K, Share> shares = new HashMap<>();

  private long used;

  private static final class Share {
    long used;
  }

  public FairShareBulkhead(long capacity) {
    Invariant.require(capacity > 0, "a capacity of %d", capacity);
    this.capacity = capacity;
  }

  public long used() {
    return used;
  }

  public long usedBy(K who) {
    Share share = shares.get(who);
    return share == null ? 0 : share.used;
  }

  /// Takes some room if there is any for this one. Who holds nothing gets something as long as
  /// there is room at all.
  public boolean tryTake(K who, long size) {
    long free = capacity - used;
    long held = usedBy(who);
    if (size > free || (held > 0 && held + size > TIMES_FREE * free)) {
      return false;
    }
    take(who, size);
    return true;
  }

  /// Takes some room, whether there is any or not.
  public void take(K who, long size) {
    used += size;
    Share share = shares.get(who);
    if (share == null) {
      if (SHARES_MAX.isReachedBy(shares.size())) {
        shares.values().removeIf(each -> each.used == 0);
      }
      share = new Share();
      shares.put(who, share);
    }
    share.used += size;
  }

  public void release(K who, long size) {
    Share share = shares.get(who);
    Invariant.check(share != null && share.used >= size, "%s gives back what it never had", who);
    if (share != null) {
      used -= size;
      share.used -= size;
    }
  }
}
