package dev.gamut.node.strategy.replica;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Observes the replicas of a node, so that a simulation can check invariants. A server has none.
public interface ReplicaObserver {
  /// A term, and the node that received this replica's vote in it.
  record Ballot(long term, @Nullable NodeId vote) {}

  /// A sequence of consecutive log entries with the same term. It starts at `firstIndex`, and
  /// extends to the start of the next run.
  record Run(long firstIndex, long term) {}

  /// The recovered state with which a replica starts.
  ///
  /// @param runs the terms of the log; the first run is the position after which the log starts
  /// @param installing whether the replica is empty and waits to be rebuilt
  /// @param behind whether the replica knows that it lost acknowledged data
  record RecoveredState(
      Ballot ballot,
      List<Run> runs,
      long lastIndex,
      long appliedIndex,
      boolean installing,
      boolean behind) {
    public RecoveredState {
      runs = List.copyOf(runs);
    }
  }

  /// A replica starts, with its recovered state or in order to be rebuilt.
  void started(PartitionId partition, RecoveredState found);

  /// Reports that an entry was submitted to the journal. If its index already exists, it overwrites
  /// the log from that index on.
  void appended(PartitionId partition, LogEntry entry);

  /// The journal reports a write as durable: entries as in [#appended], and the term and vote, or
  /// null if the write does not include them.
  void durable(PartitionId partition, List<LogEntry> entries, @Nullable Ballot ballot);

  /// Reports that the replica has asked the journal to discard its log and continue after the given
  /// position. The position is that of a Raft snapshot, or 0 for an empty log.
  void restarted(PartitionId partition, long index, long term);

  /// Reports that the journal has durably discarded the replica's log, which continues after the
  /// given position. All earlier journal writes are durable too.
  void restartedDurably(PartitionId partition, long index, long term);

  /// Reports that a log entry was applied with this result, and that its changes are in the store.
  void applied(PartitionId partition, LogEntry entry, Result result);

  /// Reports that a replica's log specifies these Raft voters from this index on, unless the entry
  /// is overwritten.
  void members(PartitionId partition, long index, Voters voters);

  /// A replica is closed, and its node deletes all its state.
  ///
  /// @param exists whether the partition still exists on other nodes
  void removed(PartitionId partition, boolean exists);

  /// This node requests votes in a new term.
  void campaigns(PartitionId partition, long term, Voters voters);

  /// This node has become the leader, elected by these voters.
  void leads(PartitionId partition, long term, Voters voters);

  /// The voters of a Raft configuration.
  ///
  /// @param outgoing while one voter replaces another (a joint configuration), the voter that the
  ///   last of `nodes` replaces; otherwise null
  record Voters(List<NodeId> nodes, @Nullable NodeId outgoing) {
    /// Returns whether the voters that satisfy `counts` are a majority. While one voter replaces
    /// another, they must be a majority of both the old and the new voters.
    public boolean isQuorum(Predicate<NodeId> counts) {
      return isMajorityWithout(outgoing, counts)
          && (outgoing == null || isMajorityWithout(nodes.getLast(), counts));
    }

    private boolean isMajorityWithout(@Nullable NodeId excluded, Predicate<NodeId> counts) {
      int balance = 0;
      for (NodeId node : nodes) {
        if (!node.equals(excluded)) {
          balance += counts.test(node) ? 1 : -1;
        }
      }
      return balance > 0;
    }

    @Override
    public String toString() {
      return nodes + (outgoing == null ? "" : " replacing " + outgoing);
    }
  }

  /// A linearizable read starts. The replica does not reuse the ID.
  void readRequested(PartitionId partition, long id);

  /// Raft has confirmed that the linearizable read `id` may be served from the state at this log
  /// index, or a later one.
  void readConfirmed(PartitionId partition, long id, long index);

  /// A leaderless replica has durably logged a write that it coordinates. This is reported again
  /// whenever the write is reapplied.
  ///
  /// @param superseded the versions of the key that the write replaces
  void coordinated(
      PartitionId partition, Bytes encodedKey, Item.Sibling sibling, Frontier superseded);

  /// A single-leader replica records a write as lost.
  ///
  /// @param wasExpected whether the replica's status had reported that writes from that time might
  ///   be lost
  void lost(PartitionId partition, Version version, boolean wasExpected);

  /// A leaderless replica has found that another replica is inconsistent with it.
  void differs(PartitionId partition, String description);

  /// Returns the observer of irreversible actions that appear in no replicated log, such as
  /// acknowledging a write or discarding tombstones.
  IrreversibleStepObserver steps();
}
