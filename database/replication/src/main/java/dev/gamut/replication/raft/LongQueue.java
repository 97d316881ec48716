package dev.gamut.replication.raft;

/// A first-in, first-out queue of `long` values that avoids boxing.
final class LongQueue {
  private long[] ring = new long[8];
  private int head;
  private int size;

  boolean isEmpty() {
    return size == 0;
  }

  int size() {
    return size;
  }

  void add(long value) {
    if (size == ring.length) {
      long[] larger = new long[size * 2];
      for (int i = 0; i < size; i++) {
        larger[i] = ring[(head + i) & (size - 1)];
      }
      ring = larger;
      head = 0;
    }
    ring[(head + size) & (ring.length - 1)] = value;
    size++;
  }

  void clear() {
    size = 0;
  }

  /// Removes and returns the oldest value. The queue must not be empty.
  long remove() {
    long value = ring[head];
    head = (head + 1) & (ring.length - 1);
    size--;
    return value;
  }
}
