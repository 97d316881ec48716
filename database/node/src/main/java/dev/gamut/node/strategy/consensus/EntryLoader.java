package dev.gamut.node.strategy.consensus;

import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/// Reads entries back from the journal that the core has no longer in memory.
final class EntryLoader {
  private EntryLoader() {}

  /// @param isInLog whether the log has an entry, asked when the journal has answered: meanwhile it
  ///   may have been cut, or given up for a snapshot, or the replica may have ended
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
                new RaftEvent.EntriesLoaded(load.from(), TermReader.decode(load.from(), records)));
          }
        });
  }
}
