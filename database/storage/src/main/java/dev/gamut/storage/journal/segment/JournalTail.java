package dev.gamut.storage.journal.segment;

import static dev.gamut.storage.journal.segment.JournalFormat.BATCH_HEADER_SIZE;
import static dev.gamut.storage.journal.segment.JournalFormat.SEGMENT_HEADER_SIZE;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The end of the log, where the next batch is written.
///
/// Every write covers whole blocks, and bypasses the page cache where the file system supports
/// `O_DIRECT`. The filled part of the last block is kept in memory and rewritten unchanged. This
/// relies on atomic sector writes, and saves the kernel from reading the block.
///
/// A failed batch is retried at the same position, and then in a new segment. It can leave a
/// complete but unacknowledged batch, which the next segment's `previousEnd` field and the farewell
/// (see below) exclude from the log.
///
/// Two kinds of empty batches make a loss at the end of the log detectable:
///
/// - An idle journal writes a *mark* after its last batch and another in the next sector, so that
///   the batch is covered by a header that would not be lost with it.
/// - Once a new segment is durable, a *farewell* is appended to the previous one. It contains the
///   new segment's *turn*, a counter of restarts in another file, which distinguishes that segment
///   from failed attempts to start it.
public final class JournalTail {
  private static final int SECTOR = 512;

  private final SegmentSet segments;
  private final JournalIndex index;
  private final long journal;
  private final int blockBytes;
  private final byte[] carry;
  private final ArrayDeque<Farewell> farewells = new ArrayDeque<>();
  private int previousEnd;

  /// How many times a segment has been restarted in another file.
  private int turn;

  private final List<Segment> dirty = new ArrayList<>();

  /// The oldest valid segment, which every header records.
  private int oldest;

  /// The oldest valid segment according to the headers written so far.
  private int statedOldest;

  /// The position up to which the log is durable.
  private long durable;

  /// The highest durable position that a batch header in a later sector has recorded. Recovery can
  /// tell corruption before this position from a torn write.
  private long statedDurable;

  /// The position after the last batch that contains records.
  private long contentEnd;

  public JournalTail(SegmentSet segments, JournalIndex index, long journal, int blockBytes) {
    this.segments = segments;
    this.index = index;
    this.journal = journal;
    this.blockBytes = blockBytes;
    this.carry = new byte[blockBytes];
  }

  /// Resumes at the end of a recovered log. `image` is the content of the active segment.
  public void resume(byte[] image) {
    int end = segments.active().end;
    System.arraycopy(image, end - carryLength(end), carry, 0, carryLength(end));
    durable = end();
    contentEnd = durable;
  }

  /// Restores the count of segment restarts (the *turn*) to the highest value in the journal's
  /// headers.
  public void setTurn(int latest) {
    turn = latest;
  }

  long end() {
    Segment active = segments.active();
    return JournalFormat.position(active.number, active.end);
  }

  /// Segments written to since their last sync, in the order of the log.
  public List<Segment> dirty() {
    return dirty;
  }

  public long durable() {
    return durable;
  }

  /// Records that all writes are synced. An unwritten segment is not reported as durable.
  public void synced() {
    Segment active = segments.active();
    durable = isUnwritten() ? JournalFormat.position(active.number - 1, previousEnd) : end();
  }

  public int statedOldest() {
    return statedOldest;
  }

  public void setStatedOldest(int segment) {
    statedOldest = segment;
  }

  public void setOldest(int segment) {
    oldest = segment;
  }

  public boolean hasUnstatedOldest() {
    return statedOldest < oldest;
  }

  /// Returns whether a durable batch is not yet covered by a header in another sector, so that its
  /// corruption would look like a torn tail.
  public boolean needsMark() {
    return statedDurable < contentEnd && contentEnd <= durable;
  }

  /// Returns the padding that an empty batch needs so that the next batch starts in another disk
  /// sector.
  public int bytesToNextSector() {
    int end = segments.active().end + BATCH_HEADER_SIZE;
    return -end & (SECTOR - 1);
  }

  /// Returns whether a batch fits into the active segment, leaving space for the empty batch that
  /// closes the segment.
  boolean fits(JournalBatchBuffer batch) {
    Segment active = segments.active();
    return batch.length() <= active.size - active.end - 2 * BATCH_HEADER_SIZE;
  }

  boolean isHalfFull() {
    Segment active = segments.active();
    return active.end > active.size / 2;
  }

  /// Returns the total size of the segments in the log.
  long bytes() {
    return segments.bytes();
  }

  /// Starts a new segment. Its header is written together with its first batch.
  void begin(Segment segment) {
    boolean first = segments.count() == 0;
    previousEnd = first ? 0 : segments.active().end;
    if (!first && !segments.active().isLost()) {
      farewells.add(new Farewell());
    }
    segment.number = first ? 1 : segments.active().number + 1;
    if (first) {
      oldest = segment.number;
    }
    segments.add(segment);
    putSegmentHeader(segment);
  }

  /// Returns whether every write to the newest segment has failed.
  boolean isUnwritten() {
    return segments.count() > 0 && segments.active().end == SEGMENT_HEADER_SIZE;
  }

  /// Moves the newest segment, to which every write has failed, to another file, and increments the
  /// count of such restarts (the *turn*). The segment keeps its number, because a skipped number
  /// would look like a lost segment. Returns the segment that becomes free.
  Segment beginElsewhere(Segment segment) {
    Segment unwritten = segments.removeActive();
    segment.number = unwritten.number;
    turn++;
    if (!farewells.isEmpty()) {
      farewells.getLast().nextTurn = turn;
    }
    segments.add(segment);
    putSegmentHeader(segment);
    return unwritten;
  }

  private void putSegmentHeader(Segment segment) {
    segment.end = SEGMENT_HEADER_SIZE;
    Arrays.fill(carry, (byte) 0);
    JournalFormat.putSegmentHeader(
        carry,
        new JournalFormat.SegmentHeader(
            journal, segment.slot, segment.number, segment.size, oldest, previousEnd, turn));
  }

  /// Writes a batch, which must fit, and applies it. A failure changes nothing, so the batch can be
  /// retried here or in another segment.
  void write(JournalBatchBuffer batch) throws IOException {
    sayFarewells();
    Segment active = segments.active();
    int offset = active.end;
    index.stamp(batch, active.number, offset);
    try {
      writeImage(batch, active);
    } catch (IOException e) {
      index.unstamp(batch, active.number, offset);
      throw e;
    }
    index.apply(batch, active.number, offset);
    if (JournalFormat.position(active.number, offset & -SECTOR) >= contentEnd) {
      statedDurable = durable;
    }
    statedOldest = oldest;
    if (batch.count() > 0) {
      contentEnd = end();
    }
  }

  /// Closes each segment whose successor has durable data with an empty batch, a *farewell*.
  /// Without it, the loss of the newest file would look like a shorter log. It also overwrites any
  /// batch that a failed write has left there, which would be read if the successor's header were
  /// lost.
  private void sayFarewells() throws IOException {
    for (var due = farewells.peek(); due != null; due = farewells.peek()) {
      if (JournalFormat.segmentOf(durable) <= due.segment.number) {
        return;
      }
      if (segments.contains(due.segment)) {
        markDirty(due.segment);
        due.write();
      }
      farewells.remove();
    }
  }

  private void markDirty(Segment segment) {
    if (!segment.dirty) {
      segment.dirty = true;
      dirty.add(segment);
    }
  }

  private void writeImage(JournalBatchBuffer batch, Segment active) throws IOException {
    int offset = active.end;
    int kept = carryLength(offset);
    putHeader(batch, active, 0);
    int length = batch.image(carry, kept, blockBytes);
    markDirty(active);
    active.file().write(offset - kept, batch.array(), batch.imageAt(kept), length);
    active.end = offset + BATCH_HEADER_SIZE + batch.length();
    int newKept = carryLength(active.end);
    System.arraycopy(batch.array(), batch.end() - newKept, carry, 0, newKept);
  }

  private void putHeader(JournalBatchBuffer batch, Segment segment, int nextTurn) {
    JournalFormat.putBatchHeader(
        batch.array(),
        batch.imageAt(0),
        new JournalFormat.BatchHeader(
            segment.number, segment.end, batch.length(), batch.count(), oldest, nextTurn, durable),
        journal,
        batch.checksum());
  }

  private int carryLength(int end) {
    return end & (blockBytes - 1);
  }

  /// The empty batch that follows the end of the log in a segment.
  private final class Farewell {
    private final Segment segment = segments.active();
    private final byte[] block = carry.clone();
    private int nextTurn = turn;

    void write() throws IOException {
      int kept = carryLength(segment.end);
      JournalBatchBuffer batch = new JournalBatchBuffer(blockBytes, 0);
      putHeader(batch, segment, nextTurn);
      int length = batch.image(block, kept, blockBytes);
      segment.file().write(segment.end - kept, batch.array(), batch.imageAt(kept), length);
    }
  }
}
