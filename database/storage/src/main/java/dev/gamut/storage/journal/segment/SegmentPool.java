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
  /// A task for a job beside the writer.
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

  /// A file that is there, free or not.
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

  /// Takes a segment for the journal's own upkeep.
  @Nullable Segment takeForUpkeep() {
    return free.isEmpty() ? null : take();
  }

  private Segment take() {
    Segment segment = free.remove();
    freeBytes -= segment.size;
    return segment;
  }

  /// Segments that ordinary appends leave alone.
  public int reserved() {
    return (int) ((config.reserveBytes() + config.segmentBytes() - 1) / config.segmentBytes()) + 1;
  }

  public int target() {
    return reserved() + config.segmentsPreallocated();
  }

  /// One segment beyond the reserve is enough for a journal of one segment, which is new or hardly
  /// used, and while a store needs the space.
  private int wanted(long usedBytes) {
    return usedBytes <= config.segmentBytes() || !spareKept ? reserved() + 1 : target();
  }

  /// Whether the next segment is there, or can be made in time.
  public boolean isSecured(long usedBytes) {
    return free.size() > reserved() || (canGrow(usedBytes) && !creationFailed);
  }

  private boolean canGrow(long usedBytes) {
    return usedBytes + freeBytes + config.segmentBytes() <= config.retainedBytesMax();
  }

  /// The next thing to do to the files, or null. One at a time.
  ///
  /// @param isReleaseWaiting whether what waits to be written lets go of older records: the journal
  ///   grows beyond its bound for that, or it would stay full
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

  /// Segments in use, in bytes, beyond which little-used old ones are given free: on a full disk
  /// all of them are.
  public long copyForwardBytes() {
    return spareKept ? config.copyForwardBytes() : 0;
  }

  /// Segments in use, in bytes, beyond which those who need the oldest one are asked to release it.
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

  /// A file that could not be deleted is not used again; the next start finds it free.
  public void deleted(Segment segment, boolean done) {
    taskUnderWay = false;
    if (done) {
      slots.remove(segment.slot);
    }
  }

  /// Time has passed: what failed may be tried again.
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
