package dev.gamut.simulation.invariant;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.replica.IrreversibleStepObserver.LeaderlessProgress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// Checks the steps after which a leaderless partition relies on other copies of a write:
///
/// - a tombstone or a hint is discarded only when every replica has seen the write;
/// - an atomic read returns a write only when enough replicas have seen it;
/// - a partition is synchronized only when every replica has the writes from before a change of W;
/// - a replica is rebuilt without force only if that leaves a member of every write quorum intact;
/// - a replica leaves only when the remaining replicas of its site have seen all of its writes;
/// - a replica joins only when it has seen what the replicas of its site had when the move began.
///
/// A node counts for every write that it has ever had durable, because the others cannot know of a
/// later loss.
final class LeaderlessPreconditions {
  private static final LeaderlessProgress NONE =
      new LeaderlessProgress(Frontier.EMPTY, Frontier.EMPTY, 0, 0);

  private final CommittedCatalog catalog;
  private final Map<Replica, LeaderlessProgress> highest = new HashMap<>();

  /// What the current replica of each node has seen, if its disk cannot lose data.
  private final Map<Replica, Frontier> retained = new HashMap<>();

  /// The same when the catalog started an epoch.
  private final Map<ReplicaInEpoch, Frontier> atEpochStart = new HashMap<>();

  private final Map<PartitionId, Synchronization> synchronizations = new HashMap<>();

  /// @param writes what each replica had at the start, by its origin
  private record Synchronization(long since, Map<Long, Frontier> writes) {}

  private record Replica(PartitionId partition, NodeId node) {}

  private record ReplicaInEpoch(PartitionId partition, NodeId node, long epoch) {}

  LeaderlessPreconditions(CommittedCatalog catalog) {
    this.catalog = catalog;
  }

  /// Returns the furthest state that a node has ever reached.
  LeaderlessProgress progress(PartitionId partition, NodeId node) {
    return highest.getOrDefault(new Replica(partition, node), NONE);
  }

  void progressed(PartitionId partition, NodeId node, LeaderlessProgress now, boolean mayLose) {
    LeaderlessProgress before = progress(partition, node);
    Replica replica = new Replica(partition, node);
    highest.put(
        replica,
        new LeaderlessProgress(
            before.seen().join(now.seen()).join(now.unlisted()),
            before.unlisted().join(now.unlisted()),
            Math.max(before.lockedFor(), now.lockedFor()),
            Math.max(before.openedFor(), now.openedFor())));
    if (mayLose) {
      retained.remove(replica);
    } else {
      retained.put(replica, now.seen());
    }
  }

  /// The catalog has started another epoch of a partition.
  void described(PartitionDescriptor before, PartitionDescriptor after) {
    for (NodeId node : before.participants()) {
      Replica replica = new Replica(after.id(), node);
      Frontier seen = retained.get(replica);
      if (before.originOf(node) != after.originOf(node)) {
        retained.remove(replica);
      } else if (seen != null) {
        atEpochStart.put(new ReplicaInEpoch(after.id(), node, after.epoch()), seen);
      }
    }
  }

  /// Follows a table into the next version of the catalog.
  void configured(Table table) {
    TableSpec spec = table.spec();
    if (!spec.strategy().hasQuorums() || TableState.of(spec).isReplaced()) {
      return;
    }
    GuaranteedCopies copies = GuaranteedCopies.of(spec);
    for (PartitionDescriptor partition : table.partitions()) {
      Synchronization running = synchronizations.get(partition.id());
      if (copies.isSynchronized(partition.id())) {
        if (running != null) {
          checkSynchronized(partition, running);
          synchronizations.remove(partition.id());
        }
      } else if (running == null || running.since() != copies.since()) {
        Map<Long, Frontier> writes = new HashMap<>();
        complete(partition, partition.replicas())
            .forEach(node -> writes.put(partition.originOf(node), retained(partition, node)));
        synchronizations.put(partition.id(), new Synchronization(copies.since(), writes));
      }
    }
  }

  private void checkSynchronized(PartitionDescriptor partition, Synchronization completed) {
    for (NodeId source : partition.replicas()) {
      Frontier writes = completed.writes().getOrDefault(partition.originOf(source), Frontier.EMPTY);
      for (NodeId replica : complete(partition, partition.replicas())) {
        checkSeen(replica, partition, writes, "quorum", source);
      }
    }
  }

  private Frontier retained(PartitionDescriptor partition, NodeId node) {
    return retained.getOrDefault(new Replica(partition.id(), node), Frontier.EMPTY);
  }

  /// The catalog has just accepted a rebuild without force.
  void rebuilding(PartitionId id, NodeId node) {
    PartitionDescriptor partition = catalog.partition(id);
    if (partition == null || !partition.isRebuilding(node)) {
      return;
    }
    TableSpec spec = Objects.requireNonNull(catalog.get().table(partition.table())).spec();
    List<NodeId> site = partition.siteOf(node, spec);
    int discarded = site.size() - complete(partition, site).size();
    Invariant.check(
        (spec.quorums().conditionalOnly() || discarded < spec.quorums().write())
            && (spec.strategy().isOfSites() || 2 * discarded <= site.size()),
        "rebuild precondition: with %s, a write quorum of %s is discarded",
        node,
        partition);
  }

  void discarding(NodeId node, PartitionDescriptor partition, Frontier writes) {
    for (NodeId replica : complete(partition, partition.replicas())) {
      checkSeen(replica, partition, writes, "discard", node);
    }
  }

  void returning(NodeId node, PartitionId partition, Dot write, int copies) {
    long count =
        highest.entrySet().stream()
            .filter(each -> each.getKey().partition().equals(partition))
            .map(Map.Entry::getValue)
            .filter(each -> each.seen().join(each.unlisted().withoutGaps()).covers(write))
            .count();
    Invariant.check(
        count >= copies,
        "read precondition: %s returns the write %s of %s, which %d replicas have instead of %d",
        node,
        write,
        partition,
        count,
        copies);
  }

  void leaving(NodeId node, PartitionDescriptor partition, Frontier seen) {
    for (NodeId replica : completeInSite(partition, node)) {
      checkSeen(replica, partition, seen, "leave", node);
    }
  }

  private void checkSeen(
      NodeId replica, PartitionDescriptor partition, Frontier writes, String step, NodeId actor) {
    Frontier missing = writes.minus(progress(partition.id(), replica).seen());
    Invariant.check(
        missing.isEmpty(),
        "%s precondition: %s relies on %s for the writes %s of %s, which it has never seen",
        step,
        actor,
        replica,
        missing,
        partition.id());
  }

  void joining(NodeId node, PartitionDescriptor partition, Frontier seen) {
    for (NodeId source : completeInSite(partition, node)) {
      var start = new ReplicaInEpoch(partition.id(), source, partition.epoch());
      Frontier missing = atEpochStart.getOrDefault(start, Frontier.EMPTY).minus(seen);
      Invariant.check(
          missing.isEmpty(),
          "join precondition: %s joins %s without the writes %s, which %s had before",
          node,
          partition.id(),
          missing,
          source);
    }
  }

  private List<NodeId> completeInSite(PartitionDescriptor partition, NodeId node) {
    Table table = catalog.get().table(partition.table());
    return table == null ? List.of() : complete(partition, partition.siteOf(node, table.spec()));
  }

  /// Omits replicas that are being rebuilt or were declared lost.
  private static List<NodeId> complete(PartitionDescriptor partition, List<NodeId> replicas) {
    Move move = partition.peers().move();
    return replicas.stream()
        .filter(node -> !partition.isRebuilding(node))
        .filter(node -> move == null || !move.lost() || !move.from().equals(node))
        .toList();
  }
}
