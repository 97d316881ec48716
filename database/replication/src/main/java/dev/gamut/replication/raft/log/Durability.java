package dev.gamut.replication.raft.log;

import dev.gamut.base.Invariant;

/// How much of the log is in the journal for certain. Entries are numbered by index, writes by
/// sequence; a write that replaces a tail takes back what earlier, unfinished writes would have
/// made durable, whatever terms the entries have.
public final class Durability {
  /// Of the newest write: up to where it will make the present log durable. With many groups it is
  /// mostly the only one under way, and what lies beside this object has to be fetched from cold
  /// memory.
  private long newestLast;

  /// The same of every earlier write that is not yet durable.
  private long[] lastIndexes = new long[4];

  private long emitted;
  private long persisted;
  private long durableIndex;

  public Durability(long durableIndex) {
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

  /// Numbers a write after which the log, once durable, reaches up to `lastIndex`.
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

  /// The log starts over behind a snapshot that is durable.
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
