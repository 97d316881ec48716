package dev.gamut.node.strategy.leaderless.state;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A block of [DotLog] entries. Parallel arrays take a quarter of the memory of one object per
/// entry. Keys are copied, because a slice would retain the entire record that it is part of.
///
/// Entries are appended at `to` and removed at `from`. The position of an entry never changes.
final class DotChunk {
  private static final Limit ENTRIES_MAX = new Limit("leaderless.dot-chunk-entries", 256, 1, 20);
  private static final int FIRST_ENTRIES = 16;

  /// The memory that an entry uses apart from its key, in bytes: its log index, origin, sequence
  /// number, key end offset and flags.
  private static final int ENTRY_BYTES = 3 * Long.BYTES + Integer.BYTES + 1;

  private static final byte UNSETTLED = 1;
  private static final byte COLLECTING = 2;

  private long[] indexes = new long[FIRST_ENTRIES];
  private long[] origins = new long[FIRST_ENTRIES];
  private long[] sequences = new long[FIRST_ENTRIES];
  private int[] ends = new int[FIRST_ENTRIES];
  private byte[] flags = new byte[FIRST_ENTRIES];
  private byte[] encodedKeys = new byte[FIRST_ENTRIES * Long.BYTES];
  private int from;
  private int to;
  private int unsettledCount;
  private int collectingCount;

  /// A set of dots that includes those of all entries in the chunk, by which a search can skip the
  /// chunk. It is computed when a full chunk is first searched.
  private @Nullable Frontier span;

  /// Returns the memory size of an entry.
  static int sizeOf(int keyLength) {
    return ENTRY_BYTES + keyLength;
  }

  int from() {
    return from;
  }

  int to() {
    return to;
  }

  int count() {
    return to - from;
  }

  boolean isEmpty() {
    return from == to;
  }

  boolean isFull() {
    return ENTRIES_MAX.isReachedBy(to);
  }

  long sizeBytes() {
    return isEmpty() ? 0 : (long) count() * ENTRY_BYTES + ends[to - 1] - start(from);
  }

  long sizeBytes(int at) {
    return sizeOf(ends[at] - start(at));
  }

  void add(long index, Dot dot, Bytes encodedKey, boolean unsettled) {
    byte entryFlags = unsettled ? UNSETTLED : 0;
    add(
        index,
        dot.origin(),
        dot.sequence(),
        entryFlags,
        encodedKey.array(),
        encodedKey.offset(),
        encodedKey.length());
  }

  void copy(DotChunk other, int at) {
    add(
        other.indexes[at],
        other.origins[at],
        other.sequences[at],
        other.flags[at],
        other.encodedKeys,
        other.start(at),
        other.ends[at] - other.start(at));
  }

  private void add(
      long index,
      long origin,
      long sequence,
      byte entryFlags,
      byte[] array,
      int offset,
      int length) {
    if (to == indexes.length) {
      grow(to * 2);
    }
    int start = start(to);
    if (start + length > encodedKeys.length) {
      encodedKeys = Arrays.copyOf(encodedKeys, Math.max(encodedKeys.length * 2, start + length));
    }
    System.arraycopy(array, offset, encodedKeys, start, length);
    indexes[to] = index;
    origins[to] = origin;
    sequences[to] = sequence;
    flags[to] = entryFlags;
    tally(to, 1);
    ends[to] = start + length;
    to++;
  }

  private void grow(int capacity) {
    indexes = Arrays.copyOf(indexes, capacity);
    origins = Arrays.copyOf(origins, capacity);
    sequences = Arrays.copyOf(sequences, capacity);
    flags = Arrays.copyOf(flags, capacity);
    ends = Arrays.copyOf(ends, capacity);
  }

  private int start(int at) {
    return at == 0 ? 0 : ends[at - 1];
  }

  void removeFirst() {
    tally(from++, -1);
  }

  private void tally(int at, int change) {
    unsettledCount += isUnsettled(at) ? change : 0;
    collectingCount += flags[at] == (UNSETTLED | COLLECTING) ? change : 0;
  }

  private void setFlags(int at, int entryFlags) {
    tally(at, -1);
    flags[at] = (byte) entryFlags;
    tally(at, 1);
  }

  boolean hasUnsettled() {
    return unsettledCount > 0;
  }

  /// Returns whether any entry's key has a pending garbage collection: one that is logged but not
  /// yet applied.
  boolean isCollecting() {
    return collectingCount > 0;
  }

  /// Returns false only if no entry is in `dots`. This lets searches skip most of a long log.
  boolean mayHaveAny(Frontier dots) {
    if (!isFull()) {
      return true;
    }
    if (span == null) {
      span = span();
    }
    return span.intersects(dots);
  }

  /// Returns a set that includes the dots of all entries: for each origin, the range from its
  /// lowest to its highest dot in the chunk.
  private Frontier span() {
    Frontier all = Frontier.EMPTY;
    for (int i = from; i < to; i++) {
      long origin = origins[i];
      if (all.last(origin) == 0) {
        long first = sequences[i];
        long last = first;
        for (int j = i + 1; j < to; j++) {
          first = origins[j] == origin ? Math.min(first, sequences[j]) : first;
          last = origins[j] == origin ? Math.max(last, sequences[j]) : last;
        }
        all = all.join(Frontier.ofRange(origin, first, last));
      }
    }
    return all;
  }

  /// Returns the index of the log entry that applied the dot at a position of this chunk.
  long index(int at) {
    return indexes[at];
  }

  Dot dot(int at) {
    return new Dot(origins[at], sequences[at]);
  }

  Bytes encodedKey(int at) {
    return Bytes.wrap(encodedKeys, start(at), ends[at] - start(at));
  }

  boolean isIn(Frontier dots, int at) {
    return dots.covers(origins[at], sequences[at]);
  }

  /// Returns whether the item that an entry refers to may still need garbage collection, because it
  /// may contain a tombstone or a causal context.
  boolean isUnsettled(int at) {
    return (flags[at] & UNSETTLED) != 0;
  }

  /// Returns whether the entry's item may have a tombstone or context to collect, and no log record
  /// that collects it is pending.
  boolean isUncollected(int at) {
    return flags[at] == UNSETTLED;
  }

  void collecting(int at) {
    setFlags(at, flags[at] | COLLECTING);
  }

  void settle(int at) {
    setFlags(at, flags[at] & ~UNSETTLED);
  }

  /// Returns whether an entry is no longer needed, because every replica has seen its dot
  /// (`common`) and its item needs no garbage collection.
  boolean isRemovable(int at, Frontier common) {
    return !isUnsettled(at) && isIn(common, at);
  }

  int countRemovable(Frontier common) {
    if (unsettledCount == count() || !mayHaveAny(common)) {
      return 0;
    }
    int removable = 0;
    for (int i = from; i < to; i++) {
      removable += isRemovable(i, common) ? 1 : 0;
    }
    return removable;
  }
}
