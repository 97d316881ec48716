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

/// Watches the replicas of a node from outside: where a simulation checks its invariants. A server
/// has none.
public interface ReplicaObserver {
  /// A term, and who got the vote in it.
  record Ballot(long term, @Nullable NodeId vote) {}

  /// From this index on, up to the next run, all entries are of this term.
  record Run(long firstIndex, long term) {}

  /// The records with which a replica begins.
  ///
  /// @param runs of the log; the first is the position behind which it begins
  /// @param installing whether it is to be built anew from others, and holds nothing
  /// @param behind whether it knows that it lost something it had acknowledged
  record Found(
      Ballot ballot,
      List<Run> runs,
      long lastIndex,
      long appliedIndex,
      boolean installing,
      boolean behind) {
    public Found {
      runs = List.copyOf(runs);
    }
  }

  /// A replica begins with what the last process left, or is about to be built anew from others.
  void started(PartitionId partition, Found found);

  /// An entry goes to the journal; one at or below the last replaces the log from there.
  void appended(PartitionId partition, LogEntry entry);

  /// One write of the log is durable, as the journal says: entries as in [#appended], and the term
  /// and vote beside them unless they are as before.
  void durable(PartitionId partition, List<LogEntry> entries, @Nullable Ballot ballot);

  /// That the log begins anew behind a position, whose term this is, goes to the journal: after a
  /// snapshot, or empty at 0.
  void restarted(PartitionId partition, long index, long term);

  /// The journal says that the log begins anew so. What was written before is durable before.
  void restartedDurably(PartitionId partition, long index, long term);

  /// An entry's changes are in the store, and this came of it.
  void applied(PartitionId partition, LogEntry entry, Result result);

  /// The log of a replica says from this index on that these vote, unless that is taken back.
  void members(PartitionId partition, long index, Voters voters);

  /// A replica has ended, and its node forgets all of it.
  ///
  /// @param exists whether the partition still does, on other nodes
  void removed(PartitionId partition, boolean exists);

  /// This node asks for votes in a new term.
  void stands(PartitionId partition, long term, Voters voters);

  /// This node leads from now on, elected by these voters.
  void leads(PartitionId partition, long term, Voters voters);

  /// The voters of a Raft configuration.
  ///
  /// @param outgoing in a joint configuration, the voter that the last one replaces
  record Voters(List<NodeId> nodes, @Nullable NodeId outgoing) {
    /// Returns whether the voters with some property are a majority, before and after a swap.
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

  /// A linearizable read begins; the id is not used again by this replica.
  void readAsked(PartitionId partition, long id);

  /// A read that began may be served from the state at this index, or a later one.
  void readConfirmed(PartitionId partition, long id, long index);

  /// A replica of a leaderless partition has made a write of what its caller asked, durably; the
  /// same again whenever it is applied again.
  ///
  /// @param superseded what the write says that it has seen of the key
  void coordinated(
      PartitionId partition, Bytes encodedKey, Item.Sibling sibling, Frontier superseded);

  /// A replica of a single-leader partition notes a write as lost.
  ///
  /// @param wasExpected whether its status said that something of then may be lost
  void lost(PartitionId partition, Version version, boolean wasExpected);

  /// A replica of a leaderless partition has found that another differs from it where it must not.
  void differs(PartitionId partition, String what);

  /// Returns the observer of the irreversible steps that no replicated log records.
  StepObserver steps();
}
