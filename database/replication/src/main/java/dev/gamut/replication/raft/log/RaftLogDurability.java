package dev.gamut.replication.raft.log;

import dev.gamut.base.Invariant;

/// Tracks how much of the log is durable in the journal. Entries are numbered by index, and writes
/// by sequence. A write that replaces the log's tail cancels what earlier, unfinished writes would
/// have made durable there, regardless of the entries' terms.
public final class RaftLogDurability {
  /// The last log index that the newest journal write will make durable. With many groups, that is
  /// usually the only write in flight, so a separate field avoids a cache miss on the array.
  private long newestLast;

  /// For each earlier journal write that is still in flight, the last log index that it will make
  /// durable.
  private long[] lastIndexes = new long[4];

  private long emitted;
  private long persisted;
  private long durableIndex;

  public RaftLogDurability(long durableIndex) {
    this.durableIndex = durableIndex;
  }

  public long durableIndex() {
    return durableIndex;
  }

  /// The sequence of the write emitted last.
  public long emittedSequence() {
    return emitted;
  }

  public long persistedSequence() {
    return persisted;
  }

  /// Registers a new journal write that will make the log durable up to `lastIndex`, and returns
  /// the write's sequence number.
  public long next(long lastIndex) {
    if (emitted > persisted) {
      if (emitted - persisted == lastIndexes.length) {
        grow();
      }
      lastIndexes[slot(emitted)] = newestLast;
    }
    newestLast = lastIndex;
    emitted++;
    return emitted;
  }

  public void truncatedFrom(long index) {
    durableIndex = Math.min(durableIndex, index - 1);
    newestLast = Math.min(newestLast, index - 1);
    for (long sequence = persisted + 1; sequence < emitted; sequence++) {
      int slot = slot(sequence);
      lastIndexes[slot] = Math.min(lastIndexes[slot], index - 1);
    }
  }

  /// Marks the log as durable exactly up to `index`, after a snapshot that ends there has replaced
  /// it. Journal writes that are still in flight belong to the discarded log, so they no longer
  /// advance the durable index.
  public void reset(long index) {
    durableIndex = index;
    newestLast = index;
    for (long sequence = persisted + 1; sequence < emitted; sequence++) {
      lastIndexes[slot(sequence)] = index;
    }
  }

  public void persisted(long sequence) {
    Invariant.check(sequence <= emitted, "durable up to %d of %d writes", sequence, emitted);
    if (sequence > persisted) {
      long last = sequence == emitted ? newestLast : lastIndexes[slot(sequence)];
      durableIndex = Math.max(durableIndex, last);
      persisted = sequence;
    }
  }

  private int slot(long sequence) {
    return (int) sequence & (lastIndexes.length - 1);
  }

  private void grow() {
    long[] larger = new long[lastIndexes.length * 2];
    for (long sequence = persisted + 1; sequence < emitted; sequence++) {
      larger[(int) sequence & (larger.length - 1)] = lastIndexes[slot(sequence)];
    }
    lastIndexes = larger;
  }
}
