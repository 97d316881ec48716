package dev.gamut.storage.journal.segment;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The journal's in-memory index of one group's log: its persistent state, and the journal position
/// of each entry. Positions are stored in a ring buffer, at the entry's index modulo the ring's
/// size.
///
/// While the journal is being opened, the log may have gaps, and its first index may not be known
/// yet.
public final class GroupLog {
  /// The journal position that stands for a lost entry.
  public static final long MISSING = -1;

  private static final long[] EMPTY_RING = new long[0];
  private static final int HOLDERS = LogConsumer.values().length;

  public final long group;
  private final SegmentSet segments;

  /// Whether the journal has any record of this group. If not, this object only stores the indexes
  /// from which the log's consumers need entries.
  public boolean exists;

  public int sequence;
  public boolean startKnown;
  public boolean damaged;

  /// Whether the journal has a record that marks this group as damaged.
  public boolean damageStated;

  /// Used during recovery: the number of corrupt regions that precede a record that proves that
  /// they contained nothing of this group.
  public int provenPast;

  public Bytes state = Bytes.EMPTY;

  /// The numbers of the segments with the latest records of this log's first index and of its
  /// state.
  public int startSegment;

  public int stateSegment;

  /// The oldest segment with entries that were discarded in memory, without a record of the log's
  /// new start.
  public int releasedSegment = Integer.MAX_VALUE;

  /// The values that the corresponding fields will have once the batch that is being prepared is
  /// written.
  boolean nextExists;

  int nextSequence;

  long nextFirst;
  long nextLast;

  private long first = 1;
  private long last;

  /// The journal position and payload length of each entry, in adjacent elements. With many groups
  /// they are rarely in the CPU cache, so this saves a cache miss.
  private long[] ring = EMPTY_RING;

  /// The epoch of each entry, indexed like the ring buffer. Used only while the journal is being
  /// opened.
  private long @Nullable [] epochs;

  private final long[] marks = new long[HOLDERS];

  /// From this index on, up to the next run, all entries are of this epoch.
  public record EpochRun(long firstIndex, long epoch) {}

  /// The components that may still need a group's log entries. Each reports the first index that it
  /// needs, and entries are retained from the lowest of these.
  public enum LogConsumer {
    /// The store, which replays the entries that it has applied but not flushed after a crash.
    STORE,
    /// Followers that catch up from the log, as long as that is cheaper than a snapshot.
    FOLLOWERS,
    /// The stored outcomes of writes, by which retries are recognized.
    OUTCOMES,
    /// Change feeds whose consumers have not read these entries yet.
    FEED
  }

  GroupLog(long group, SegmentSet segments) {
    this.group = group;
    this.segments = segments;
    forgetPlan();
  }

  public long first() {
    return first;
  }

  public long last() {
    return last;
  }

  /// Resets the `next…` fields, which predict the state after a pending batch, to the current
  /// state.
  public void forgetPlan() {
    nextExists = exists;
    nextSequence = sequence;
    nextFirst = first;
    nextLast = last;
  }

  /// Returns the journal position of an entry, or [#MISSING].
  public long place(long index) {
    return index >= first && index <= last ? ring[slot(index)] : MISSING;
  }

  /// Returns the payload length of an entry, which must exist.
  public int length(long index) {
    return (int) ring[slot(index) + 1];
  }

  /// Appends an entry, replacing all entries at or after its index. Any skipped indexes are marked
  /// as missing.
  public void append(long index, long place, int length) {
    if (index < first || (!startKnown && last < first)) {
      dropFrom(first);
      first = index;
      last = index - 1;
    }
    dropFrom(index);
    reserve(first, index);
    while (last < index - 1) {
      ring[slot(++last)] = MISSING;
    }
    last = index;
    put(index, place, length);
  }

  /// Sets the journal position of an entry that was relocated or was missing.
  public void replace(long index, long place, int length) {
    if (index < first && startKnown) {
      return;
    }
    if (last < first || index > last) {
      append(index, place, length);
      return;
    }
    extendDownTo(index);
    take(index);
    put(index, place, length);
  }

  /// Records the epoch of an entry, if its index is within the log.
  public void setEpoch(long index, long epoch) {
    if (index >= first && index <= last) {
      if (epochs == null) {
        epochs = new long[ring.length / 2];
      }
      epochs[slot(index) / 2] = epoch;
    }
  }

  /// Returns the runs of consecutive entries with the same epoch, and discards the stored epochs.
  public List<EpochRun> takeEpochs() {
    List<EpochRun> runs = new ArrayList<>();
    long[] known = epochs;
    for (long index = first; known != null && index <= last; index++) {
      long epoch = known[slot(index) / 2];
      if (runs.isEmpty() || runs.getLast().epoch() != epoch) {
        runs.add(new EpochRun(index, epoch));
      }
    }
    epochs = null;
    return runs;
  }

  /// Applies a record that sets the log's first index, and discards the entries below it. An index
  /// beyond the end restarts the log there. An index below the current start is ignored; the start
  /// can have advanced without a record.
  public void start(long newFirst, int segment) {
    if (newFirst < first && startKnown) {
      return;
    }
    startSegment = segment;
    dropBelow(newFirst);
    if (first < newFirst || (!startKnown && last < first)) {
      first = newFirst;
      last = Math.max(last, newFirst - 1);
    } else if (!startKnown) {
      extendDownTo(newFirst);
    }
    startKnown = true;
  }

  /// Records that a consumer needs entries only from `index` on, and discards those that no
  /// consumer needs.
  public void keepFrom(LogConsumer holder, long index) {
    marks[holder.ordinal()] = Math.max(marks[holder.ordinal()], index);
    release();
  }

  public void release() {
    long lowest = Math.min(lowestMark(), last + 1);
    for (long index = first; index < lowest; index++) {
      long place = ring[slot(index)];
      if (place != MISSING) {
        releasedSegment = Math.min(releasedSegment, JournalFormat.segmentOf(place));
      }
    }
    dropBelow(lowest);
  }

  public long lowestMark() {
    return marks[lowestHolder().ordinal()];
  }

  public LogConsumer lowestHolder() {
    LogConsumer lowest = LogConsumer.STORE;
    for (LogConsumer holder : LogConsumer.values()) {
      if (marks[holder.ordinal()] < marks[lowest.ordinal()]) {
        lowest = holder;
      }
    }
    return lowest;
  }

  /// Marks an unreadable entry as missing.
  public void lose(long index) {
    take(index);
    ring[slot(index)] = MISSING;
  }

  public boolean hasHoles() {
    for (long index = first; index <= last; index++) {
      if (ring[slot(index)] == MISSING) {
        return true;
      }
    }
    return false;
  }

  /// Discards all entries and state of a group that was removed.
  public void remove() {
    dropFrom(first);
    exists = false;
    sequence = 0;
    startKnown = false;
    damaged = false;
    damageStated = false;
    state = Bytes.EMPTY;
    releasedSegment = Integer.MAX_VALUE;
    first = 1;
    last = 0;
    ring = EMPTY_RING;
    epochs = null;
    Arrays.fill(marks, 0);
  }

  private void dropBelow(long newFirst) {
    long end = Math.min(newFirst, last + 1);
    for (; first < end; first++) {
      take(first);
    }
  }

  private void dropFrom(long index) {
    for (; last >= index; last--) {
      take(last);
    }
  }

  private void extendDownTo(long index) {
    if (index < first) {
      reserve(index, last);
      while (first > index) {
        ring[slot(--first)] = MISSING;
      }
    }
  }

  private void put(long index, long place, int length) {
    int slot = slot(index);
    ring[slot] = place;
    ring[slot + 1] = length;
    segments.count(place, 1, JournalFormat.recordSize(length));
  }

  private void take(long index) {
    long place = ring[slot(index)];
    if (place != MISSING) {
      segments.count(place, -1, -JournalFormat.recordSize(length(index)));
    }
  }

  private int slot(long index) {
    return ((int) index * 2) & (ring.length - 1);
  }

  private void reserve(long from, long to) {
    long needed = to - from + 1;
    if (needed * 2 <= ring.length) {
      return;
    }
    int capacity = Math.max(8, Integer.highestOneBit(Math.toIntExact(needed) * 2 - 1));
    long[] newRing = new long[capacity * 2];
    long[] oldEpochs = epochs;
    long[] newEpochs = oldEpochs == null ? null : new long[capacity];
    for (long index = first; index <= last; index++) {
      int target = (int) index & (capacity - 1);
      newRing[target * 2] = ring[slot(index)];
      newRing[target * 2 + 1] = ring[slot(index) + 1];
      if (oldEpochs != null && newEpochs != null) {
        newEpochs[target] = oldEpochs[slot(index) / 2];
      }
    }
    ring = newRing;
    epochs = newEpochs;
  }
}
