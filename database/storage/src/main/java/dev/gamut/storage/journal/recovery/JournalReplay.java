package dev.gamut.storage.journal.recovery;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.storage.journal.recovery.JournalRecovery.EntryEpoch;
import dev.gamut.storage.journal.segment.GroupLog;
import dev.gamut.storage.journal.segment.JournalFormat;
import dev.gamut.storage.journal.segment.JournalIndex;
import dev.gamut.storage.journal.segment.JournalRecordKind;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Rebuilds the index from the records of the log, and determines which groups have lost records.
/// Those neither vote nor serve requests until they are rebuilt.
///
/// A group's records are numbered, so the next record reveals a missing one. Every segment also
/// starts with a roll call of all groups and their latest numbers. A group that appears neither in
/// a record nor in a roll call after a corrupt region may have lost its last records there, and
/// counts as damaged.
public final class JournalReplay {
  private final JournalIndex index;
  private final EntryEpoch epochs;
  private final List<String> damage = new ArrayList<>();
  private final Map<Long, Integer> roll = new LinkedHashMap<>();
  private long rollChunk;
  private boolean hadRoll;
  private boolean rollIsWhole;
  private int badPlaces;
  private int badPlacesExplained;
  private boolean isEndDoubtful;
  private long records;

  JournalReplay(JournalIndex index, EntryEpoch epochs) {
    this.index = index;
    this.epochs = epochs;
  }

  List<String> damage() {
    return damage;
  }

  long records() {
    return records;
  }

  /// Whether a corrupt region may have contained groups that appear nowhere else.
  boolean isUnexplained() {
    return badPlacesExplained < badPlaces || isEndDoubtful;
  }

  boolean isEndDoubtful() {
    return isEndDoubtful;
  }

  void segmentBegins() {
    rollIsWhole = false;
  }

  /// Whether the segment read last has its roll call.
  boolean rollIsWhole() {
    return rollIsWhole;
  }

  /// Notes that data is lost between the preceding records and the following ones.
  void badPlace(String what) {
    badPlaces++;
    damage.add(what);
  }

  /// Notes that only a roll call is lost.
  void badRollCall(String what) {
    damage.add(what);
  }

  /// Notes that the last batches of an earlier process may be lost without a trace.
  void doubtfulEnd() {
    isEndDoubtful = true;
    damage.add("an unreadable sector at the end of the log was replaced by zeros");
  }

  void record(byte[] bytes, int at, long place) {
    records++;
    JournalRecordKind kind = JournalRecordKind.of(JournalFormat.kindCode(bytes, at));
    if (kind == JournalRecordKind.ROLL) {
      rollCall(bytes, at);
      return;
    }
    GroupLog log = index.groupOf(JournalFormat.group(bytes, at));
    boolean follows = follow(log, bytes, at, JournalFormat.segmentOf(place));
    if (kind != null) {
      apply(log, kind, follows, bytes, at, place);
    }
    if (!log.exists) {
      index.groups().remove(log.group);
    }
  }

  /// Classifies every group after the whole log has been read. Returns the newly damaged ones.
  List<GroupLog> judge() {
    List<GroupLog> news = new ArrayList<>();
    index.groups().forEach(log -> judge(log, news));
    return news;
  }

  private void judge(GroupLog log, List<GroupLog> news) {
    if (log.provenPast < badPlaces) {
      damaged(log, "may have lost its last records in a corrupt region");
    } else if (!log.startKnown) {
      damaged(log, "has lost the record of its start");
    } else if (log.hasHoles()) {
      damaged(log, "has lost entries");
    }
    log.startKnown = true;
    log.forgetPlan();
    if (log.damaged && !log.damageStated) {
      news.add(log);
    }
  }

  private void damaged(GroupLog log, String what) {
    if (!log.damaged) {
      log.damaged = true;
      damage.add(new PartitionId(log.group) + " " + what);
    }
  }

  /// Whether the record is the next one of its group.
  private boolean follow(GroupLog log, byte[] bytes, int at, int segment) {
    int sequence = JournalFormat.sequence(bytes, at);
    boolean follows = log.exists && sequence == JournalFormat.nextSequence(log.sequence);
    if (JournalFormat.isFirst(bytes, at)) {
      // The group begins; if it was there already, its removal is what was lost.
      log.remove();
      log.startKnown = true;
      log.startSegment = segment;
      log.stateSegment = segment;
      follows = true;
    } else if (!log.exists && !hadRoll && badPlaces == 0) {
      follows = true;
    } else if (!follows) {
      damaged(log, "is missing records before number " + sequence);
    }
    log.exists = true;
    log.sequence = sequence;
    log.provenPast = badPlaces;
    return follows;
  }

  private void apply(
      GroupLog log, JournalRecordKind kind, boolean follows, byte[] bytes, int at, long place) {
    int segment = JournalFormat.segmentOf(place);
    long entry = JournalFormat.index(bytes, at);
    int length = JournalFormat.payloadLength(bytes, at);
    switch (kind) {
      case ENTRY -> {
        if (!follows && entry > log.last() + 1) {
          log.start(entry, segment);
        }
        log.append(entry, place, length);
        log.setEpoch(entry, epoch(bytes, at, length));
      }
      case COPY -> {
        log.replace(entry, place, length);
        log.setEpoch(entry, epoch(bytes, at, length));
      }
      case STATE -> {
        log.state = JournalIndex.payload(bytes, at, 0, length);
        log.stateSegment = segment;
      }
      case START -> log.start(entry, segment);
      case HEAD -> {
        log.start(entry, segment);
        log.state = JournalIndex.payload(bytes, at, 1, length);
        log.startSegment = segment;
        log.stateSegment = segment;
        log.damageStated = bytes[at + JournalFormat.RECORD_HEADER_SIZE] != 0;
        log.damaged |= log.damageStated;
      }
      case REMOVE -> log.remove();
      case ROLL -> {}
    }
  }

  private long epoch(byte[] bytes, int at, int length) {
    return epochs.of(Bytes.wrap(bytes, at + JournalFormat.RECORD_HEADER_SIZE, length));
  }

  private void rollCall(byte[] bytes, int at) {
    long chunk = JournalFormat.index(bytes, at);
    if (chunk == 0) {
      roll.clear();
      rollChunk = 0;
    }
    if (chunk != rollChunk++) {
      return;
    }
    Bytes payload = JournalIndex.payload(bytes, at, 0, JournalFormat.payloadLength(bytes, at));
    try {
      ByteReader reader = new ByteReader(payload);
      boolean isLast = reader.bool();
      for (int left = reader.count(2); left > 0; left--) {
        roll.put(reader.varint(), (int) reader.varint());
      }
      if (isLast) {
        compareWithRoll();
      }
    } catch (MalformedException e) {
      badRollCall("invalid roll call record: " + e.getMessage());
    }
  }

  private void compareWithRoll() {
    List<Long> gone = new ArrayList<>();
    index.groups().forEach(log -> addIfGone(log, gone));
    gone.forEach(group -> index.groupOf(group).remove());
    gone.forEach(group -> index.groups().remove(group));
    for (Map.Entry<Long, Integer> named : roll.entrySet()) {
      GroupLog log = index.groupOf(named.getKey());
      if (!log.exists && (hadRoll || badPlaces > 0)) {
        damaged(log, "has lost its first records");
      } else if (log.exists && log.sequence != named.getValue()) {
        damaged(log, "is missing records before a roll call record");
      }
      log.exists = true;
      log.sequence = named.getValue();
      log.provenPast = badPlaces;
    }
    hadRoll = true;
    rollIsWhole = true;
    badPlacesExplained = badPlaces;
  }

  private void addIfGone(GroupLog log, List<Long> gone) {
    if (log.exists && !roll.containsKey(log.group)) {
      gone.add(log.group);
    }
  }
}
