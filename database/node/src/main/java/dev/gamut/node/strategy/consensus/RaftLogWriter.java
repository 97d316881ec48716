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

  /// Returns false for entries that must be dropped for lack of space. The leader resends them.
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

  /// @param step receives the `Persisted` event once the write is durable
  void persist(RaftEffect.Persist persist, Consumer<RaftEvent> step) {
    HardState state = persist.state();
    // A crash can separate the two writes. Recovery ignores a pending membership without its entry,
    // but could not detect the reverse.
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
