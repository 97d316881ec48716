package dev.gamut.replication.raft;

/// Bytes that count against a bound until an index is passed: in flight, uncommitted, or given out
/// to be applied. Indexes come in rising order.
final class InflightBytes {
  /// The oldest pair. With many groups it is mostly the only one, and what lies beside this object
  /// has to be fetched from cold memory.
  private long firstIndex;

  private long firstSize;

  /// The later pairs, an index and its bytes behind it.
  private final LongQueue later = new LongQueue();

  private int count;
  private long bytes;

  long bytes() {
    return bytes;
  }

  int count() {
    return count;
  }

  void add(long index, long size) {
    if (count == 0) {
      firstIndex = index;
      firstSize = size;
    } else {
      later.add(index);
      later.add(size);
    }
    count++;
    bytes += size;
  }

  void releaseUpTo(long index) {
    while (count > 0 && firstIndex <= index) {
      bytes -= firstSize;
      count--;
      if (count > 0) {
        firstIndex = later.remove();
        firstSize = later.remove();
      }
    }
  }

  void clear() {
    later.clear();
    count = 0;
    bytes = 0;
  }
}
