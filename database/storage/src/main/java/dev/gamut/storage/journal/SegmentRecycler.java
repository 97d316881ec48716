package dev.gamut.storage.journal;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Defect;
import dev.gamut.base.PartitionId;
import dev.gamut.storage.journal.JournalListener.SegmentPin;
import dev.gamut.storage.journal.recovery.JournalRecovery.JournalParts;
import dev.gamut.storage.journal.segment.GroupLog;
import dev.gamut.storage.journal.segment.JournalBatchBuffer;
import dev.gamut.storage.journal.segment.JournalBatchWriter;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.storage.journal.segment.JournalFormat;
import dev.gamut.storage.journal.segment.JournalIndex;
import dev.gamut.storage.journal.segment.JournalRecordKind;
import dev.gamut.storage.journal.segment.JournalTail;
import dev.gamut.storage.journal.segment.RecordReader;
import dev.gamut.storage.journal.segment.Segment;
import dev.gamut.storage.journal.segment.SegmentPool;
import dev.gamut.storage.journal.segment.SegmentSet;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/// Frees segments strictly from the oldest on, so that a record that supersedes others, such as a
/// removal, is never lost before them.
///
/// A segment can be reused when it contains no group's latest start or state, and no entry that the
/// store, followers, deduplication or change feeds need. Each step is durable before the next:
///
/// 1. Records that are still needed are rewritten at the end of the log.
/// 2. A header advances `oldest` past the segment. Without this step, a crash during reuse would
///    leave a valid segment partly overwritten.
/// 3. The file becomes free.
///
/// On opening, the valid batches determine the oldest segment. A higher `oldest` that appears only
/// in the truncated tail is correct, but is written again before the files are reused.
final class SegmentRecycler {
  private static final Limit VACATED_A_STEP_MAX = new Limit("journal.recycled-per-step", 4, 1, 2);

  /// The minimum number of segments in the log: the active one, and its predecessor, whose last
  /// record proves that the active one exists.
  private static final int KEPT_MIN = 2;

  private final JournalConfig config;
  private final SegmentSet segments;
  private final JournalIndex index;
  private final SegmentPool supply;
  private final JournalTail tail;
  private final JournalBatchWriter writer;
  private final RecordReader reader;
  private final Consumer<JournalEvent> notices;
  private final JournalBatchBuffer batch;
  private final ArrayDeque<Segment> leaving = new ArrayDeque<>();
  private final ArrayDeque<LiveEntry> toCopy = new ArrayDeque<>();
  private final List<GroupLog> newlyDamaged = new ArrayList<>();
  private int pinsToldOf;
  private int copying;
  private long notWorthWhile;
  private boolean more;
  private long recycled;
  private long copiedBytes;

  private record LiveEntry(GroupLog log, long index, long place) {}

  SegmentRecycler(JournalParts opened, RecordReader reader, Consumer<JournalEvent> notices) {
    this.config = opened.config();
    this.segments = opened.segments();
    this.index = opened.index();
    this.supply = opened.supply();
    this.tail = opened.tail();
    this.writer = opened.writer();
    this.reader = reader;
    this.notices = notices;
    this.leaving.addAll(opened.leaving());
    this.batch = new JournalBatchBuffer(config.blockBytes(), 1024);
  }

  long recycled() {
    return recycled;
  }

  long copiedBytes() {
    return copiedBytes;
  }

  /// Returns the size of the segments that are in the log, or have left it but are not yet free.
  long usedBytes() {
    long sum = segments.bytes();
    for (Segment segment : leaving) {
      sum += segment.size;
    }
    return sum;
  }

  /// Removes unneeded segments from the start of the log, or copies needed entries out of the
  /// oldest one. Called before each sync of the journal.
  void step() throws IOException {
    more = false;
    writeDamaged();
    for (int vacated = 0; !VACATED_A_STEP_MAX.isReachedBy(vacated); vacated++) {
      if (segments.count() <= KEPT_MIN) {
        return;
      }
      Segment oldest = segments.oldest();
      if (oldest.liveEntries > 0 && !Defect.RECYCLE_TOO_EARLY.isPlanted()) {
        relieve(oldest);
        return;
      }
      if (!vacate(oldest)) {
        return;
      }
    }
  }

  /// Frees the removed segments whose removal is durable. Called after each sync of the journal.
  void synced() {
    while (!leaving.isEmpty() && leaving.peek().number < tail.statedOldest()) {
      Segment segment = leaving.remove();
      if (!segment.isLost()) {
        recycled++;
        supply.add(segment);
      }
    }
    tail.setOldest(segments.oldest().number);
  }

  /// Returns whether entries are still being copied out of the oldest segment, so that the next
  /// step should follow immediately.
  boolean wantsMore() {
    return more;
  }

  /// Returns whether a batch header must be written to record that old segments have left the log.
  /// They cannot be reused before that, and free segments are scarce.
  boolean mustStateOldest() {
    return tail.hasUnstatedOldest() && supply.count() < supply.target();
  }

  /// Repeats the request to release the oldest segment, for a listener that registered after it.
  void reportPinsAgain() {
    pinsToldOf = 0;
  }

  /// Marks a group as damaged because it has lost a record, and notifies the listeners. The next
  /// step records the damage in the log, so that it is not forgotten when the corrupt segment is
  /// recycled.
  void damaged(GroupLog log, String what) {
    if (!log.damaged) {
      log.damaged = true;
      newlyDamaged.add(log);
    }
    notices.accept(new JournalEvent.Damaged(new PartitionId(log.group), what));
  }

  /// Schedules a record of a group's damage, which is known but not yet stored in the log.
  void state(GroupLog log) {
    newlyDamaged.add(log);
  }

  private void writeDamaged() throws IOException {
    if (newlyDamaged.isEmpty()) {
      return;
    }
    if (writeHeads(newlyDamaged.stream().filter(log -> log.exists).toList())) {
      newlyDamaged.clear();
    }
  }

  private boolean isShort() {
    return !supply.isSecured(usedBytes());
  }

  /// Removes the oldest segment, which has no needed entries, from the log, after rewriting the
  /// groups' state that it contains. Returns false if that is not possible or not worthwhile yet.
  private boolean vacate(Segment oldest) throws IOException {
    long tried = JournalFormat.position(oldest.number, segments.active().number);
    if (notWorthWhile == tried && !isShort()) {
      return false;
    }
    List<GroupLog> heads = new ArrayList<>();
    long[] bytes = {0};
    index.groups().forEach(log -> bytes[0] += addIfItLivesIn(oldest.number, log, heads));
    if (bytes[0] > oldest.size / 2 && !isShort()) {
      notWorthWhile = tried;
      return false;
    }
    if (!Defect.FORGET_STATE_ON_RECYCLE.isPlanted() && !writeHeads(heads)) {
      return false;
    }
    leaving.add(segments.removeOldest());
    return true;
  }

  private static long addIfItLivesIn(int segment, GroupLog log, List<GroupLog> heads) {
    boolean lives =
        log.exists
            && (log.startSegment <= segment
                || log.stateSegment <= segment
                || log.releasedSegment <= segment);
    if (!lives) {
      return 0;
    }
    heads.add(log);
    return JournalFormat.recordSize(log.state.length() + 1);
  }

  private boolean writeHeads(List<GroupLog> heads) throws IOException {
    ByteWriter payload = new ByteWriter();
    batch.clear();
    for (GroupLog log : heads) {
      payload.clear();
      payload.bool(log.damaged).raw(log.state);
      if (!makeRoom(payload.size())) {
        return false;
      }
      batch.add(JournalRecordKind.HEAD, log.group, log.first(), payload.array(), 0, payload.size());
    }
    return flush();
  }

  /// Works toward freeing the oldest segment, which still has needed entries, once the journal is
  /// large or short of space. The entries are copied to the end of the log if they fill at most
  /// half of the segment. Beyond a further threshold, the listeners are told which groups need
  /// them.
  private void relieve(Segment oldest) throws IOException {
    if (segments.bytes() <= supply.copyForwardBytes() && !isShort()) {
      return;
    }
    release(oldest);
    if (oldest.liveBytes <= oldest.size / 2) {
      copyForward(oldest);
    }
  }

  private void release(Segment oldest) {
    if (pinsToldOf == oldest.number || (segments.bytes() <= supply.releaseBytes() && !isShort())) {
      return;
    }
    pinsToldOf = oldest.number;
    index.groups().forEach(GroupLog::release);
    List<SegmentPin> pins = new ArrayList<>();
    index.groups().forEach(log -> addPin(oldest.number, log, pins));
    if (!pins.isEmpty()) {
      pins.sort(
          Comparator.comparingLong(SegmentPin::bytes).reversed().thenComparing(SegmentPin::group));
      notices.accept(new JournalEvent.Pinned(pins));
    }
  }

  private static void addPin(int segment, GroupLog log, List<SegmentPin> pins) {
    long bytes = 0;
    long last = 0;
    for (long i = log.first(); i <= log.last(); i++) {
      long place = log.place(i);
      if (place != GroupLog.MISSING && JournalFormat.segmentOf(place) == segment) {
        last = i;
        bytes += JournalFormat.recordSize(log.length(i));
      }
    }
    if (bytes > 0) {
      PartitionId id = new PartitionId(log.group);
      pins.add(new SegmentPin(id, log.lowestHolder(), log.lowestMark(), last, bytes));
    }
  }

  /// Copies some of the oldest segment's live entries, at most a batch a step.
  private void copyForward(Segment oldest) throws IOException {
    if (copying != oldest.number) {
      copying = oldest.number;
      collect(oldest);
    }
    batch.clear();
    int count = 0;
    for (LiveEntry entry : toCopy) {
      if (!addCopy(entry, oldest)) {
        break;
      }
      count++;
    }
    if (flush()) {
      for (int i = 0; i < count; i++) {
        toCopy.remove();
      }
      more = count > 0;
    }
  }

  private void collect(Segment oldest) {
    List<LiveEntry> live = new ArrayList<>();
    index.groups().forEach(log -> addLive(oldest.number, log, live));
    live.sort(Comparator.comparingLong(LiveEntry::place));
    toCopy.clear();
    toCopy.addAll(live);
  }

  private static void addLive(int segment, GroupLog log, List<LiveEntry> live) {
    for (long i = log.first(); i <= log.last(); i++) {
      long place = log.place(i);
      if (place != GroupLog.MISSING && JournalFormat.segmentOf(place) == segment) {
        live.add(new LiveEntry(log, i, place));
      }
    }
  }

  /// Adds a copy of an entry to the batch, unless the entry is obsolete or unreadable. Returns
  /// false if the batch is full.
  private boolean addCopy(LiveEntry entry, Segment source) throws IOException {
    GroupLog log = entry.log;
    if (log.place(entry.index) != entry.place) {
      return true;
    }
    int length = log.length(entry.index);
    if (batch.length() + JournalFormat.recordSize(length) > config.batchBytesMax()) {
      return false;
    }
    int at = reader.find(source, log.group, entry.index, entry.place, length);
    if (at < 0) {
      lose(log, entry.index);
      return true;
    }
    int payloadAt = at + JournalFormat.RECORD_HEADER_SIZE;
    batch.add(JournalRecordKind.COPY, log.group, entry.index, reader.array(), payloadAt, length);
    copiedBytes += length;
    return true;
  }

  /// Records that an entry is corrupt, and marks its group as damaged.
  void lose(GroupLog log, long entryIndex) {
    log.lose(entryIndex);
    damaged(log, "entry " + entryIndex + " cannot be read");
  }

  private boolean makeRoom(int payloadLength) throws IOException {
    return batch.length() + JournalFormat.recordSize(payloadLength) <= config.batchBytesMax()
        || flush();
  }

  private boolean flush() throws IOException {
    if (batch.isEmpty()) {
      return true;
    }
    boolean written = writer.write(batch, true);
    batch.clear();
    return written;
  }
}
