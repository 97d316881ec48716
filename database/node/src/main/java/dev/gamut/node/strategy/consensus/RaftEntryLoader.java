package dev.gamut.node.strategy.consensus;

import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// Reads entries from the journal that Raft no longer has in memory.
final class RaftEntryLoader {
  private RaftEntryLoader() {}

  /// Reads the requested entries and passes them to Raft through `step`. If the journal is missing
  /// an entry that the log should contain, reports the log as lost instead.
  ///
  /// @param isInLog tests whether the log still contains an index when the read completes. The log
  ///   may have been truncated or replaced by a snapshot, or the replica may have been closed
  static void load(
      ReplicaHost host,
      RaftEffect.LoadEntries load,
      LongPredicate isInLog,
      Consumer<RaftEvent> step) {
    host.readLog(
        load.from(),
        load.toExclusive(),
        load.bytesMax(),
        records -> {
          if (records.isEmpty() && isInLog.test(load.from())) {
            host.logLost("entry " + load.from() + " cannot be read");
          } else {
            step.accept(
                new RaftEvent.EntriesLoaded(
                    load.from(), RaftTermReader.decode(load.from(), records)));
          }
        });
  }
}
