package dev.gamut.storage.journal.segment;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Invariant;
import dev.gamut.io.Disk;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Appends batches to the log, and starts a new segment when the active one is full. Each segment
/// starts with a *roll call*, a list of all groups with their record sequence numbers, from which
/// recovery can tell what earlier segments contained.
public final class JournalBatchWriter {
  private static final Limit ROLL_GROUPS_MAX =
      new Limit("journal.roll-call-groups", Integer.MAX_VALUE, 2, 6);
  private static final int ATTEMPTS = 3;

  /// The number of consecutive write failures after which the writer moves to another segment, even
  /// if the active one has space. A higher limit applies once the journal has half of its maximum
  /// size, so that transient errors do not waste segments.
  private static final int FAILURES_MAX = 2;

  private static final int FAILURES_WHEN_HALF_FULL_MAX = 64;

  private static final int ROLL_ENTRY_SIZE_MAX = 20;

  private final JournalConfig config;
  private final JournalIndex index;
  private final SegmentPool supply;
  private final JournalTail tail;
  private final JournalBatchBuffer roll;
  private boolean rollCallDue;
  private int writeFailures;

  public JournalBatchWriter(
      JournalConfig config, JournalIndex index, SegmentPool supply, JournalTail tail) {
    this.config = config;
    this.index = index;
    this.supply = supply;
    this.tail = tail;
    this.roll = new JournalBatchBuffer(config.blockBytes(), 1024);
  }

  /// Writes a batch, or returns false if no segment is available for it. A failed write is retried,
  /// the last time in a new segment if possible, before the exception is thrown. A failure changes
  /// nothing.
  ///
  /// @param upkeep whether the batch is the journal's own maintenance, such as recycling. Only
  ///   maintenance may use the last free segment. Other writes then wait until it has freed
  ///   another, because it may need all the remaining space
  public boolean write(JournalBatchBuffer batch, boolean upkeep) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        return writeOnce(batch, upkeep);
      } catch (Disk.DiskFullException e) {
        throw e;
      } catch (IOException e) {
        writeFailures++;
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private boolean writeOnce(JournalBatchBuffer batch, boolean upkeep) throws IOException {
    boolean mayWrite = upkeep || supply.count() > 0;
    if (!mayWrite || (isFull(batch) && !begin(upkeep))) {
      return false;
    }
    boolean isHalfFull = tail.bytes() > config.retainedBytesMax() / 2;
    if (writeFailures >= (isHalfFull ? FAILURES_WHEN_HALF_FULL_MAX : FAILURES_MAX)) {
      // Elsewhere, if there is another place; else here again: whoever only waits, waits for ever.
      goElsewhere();
    }
    if (rollCallDue) {
      callRoll();
    }
    tail.write(batch);
    writeFailures = 0;
    return true;
  }

  /// Starts a new segment: the journal's first, or the successor of one that is full or cannot be
  /// written. Returns false if no free segment is available.
  public boolean begin(boolean upkeep) {
    @Nullable Segment segment = upkeep ? supply.takeForUpkeep() : supply.takeForAppends();
    if (segment == null) {
      return false;
    }
    tail.begin(segment);
    rollCallDue = true;
    writeFailures = 0;
    return true;
  }

  private void goElsewhere() {
    if (!tail.isUnwritten()) {
      // Never in the last free segment: with that upkeep frees others.
      begin(false);
      return;
    }
    @Nullable Segment segment = supply.takeForUpkeep();
    if (segment != null) {
      supply.add(tail.beginElsewhere(segment));
      writeFailures = 0;
    }
  }

  /// Makes the next write start with the list of all groups (the roll call), because the active
  /// segment's list is missing or incomplete.
  public void setRollCallDue() {
    rollCallDue = true;
  }

  private boolean isFull(JournalBatchBuffer batch) {
    // A roll call stands at the beginning; one that was lost may not fit any more where writing
    // ends.
    return rollCallDue ? tail.isHalfFull() : !tail.fits(batch);
  }

  private void callRoll() throws IOException {
    List<GroupLog> all = new ArrayList<>(index.groups().size());
    index.groups().forEach(log -> addIfThere(log, all));
    int chunkMax = (config.batchBytesMax() - 64) / ROLL_ENTRY_SIZE_MAX;
    int from = 0;
    for (int chunk = 0; chunk == 0 || from < all.size(); chunk++) {
      int to = Math.min(all.size(), from + ROLL_GROUPS_MAX.cap(chunkMax));
      writeRoll(chunk, all.subList(from, to), to == all.size());
      from = to;
    }
    rollCallDue = false;
  }

  private static void addIfThere(GroupLog log, List<GroupLog> all) {
    if (log.exists) {
      all.add(log);
    }
  }

  private void writeRoll(int chunk, List<GroupLog> groups, boolean isLast) throws IOException {
    ByteWriter payload = new ByteWriter(groups.size() * 4 + 16);
    payload.bool(isLast).varint(groups.size());
    for (GroupLog log : groups) {
      payload.varint(log.group).varint(log.sequence);
    }
    roll.clear();
    roll.add(JournalRecordKind.ROLL, 0, chunk, payload.array(), 0, payload.size());
    Invariant.check(tail.fits(roll), "too many groups for segments of %d", config.segmentBytes());
    tail.write(roll);
  }
}
