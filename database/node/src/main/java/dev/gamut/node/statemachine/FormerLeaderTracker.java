package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.Store;
import dev.gamut.wire.LossRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Tracks which former leaders of a single-leader partition may have acknowledged writes that the
/// current log lacks, and have not yet reported them. For each, it records the period in which
/// those writes may have occurred. It also records the leaders that have lost their disk, and so
/// can never report. This is replicated state, changed only by applied entries.
///
/// The record `former/NODE` is `node varint · after ms varint · replaced at ms varint`; node 0 has
/// the current leader. `gone/INDEX` has the same value for a former leader whose disk was lost.
final class FormerLeaderTracker {
  private static final int NODES_MAX = 1_000;
  private static final int LOST_DISKS_MAX = 100;
  static final long LOST_DISK_RETENTION_MILLIS = 30 * 24 * 3_600_000L;

  /// The special record number under which the current leader is stored. The other records are
  /// numbered by the node IDs of former leaders.
  private static final long LEADER = 0;

  private final PartitionDescriptor descriptor;

  /// The period in which each former leader may have acknowledged lost writes, by node id.
  private final BoundedRecordSet open;

  /// The periods in which writes may have been lost by former leaders that have lost their disk,
  /// and so can never report them. Each is stored under the index of the log entry that reported
  /// the disk loss.
  private final BoundedRecordSet lostDisks;

  FormerLeaderTracker(PartitionDescriptor descriptor) {
    this.descriptor = descriptor;
    this.open = new BoundedRecordSet(descriptor, "former", NODES_MAX);
    this.lostDisks = new BoundedRecordSet(descriptor, "gone", LOST_DISKS_MAX);
  }

  /// Applies a log entry in which a replica states that it follows the current leader, and has no
  /// more lost writes to report. The replica no longer counts as a former leader that has yet to
  /// report.
  ///
  /// @param before the position of the preceding entry
  void joined(LogEntry.Joined joined, LogEntry entry, AppliedPosition before, Store.Batch batch) {
    if (entry.term() != before.term()) {
      leaderChanged(joined, entry, before, batch);
    }
    Bytes range = open.remove(joined.node().value(), batch);
    if (range != null && joined.hasLostLog() && !Defect.FORGET_LOST_DISK.isPlanted()) {
      lostDisks.put(entry.index(), range, batch);
    }
  }

  /// Records a change of leader, and the period in which the previous leader may have acknowledged
  /// writes that this log lacks. If the log skips a term, the period is recorded for every voter,
  /// because any of them may have led in that term. The period extends back over those of earlier
  /// leaders that are still recorded, because their reports of lost writes may have reached only
  /// the previous leader's log.
  private void leaderChanged(
      LogEntry.Joined next, LogEntry entry, AppliedPosition before, Store.Batch batch) {
    Bytes leader = open.remove(LEADER, batch);
    long own = Math.max(before.time().millis(), next.known().millis());
    long after =
        open.all().values().stream()
            .mapToLong(each -> range(each).afterMillis())
            .reduce(own, Math::min);
    if (leader != null && !Defect.FORGET_FORMER_LEADER.isPlanted()) {
      openRange(range(leader).node(), after, entry, batch);
    }
    if (entry.term() > before.term() + 1) {
      List<NodeId> voters = next.voters().isEmpty() ? descriptor.replicas() : next.voters();
      voters.forEach(node -> openRange(node, after, entry, batch));
    }
    open.put(LEADER, encode(next.node(), 0, 0), batch);
  }

  private void openRange(NodeId former, long afterMillis, LogEntry until, Store.Batch batch) {
    if (!open.all().containsKey((long) former.value())) {
      open.put(former.value(), encode(former, afterMillis, until.time().millis()), batch);
    }
  }

  private static Bytes encode(NodeId node, long afterMillis, long untilMillis) {
    return new ByteWriter(24).varint(node.value()).varint(afterMillis).varint(untilMillis).take();
  }

  private LossRange range(Bytes record) {
    ByteReader in = new ByteReader(record);
    try {
      return new LossRange(
          descriptor.id(), new NodeId(in.natural()), false, in.varint(), in.varint());
    } catch (MalformedException e) {
      throw new IllegalStateException("a former leader cannot be read", e);
    }
  }

  List<LossRange> ranges(long nowMillis) {
    List<LossRange> ranges = new ArrayList<>();
    for (Map.Entry<Long, Bytes> record : open.all().entrySet()) {
      if (record.getKey() != LEADER) {
        ranges.add(range(record.getValue()));
      }
    }
    for (Bytes record : lostDisks.all().values()) {
      LossRange range = range(record).asGone();
      if (range.untilMillis() > nowMillis - LOST_DISK_RETENTION_MILLIS) {
        ranges.add(range);
      }
    }
    return ranges;
  }

  /// Returns whether any former leader has yet to report which of its acknowledged writes the
  /// current log lacks.
  boolean awaitsReport() {
    return open.all().size() > (open.all().containsKey(LEADER) ? 1 : 0);
  }

  /// Returns whether a former leader that has not reported its lost writes may have acknowledged a
  /// write at a given time. That includes leaders that have left the group, which may still report.
  boolean mayHaveWritten(HybridTime time) {
    return Stream.concat(
            open.all().entrySet().stream().filter(record -> record.getKey() != LEADER),
            lostDisks.all().entrySet().stream())
        .anyMatch(record -> range(record.getValue()).afterMillis() <= time.millis());
  }

  /// Returns the sets of records that store the former leaders, for loading and for snapshots.
  List<BoundedRecordSet> records() {
    return List.of(open, lostDisks);
  }
}
