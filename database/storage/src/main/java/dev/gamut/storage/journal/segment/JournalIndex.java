package dev.gamut.storage.journal.segment;

import static dev.gamut.storage.journal.segment.JournalFormat.RECORD_HEADER_SIZE;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The in-memory index of all groups and the journal positions of their entries.
///
/// It processes each batch twice. Before the write, it assigns each record a sequence number, and
/// binds its checksum to its position. After the write, it applies the records to the index. If the
/// write fails, the first step can be undone.
public final class JournalIndex {
  private final JournalGroupTable groups = new JournalGroupTable();
  private final SegmentSet segments;
  private final long journal;
  private @Nullable GroupLog[] touched = new @Nullable GroupLog[64];

  public JournalIndex(SegmentSet segments, long journal) {
    this.segments = segments;
    this.journal = journal;
  }

  public JournalGroupTable groups() {
    return groups;
  }

  public GroupLog groupOf(long group) {
    GroupLog log = groups.get(group);
    if (log == null) {
      log = new GroupLog(group, segments);
      groups.add(log);
    }
    return log;
  }

  /// Assigns sequence numbers to a batch's records, and binds their checksums to the position at
  /// which the batch will be written.
  void stamp(JournalBatchBuffer batch, int segment, int offset) {
    byte[] bytes = batch.array();
    if (touched.length < batch.count()) {
      touched = new @Nullable GroupLog[batch.count() * 2];
    }
    int shift = offset + JournalFormat.BATCH_HEADER_SIZE - batch.recordsAt();
    GroupLog log = null;
    int n = 0;
    for (int at = batch.recordsAt(); n < batch.count(); at = next(bytes, at)) {
      int stamp = 0;
      JournalRecordKind kind = kind(bytes, at);
      if (kind == JournalRecordKind.ROLL) {
        touched[n++] = null;
      } else {
        long group = JournalFormat.group(bytes, at);
        if (log == null || log.group != group) {
          log = groupOf(group);
        }
        touched[n++] = log;
        stamp = stamp(log, segment, at + shift);
        plan(log, kind, JournalFormat.index(bytes, at));
      }
      JournalFormat.INT.set(bytes, at + 4, stamp);
      toggleMask(bytes, at, segment, at + shift);
    }
  }

  /// Undoes [#stamp], so that a batch can be written at another position.
  void unstamp(JournalBatchBuffer batch, int segment, int offset) {
    byte[] bytes = batch.array();
    int shift = offset + JournalFormat.BATCH_HEADER_SIZE - batch.recordsAt();
    int n = 0;
    for (int at = batch.recordsAt(); n < batch.count(); at = next(bytes, at)) {
      toggleMask(bytes, at, segment, at + shift);
      GroupLog log = touched[n++];
      if (log != null) {
        log.forgetPlan();
      }
    }
  }

  /// Updates the index with the records of a batch that was written at the given position.
  void apply(JournalBatchBuffer batch, int segment, int offset) {
    byte[] bytes = batch.array();
    int shift = offset + JournalFormat.BATCH_HEADER_SIZE - batch.recordsAt();
    int n = 0;
    for (int at = batch.recordsAt(); n < batch.count(); at = next(bytes, at)) {
      GroupLog log = touched[n++];
      if (log != null) {
        apply(log, bytes, at, JournalFormat.position(segment, at + shift));
      }
    }
    for (int i = 0; i < n; i++) {
      GroupLog log = touched[i];
      if (log != null) {
        log.forgetPlan();
        if (!log.exists && groups.get(log.group) == log) {
          groups.remove(log.group);
        }
      }
    }
    Arrays.fill(touched, 0, n, null);
  }

  private static int stamp(GroupLog log, int segment, int offset) {
    int stamp =
        log.nextExists
            ? JournalFormat.nextSequence(log.nextSequence)
            : JournalFormat.firstStamp(segment, offset);
    log.nextExists = true;
    log.nextSequence = stamp & JournalFormat.SEQUENCE_MASK;
    return stamp;
  }

  /// Computes the range of indexes that a group's log will have after a record is written. Fails if
  /// an entry would leave a gap in the log.
  private static void plan(GroupLog log, JournalRecordKind kind, long index) {
    switch (kind) {
      case ENTRY -> {
        Invariant.check(
            index <= log.nextLast + 1,
            "group %d: entry %d where at most %d can follow",
            log.group,
            index,
            log.nextLast + 1);
        log.nextFirst = Math.min(log.nextFirst, index);
        log.nextLast = index;
      }
      case START -> {
        log.nextFirst = Math.max(log.nextFirst, index);
        log.nextLast = Math.max(log.nextLast, log.nextFirst - 1);
      }
      case REMOVE -> {
        log.nextExists = false;
        log.nextFirst = 1;
        log.nextLast = 0;
      }
      case STATE, HEAD, COPY, ROLL -> {}
    }
  }

  private void apply(GroupLog log, byte[] bytes, int at, long place) {
    int segment = JournalFormat.segmentOf(place);
    if (!log.exists) {
      log.exists = true;
      log.startKnown = true;
      log.startSegment = segment;
      log.stateSegment = segment;
    }
    log.sequence = JournalFormat.sequence(bytes, at);
    long index = JournalFormat.index(bytes, at);
    int length = JournalFormat.payloadLength(bytes, at);
    switch (kind(bytes, at)) {
      case ENTRY -> log.append(index, place, length);
      case COPY -> log.replace(index, place, length);
      case STATE -> {
        log.state = payload(bytes, at, 0, length);
        log.stateSegment = segment;
      }
      case START -> log.start(index, segment);
      case HEAD -> {
        log.startSegment = segment;
        log.stateSegment = segment;
        log.releasedSegment = Integer.MAX_VALUE;
      }
      case REMOVE -> log.remove();
      case ROLL -> throw Invariant.unreachable("a roll call belongs to no group");
    }
  }

  public static Bytes payload(byte[] bytes, int at, int skip, int length) {
    int from = at + RECORD_HEADER_SIZE + skip;
    return Bytes.wrap(Arrays.copyOfRange(bytes, from, from + length - skip));
  }

  private void toggleMask(byte[] bytes, int at, int segment, int offset) {
    int mask = JournalFormat.mask(journal, segment, offset, JournalFormat.stamp(bytes, at));
    JournalFormat.INT.set(bytes, at, (int) JournalFormat.INT.get(bytes, at) ^ mask);
  }

  private static JournalRecordKind kind(byte[] bytes, int at) {
    JournalRecordKind kind = JournalRecordKind.of(JournalFormat.kindCode(bytes, at));
    if (kind == null) {
      throw Invariant.unreachable("a record of our own of no kind");
    }
    return kind;
  }

  private static int next(byte[] bytes, int at) {
    return at + JournalFormat.recordSize(JournalFormat.payloadLength(bytes, at));
  }
}
