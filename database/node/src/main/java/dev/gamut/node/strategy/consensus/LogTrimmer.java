package dev.gamut.node.strategy.consensus;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.strategy.replica.Applier;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent;
import java.util.List;
import java.util.function.Consumer;

/// Truncates a Raft log as far as [LogCompaction#limit] allows, but retains the entries that a
/// follower will need after it has installed a snapshot ([Raft#firstRetainedIndex]). If the journal
/// needs their space, they move to the [LogArchive]. Raft still considers them part of its log, and
/// loads them from there.
final class LogTrimmer {
  private static final RarePath EARLY_ARCHIVE = new RarePath("consensus.early-archive");

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final LogCompaction compaction;
  private final LogArchive archive;
  private final Consumer<RaftEvent> step;

  /// The index up to which the entries of Raft's log have been truncated from the journal, and
  /// exist only in the [LogArchive]; 0 if there are no such entries.
  private long archivedUpTo;

  private boolean isClosed;

  /// Creates the component that truncates one replica's Raft log.
  ///
  /// @param pageBytes how many bytes of entries are moved from the journal to the archive at a time
  LogTrimmer(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      LogCompaction compaction,
      int pageBytes,
      Consumer<RaftEvent> step) {
    this.host = host;
    this.descriptor = descriptor;
    this.compaction = compaction;
    this.archive = new LogArchive(host, descriptor, pageBytes);
    this.step = step;
    archive.deleteLeftovers();
  }

  void runMaintenance(Raft raft, Applier applier) {
    long retained = firstRetained(raft);
    if (retained == 0 || (!archive.isEmpty() && retained >= archive.end())) {
      dropArchive();
    }
    long limit = compaction.limit(raft);
    if (retained != 0) {
      limit = Math.min(limit, Math.max(retained, archive.end()) - 1);
    }
    AppliedPosition point = applier.truncate(limit);
    if (!raft.isInstalling()
        && point != null
        && point.index() >= raft.firstIndex()
        && point.index() > archivedUpTo) {
      truncate(point);
    }
    if (retained != 0 && (host.logPressure() > 0 || EARLY_ARCHIVE.isTaken())) {
      archive.extend(retained, applier.position().index());
    }
  }

  /// Returns the index of the first log entry to retain for a follower that is receiving a
  /// snapshot, and will need the entries after it. Returns 0 if no follower needs any, or if
  /// neither the journal nor the archive has space for them.
  private long firstRetained(Raft raft) {
    long retained = raft.firstRetainedIndex();
    if (retained == 0) {
      return 0;
    }
    String obstacle = archive.isEmpty() && host.logPressure() == 0 ? "" : archive.obstacle();
    if (obstacle.isEmpty()) {
      return retained;
    }
    host.event(LogLine.of("log-archive-failed", "partition", descriptor.id(), "reason", obstacle));
    return 0;
  }

  private void truncate(AppliedPosition point) {
    compaction.truncate(point);
    if (!archive.isEmpty() && point.index() >= archive.first()) {
      archivedUpTo = point.index();
      step.accept(new RaftEvent.Compact(archive.first() - 1));
    } else {
      step.accept(new RaftEvent.Compact(point.index()));
    }
  }

  private void dropArchive() {
    long upTo = archivedUpTo;
    discardArchive();
    if (upTo > 0) {
      step.accept(new RaftEvent.Compact(upTo));
    }
  }

  /// Discards the archived entries when a snapshot starts to replace the whole log. Raft need not
  /// be notified, because it drops those entries anyway.
  void discardArchive() {
    archivedUpTo = 0;
    archive.clear();
  }

  /// Loads entries from the archive or the journal.
  void load(RaftEffect.LoadEntries load, Raft raft) {
    if (load.from() <= archivedUpTo) {
      archive.read(
          load.from(), load.toExclusive(), load.bytesMax(), records -> loaded(load, records));
      return;
    }
    RaftEntryLoader.load(
        host,
        load,
        index -> isInJournal(index, raft),
        event -> {
          // The entries may have moved to the archive during the read.
          if (load.from() <= archivedUpTo && !isClosed) {
            load(load, raft);
          } else {
            step.accept(event);
          }
        });
  }

  private void loaded(RaftEffect.LoadEntries load, List<Bytes> records) {
    step.accept(
        new RaftEvent.EntriesLoaded(load.from(), RaftTermReader.decode(load.from(), records)));
  }

  private boolean isInJournal(long index, Raft raft) {
    return !isClosed
        && !raft.isInstalling()
        && index > archivedUpTo
        && index >= raft.firstIndex()
        && index <= raft.lastIndex();
  }

  void close() {
    isClosed = true;
    archive.close();
  }
}
