package dev.gamut.storage.journal.segment;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Manages the free segments, so that one is available when the log needs it.
///
/// Appends never get the last free segment, because recycling may need it to rewrite the live
/// records of the oldest one. The reserve is in addition to it.
///
/// Many segments become free when the store flushes, and are needed again within minutes. Creating
/// one is expensive: the whole file is written, and its sync delays those of the journal. Free
/// files are therefore retained until used and free files together reach half of
/// `retainedBytesMax`, or the disk is full.
public final class SegmentPool {
  /// A file operation that runs in the background, outside the journal's writer thread.
  public sealed interface Task {
    record Create(int slot) implements Task {}

    record Delete(Segment segment) implements Task {}
  }

  private static final int SURPLUS = 2;

  private final JournalConfig config;
  private final ArrayDeque<Segment> free = new ArrayDeque<>();
  private final TreeSet<Integer> slots = new TreeSet<>();
  private long freeBytes;
  private boolean taskUnderWay;
  private boolean creationFailed;
  private boolean awaitsRetry;
  private boolean spareKept = true;

  public SegmentPool(JournalConfig config) {
    this.config = config;
  }

  /// Records that a segment file with this number exists, whether it is free or in use.
  public void know(int slot) {
    slots.add(slot);
  }

  public void add(Segment segment) {
    free.add(segment);
    freeBytes += segment.size;
  }

  public int count() {
    return free.size();
  }

  public long bytes() {
    return freeBytes;
  }

  /// Takes a segment for appends, or null when only the last one is left.
  public @Nullable Segment takeForAppends() {
    return free.size() > 1 ? take() : null;
  }

  /// Takes a free segment for the journal's own maintenance, which may use the last one. Returns
  /// null if there is none.
  @Nullable Segment takeForUpkeep() {
    return free.isEmpty() ? null : take();
  }

  private Segment take() {
    Segment segment = free.remove();
    freeBytes -= segment.size;
    return segment;
  }

  /// Returns the number of free segments to keep in reserve: those for a full disk, and one for
  /// recycling.
  public int reserved() {
    return (int) ((config.reserveBytes() + config.segmentBytes() - 1) / config.segmentBytes()) + 1;
  }

  public int target() {
    return reserved() + config.segmentsPreallocated();
  }

  /// Returns how many free segments to keep ready. One beyond the reserve suffices while the
  /// journal uses only one segment, or while the store needs the disk space.
  private int wanted(long usedBytes) {
    return usedBytes <= config.segmentBytes() || !spareKept ? reserved() + 1 : target();
  }

  /// Returns whether a free segment beyond the reserve exists, or can be created within the size
  /// limit.
  public boolean isSecured(long usedBytes) {
    return free.size() > reserved() || (canGrow(usedBytes) && !creationFailed);
  }

  private boolean canGrow(long usedBytes) {
    return usedBytes + freeBytes + config.segmentBytes() <= config.retainedBytesMax();
  }

  /// Returns the next segment file to create or delete, or null if there is none or a task is
  /// already running.
  ///
  /// @param isReleaseWaiting whether a pending write releases older records. The journal then grows
  ///   beyond its size limit, or it would remain full
  @Nullable
  public Task next(long usedBytes, boolean isReleaseWaiting) {
    if (taskUnderWay) {
      return null;
    }
    // A full store has released its reserve in order to flush, so that space must stay free.
    boolean isWanted =
        free.size() < (spareKept ? wanted(usedBytes) : reserved()) && canGrow(usedBytes);
    if ((isWanted || (isReleaseWaiting && free.size() <= 1)) && !awaitsRetry) {
      taskUnderWay = true;
      return new Task.Create(firstUnusedSlot());
    }
    boolean isSurplus =
        spareKept
            ? free.size() > target() + SURPLUS && usedBytes + freeBytes > config.releaseBytes()
            : free.size() > wanted(usedBytes);
    if (isSurplus) {
      taskUnderWay = true;
      return new Task.Delete(take());
    }
    return null;
  }

  public void keepSpare(boolean kept) {
    spareKept = kept;
  }

  /// Returns the size of the segments in use above which mostly obsolete old segments are compacted
  /// and freed. It is 0 on a full disk.
  public long copyForwardBytes() {
    return spareKept ? config.copyForwardBytes() : 0;
  }

  /// Returns the size of the segments in use above which the consumers that need the oldest segment
  /// are asked to release it. It is 0 on a full disk.
  public long releaseBytes() {
    return spareKept ? config.releaseBytes() : 0;
  }

  public void created(@Nullable Segment segment) {
    taskUnderWay = false;
    creationFailed = segment == null;
    awaitsRetry = creationFailed;
    if (segment != null) {
      know(segment.slot);
      add(segment);
    }
  }

  /// Records the end of a segment file's deletion. If it failed, the file is not used again until
  /// the next startup finds it free.
  public void deleted(Segment segment, boolean done) {
    taskUnderWay = false;
    if (done) {
      slots.remove(segment.slot);
    }
  }

  /// Allows another attempt to create a segment after a failure.
  public void retry() {
    awaitsRetry = false;
  }

  public boolean awaitsRetry() {
    return awaitsRetry;
  }

  /// Returns whether the last completed attempt to create a segment failed.
  public boolean hasFailed() {
    return creationFailed;
  }

  public void close() throws IOException {
    for (Segment segment : free) {
      segment.file().close();
    }
  }

  private int firstUnusedSlot() {
    int slot = 1;
    while (slots.contains(slot)) {
      slot++;
    }
    return slot;
  }
}
