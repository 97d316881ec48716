package dev.gamut.node.admission;

import dev.gamut.model.Priority;

/// Counts the requests that one loop has rejected for lack of a resource, by priority and cause.
public final class RejectionCounters {
  /// The resource that was exhausted.
  public enum Cause {
    /// The node is overloaded, and throttles this priority class.
    BUSY,
    /// The node is overloaded, and the request's table exceeds its fair share.
    TABLE_SHARE,
    /// The requests in flight have exhausted the memory budget.
    MEMORY,
    /// The requests in flight use too much memory, most of it for the request's table.
    TABLE_MEMORY,
    /// The stores of the partition's replicas cannot keep up with its writes.
    STORE
  }

  private static final int CAUSES = Cause.values().length;

  private final long[] counts = new long[Priority.values().length * CAUSES];

  public void add(Priority priority, Cause cause, long more) {
    counts[priority.ordinal() * CAUSES + cause.ordinal()] += more;
  }

  public void add(RejectionCounters other) {
    for (int i = 0; i < counts.length; i++) {
      counts[i] += other.counts[i];
    }
  }

  public long count(Priority priority, Cause cause) {
    return counts[priority.ordinal() * CAUSES + cause.ordinal()];
  }

  long all() {
    long all = 0;
    for (long count : counts) {
      all += count;
    }
    return all;
  }

  RejectionCounters copy() {
    RejectionCounters copy = new RejectionCounters();
    copy.add(this);
    return copy;
  }
}
