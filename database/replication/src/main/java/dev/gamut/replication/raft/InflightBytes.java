package dev.gamut.replication.raft;

/// Sums the sizes of batches of log entries until their last index is released, so that the caller
/// can limit the bytes that are in flight, uncommitted or waiting to be applied. Batches must be
/// added in index order.
final class InflightBytes {
  /// The last index and the size of the oldest batch. With many groups, it is usually the only
  /// batch, and fields avoid a cache miss on the queue.
  private long firstIndex;

  private long firstSize;

  /// The remaining batches, each as its last index followed by its size.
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
