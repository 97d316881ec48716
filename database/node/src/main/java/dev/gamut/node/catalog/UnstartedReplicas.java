package dev.gamut.node.catalog;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PendingReplicas;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Reassigns the partitions of a new local table that were placed on a node that is down. Placement
/// cannot know which nodes run, because it is a function of the catalog. A replica that is still
/// pending ([PendingReplicas]) has never started, so it has no data to move.
final class UnstartedReplicas {
  private UnstartedReplicas() {}

  private static boolean isUnstarted(Catalog catalog, Table table, PartitionDescriptor partition) {
    return table.spec().strategy() == StrategyKind.LOCAL
        && catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        && partition.origin() >= catalog.pending().fromOrigin(partition.replicas().getFirst());
  }

  /// Returns moves that distribute the unstarted replicas of unresponsive nodes over the running
  /// ones.
  static List<CatalogChange.OfNodes> plan(Catalog catalog, Set<NodeId> silent) {
    List<NodeId> running =
        catalog.replicaNodes().stream().map(Member::id).filter(id -> !silent.contains(id)).toList();
    List<CatalogChange.OfNodes> moves = new ArrayList<>();
    for (Table table : catalog.tables().values()) {
      for (PartitionDescriptor partition : table.partitions()) {
        NodeId from = partition.replicas().getFirst();
        if (silent.contains(from) && !running.isEmpty() && isUnstarted(catalog, table, partition)) {
          NodeId to = running.get(moves.size() % running.size());
          moves.add(new CatalogChange.MoveReplica(partition.id(), from, to, false));
          if (moves.size() == running.size()) {
            return moves;
          }
        }
      }
    }
    return moves;
  }

  /// Returns the catalog after a replica that has never started is reassigned to another node, or
  /// null if the move is not of that kind.
  static @Nullable Catalog reassign(Catalog catalog, long version, CatalogChange.MoveReplica move) {
    PartitionDescriptor old = catalog.partitions().get(move.partition());
    Table table = old == null ? null : catalog.table(old.table());
    Member to = catalog.member(move.to());
    if (old == null
        || table == null
        || to == null
        || !to.takesReplicas()
        || !old.replicas().contains(move.from())
        || !isUnstarted(catalog, table, old)) {
      return null;
    }
    // Assign a new origin. With the old one, a destination that has replaced its disk since would
    // mistake the replica for one that it lost.
    long origin = catalog.counters().origin();
    List<PartitionDescriptor> partitions = new ArrayList<>(table.partitions());
    partitions.set(
        partitions.indexOf(old),
        new PartitionDescriptor(
            old.id(), old.table(), old.epoch(), origin, old.from(), old.to(), List.of(to.id())));
    TreeMap<NodeId, Long> pending = new TreeMap<>(catalog.pending().fromOrigins());
    pending.putIfAbsent(to.id(), origin);
    return catalog
        .with(
            version,
            table.with(table.spec(), partitions),
            catalog.counters().withOrigin(origin + 1))
        .withPending(new PendingReplicas(true, pending));
  }
}
