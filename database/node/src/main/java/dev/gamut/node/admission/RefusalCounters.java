package dev.gamut.node.admission;

import dev.gamut.model.Priority;

/// Requests that one loop refused for want of something, by the priority they had.
public final class RefusalCounters {
  /// The resource of which there was not enough.
  public enum Cause {
    /// The node is busy, and this class of priority gives way.
    BUSY,
    /// The node is busy, and the request's table asks for more than others do.
    TABLE_SHARE,
    /// Too much is under way.
    MEMORY,
    /// Too much is under way, most of it for the request's table.
    TABLE_MEMORY,
    /// The stores of the partition's replicas cannot keep up with its writes.
    STORE
  }

  private static final int CAUSES = Cause.values().length;

  private final long[] counts = new long[Priority.values().length * CAUSES];

  public void add(Priority priority, Cause cause, long more) {
    counts[priority.ordinal() * CAUSES + cause.ordinal()] += more;
  }

  public void add(RefusalCounters other) {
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

  RefusalCounters copy() {
    RefusalCounters copy = new RefusalCounters();
    copy.add(this);
    return copy;
  }
}
