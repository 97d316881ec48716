package dev.gamut.node.strategy.consensus;

import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.HardState;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftMessage;
import java.util.function.Consumer;

/// Writes Raft's entries and hard state to the journal, in an order that is safe across a crash.
final class RaftLogWriter {
  private final ReplicaHost host;
  private final LogCompaction compaction;
  private final RaftEventReporter reporter;

  /// The index of the last `LOST` entry, which records a write that a failover discarded.
  private long lastNoteIndex;

  RaftLogWriter(ReplicaHost host, LogCompaction compaction, RaftEventReporter reporter) {
    this.host = host;
    this.compaction = compaction;
    this.reporter = reporter;
  }

  /// Returns false if a received message has log entries for which the journal has no space. The
  /// follower then drops the message, and the leader resends the entries.
  boolean hasRoomFor(RaftMessage message) {
    if (!(message instanceof RaftMessage.AppendEntries append) || append.entries().isEmpty()) {
      return true;
    }
    long bytes = 0;
    for (Entry entry : append.entries()) {
      bytes += entry.sizeBytes();
    }
    return host.mayAppend(bytes);
  }

  /// Writes the entries and the hard state (term, vote and membership) that Raft asks to persist.
  ///
  /// @param step receives the `Persisted` event once the write is durable
  void persist(RaftEffect.Persist persist, Consumer<RaftEvent> step) {
    HardState state = persist.state();
    // Write an uncommitted membership before its log entry, because a crash can separate the two
    // writes. Recovery ignores such a membership without its entry, but could not detect the
    // reverse.
    if (state != null && state.hasPendingMembers()) {
      compaction.persist(state);
    }
    for (Entry entry : persist.entries()) {
      reporter.appended(entry);
      if (entry.kind() == Entry.Kind.LOST) {
        lastNoteIndex = entry.index();
      }
      host.logEntry(entry.index(), entry::write);
    }
    if (state != null && !state.hasPendingMembers()) {
      compaction.persist(state);
    }
    host.onceDurable(
        () -> {
          reporter.durable(persist);
          step.accept(new RaftEvent.Persisted(persist.sequence()));
        });
  }

  long lastNoteIndex() {
    return lastNoteIndex;
  }
}
