package dev.gamut.node.recovery;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.node.shard.Shard;
import dev.gamut.storage.journal.JournalDiskSpace;
import dev.gamut.storage.journal.RecoveredGroup;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Stores the latest journal position ([JournalPosition]) that each other node has reported. If a
/// peer restarts at an earlier position, this node can then notify it that its disk is an outdated
/// copy. Also stores the *generation* of this node's own disk: a number that rises whenever the
/// node continues from an empty or outdated disk, so that peers can tell which of two disks is
/// newer. Runs on the first loop.
///
/// Both are stored in the journal, as the state record of a reserved partition ID that has no log
/// entries:
///
///     format u8 = 1 · generation varint · count varint · (node varint · position)…
final class DiskReports {
  static final PartitionId GROUP = OlderCopyMonitor.CHANNEL;

  private static final int FORMAT = 1;

  private final Shard first;
  private final Map<NodeId, JournalPosition> reports = new TreeMap<>();

  /// The nodes whose journal position this process has received from them directly, rather than
  /// read from its own journal.
  private final Set<NodeId> live = new TreeSet<>();

  /// The nodes that have reported a new disk, which this node has not durably recorded yet.
  private final Set<NodeId> unsaved = new TreeSet<>();

  private long generation;
  private boolean isDamaged;
  private boolean isChanged;
  private long records;

  DiskReports(Shard first, @Nullable RecoveredGroup stored) {
    this.first = first;
    this.isDamaged = stored != null && stored.damaged();
    if (stored != null && !stored.state().isEmpty()) {
      try {
        generation = decode(stored.state(), reports);
      } catch (MalformedException e) {
        throw new IllegalStateException("the disk reports in the journal cannot be read", e);
      }
    }
  }

  /// Decodes the record that this class stores in the journal, and adds each peer's last reported
  /// journal position to `reports`. Returns the generation of this node's disk, a number that rises
  /// whenever the node continues from an empty or outdated disk.
  static long decode(Bytes state, Map<NodeId, JournalPosition> reports) throws MalformedException {
    ByteReader in = new ByteReader(state);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("unsupported format " + format);
    }
    long generation = in.varint();
    for (int left = in.count(18); left > 0; left--) {
      reports.put(new NodeId(in.natural()), JournalPosition.read(in));
    }
    in.finish();
    return generation;
  }

  static Bytes encode(long generation, Map<NodeId, JournalPosition> reports) {
    ByteWriter out = new ByteWriter().u8(FORMAT).varint(generation);
    out.list(reports.entrySet(), each -> each.getValue().write(out.varint(each.getKey().value())));
    return out.take();
  }

  long generation() {
    return generation;
  }

  /// Returns the number of journal records that this class has written to store its peers'
  /// positions. They do not count as progress of this node's journal.
  long records() {
    return records;
  }

  @Nullable JournalPosition of(NodeId node) {
    return reports.get(node);
  }

  boolean isLive(NodeId node) {
    return live.contains(node);
  }

  boolean isSaved(NodeId node) {
    return !unsaved.contains(node);
  }

  void saveGeneration(long next, Runnable durable) {
    generation = next;
    save(durable);
  }

  /// Records the journal position that a node has reported. A position on a new disk is saved
  /// immediately, and progress on the same disk later, by [#runMaintenance].
  ///
  /// @param saved runs once a new disk is durably recorded
  void put(NodeId node, JournalPosition position, Runnable saved) {
    JournalPosition last = reports.put(node, position);
    live.add(node);
    isChanged |= !position.equals(last);
    if (last == null || !last.isOfSameDisk(position)) {
      unsaved.add(node);
      save(
          () -> {
            if (position.isOfSameDisk(reports.getOrDefault(node, position))) {
              unsaved.remove(node);
              saved.run();
            }
          });
    }
  }

  void runMaintenance() {
    if (isChanged
        && first.appender().room() == JournalDiskSpace.OPEN
        && first.appender().isKeepingUp()) {
      save(() -> {});
    }
  }

  private void save(Runnable durable) {
    if (isDamaged) {
      first.appender().remove(GROUP);
      isDamaged = false;
    }
    isChanged = false;
    records++;
    first.appender().state(GROUP, encode(generation, reports));
    first.journal().appended();
    first.journal().onceDurable(durable);
  }
}
