package dev.gamut.replication.raft.log;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Invariant;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Caches the newest entries of a log in a ring buffer. Older ones must be read from the journal.
///
/// An entry is evicted once it is durable, delivered to the state machine and, on a leader,
/// received by all followers. By default, 256 KiB are retained for lagging followers.
public final class EntryCache {
  private static final RarePath SHORT_SLICE = new RarePath("raft.short-slice");

  private @Nullable Entry[] ring = new Entry[8];

  /// The index of the first cached entry, or the log's last index plus one if the cache is empty.
  private long first;

  private int count;
  private long bytes;

  public EntryCache(long first) {
    this.first = first;
  }

  public long first() {
    return first;
  }

  public long bytes() {
    return bytes;
  }

  public Entry get(long index) {
    return Objects.requireNonNull(ring[(int) index & (ring.length - 1)]);
  }

  public void append(Entry entry) {
    Invariant.check(entry.index() == first + count, "a gap before the entry at %d", entry.index());
    if (count == ring.length) {
      grow();
    }
    ring[(int) entry.index() & (ring.length - 1)] = entry;
    count++;
    bytes += entry.sizeBytes();
  }

  public void truncateFrom(long index) {
    while (count > 0 && first + count > index) {
      release(first + count - 1);
    }
    first = Math.min(first, index);
  }

  public void dropFirst() {
    release(first);
    first++;
  }

  public void dropUpTo(long index) {
    while (count > 0 && first <= index) {
      dropFirst();
    }
  }

  public void reset(long nextIndex) {
    Arrays.fill(ring, null);
    first = nextIndex;
    count = 0;
    bytes = 0;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /// Returns as many entries as fit in `bytesMax`, but at least one. `from` must be cached.
  public RaftEntries slice(long from, long toExclusive, long bytesMax) {
    long size = get(from).sizeBytes();
    long end = from + 1;
    while (end < toExclusive) {
      long more = get(end).sizeBytes();
      if (size + more > bytesMax || SHORT_SLICE.isTaken()) {
        break;
      }
      size += more;
      end++;
    }
    Entry[] slice = new Entry[(int) (end - from)];
    for (int i = 0; i < slice.length; i++) {
      slice[i] = get(from + i);
    }
    return new RaftEntries(slice, size);
  }

  private void release(long index) {
    int position = (int) index & (ring.length - 1);
    bytes -= get(index).sizeBytes();
    ring[position] = null;
    count--;
  }

  private void grow() {
    @Nullable Entry[] larger = new Entry[ring.length * 2];
    for (long index = first; index < first + count; index++) {
      larger[(int) index & (larger.length - 1)] = get(index);
    }
    ring = larger;
  }
}
