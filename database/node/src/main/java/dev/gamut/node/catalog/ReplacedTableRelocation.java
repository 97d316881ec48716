package dev.gamut.node.catalog;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Catalog;
import dev.gamut.model.Limits;
import dev.gamut.model.LossSafety;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import java.util.List;
import java.util.TreeMap;

/// Lets a node leave the cluster although it stores tables that migrations have replaced. Such a
/// table holds only a change feed and reports of lost writes, and no client writes to it. It can
/// therefore have fewer replicas than its specification requires, on any nodes.
public final class ReplacedTableRelocation {
  private ReplacedTableRelocation() {}

  /// Returns whether a migration has replaced a table, and its replicas may shrink or move to fit
  /// the remaining nodes. A cluster at version 0.5 drops such a table instead.
  static boolean isAdaptable(Catalog catalog, Table table) {
    return TableState.of(table).isReplaced()
        && catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Lowers the replica counts of replaced tables for which too few nodes remain. [Rebalancing]
  /// then removes the surplus replicas.
  static Catalog shrink(Catalog catalog, long version) {
    Catalog next = catalog;
    int nodes = Math.clamp(catalog.replicaNodes().size(), 1, Limits.REPLICA_COUNT_MAX);
    for (Table table : catalog.tables().values()) {
      if (isAdaptable(catalog, table) && !fits(catalog, table)) {
        next = next.with(version, table.with(shrunk(table, nodes)), next.counters());
      }
    }
    return next;
  }

  private static boolean fits(Catalog catalog, Table table) {
    return catalog.members().stream()
        .filter(member -> !member.takesReplicas())
        .allMatch(
            member ->
                CatalogMemberChanges.shortage(catalog, table, member, table.spec().replicaCount())
                    == null);
  }

  /// Returns a table's specification with its replica count and quorums lowered to fit `nodes`
  /// nodes. A multi-leader table becomes leaderless, so that its replicas can be in any site.
  private static TableSpec shrunk(Table table, int nodes) {
    TableSpec spec = table.spec();
    boolean hasSites = spec.strategy().isOfSites();
    int count =
        hasSites && table.isCut()
            ? Math.min(nodes, table.partitions().getFirst().replicas().size())
            : nodes;
    Quorums quorums = spec.quorums();
    Acknowledgement acknowledgement = spec.acknowledgement();
    return new TableSpec(
        spec.name(),
        hasSites ? StrategyKind.LEADERLESS : spec.strategy(),
        spec.partitionBy(),
        spec.partitionCount(),
        count,
        spec.splitAt(),
        new Quorums(
            Math.min(count, quorums.read()),
            Math.min(count, quorums.write()),
            quorums.sloppy(),
            quorums.conflict(),
            quorums.conditionalOnly()),
        spec.ttlMillis(),
        new Acknowledgement(acknowledgement.mode(), 0, acknowledgement.goesOn()),
        spec.settings());
  }

  /// Returns whether a partition has a complete replica on another node that is not lost.
  static boolean survivesWithout(Catalog catalog, PartitionDescriptor partition, NodeId node) {
    return partition.replicas().stream()
        .filter(other -> !other.equals(node) && !partition.isRebuilding(other))
        .map(catalog::member)
        .anyMatch(member -> member != null && member.state() != Member.State.LOST);
  }

  /// Returns the replaced tables that must be dropped before a node can be drained or declared
  /// lost, including the tables that they replaced, which are reachable only through them. Returns
  /// none if an ordinary table prevents the change anyway.
  ///
  /// @param state the node's requested state
  public static List<Table> blocking(Catalog catalog, NodeId node, Member.State state) {
    Member known = catalog.member(node);
    if (known == null || known.with(state).takesReplicas()) {
      return List.of();
    }
    TreeMap<String, Table> blocking = new TreeMap<>();
    for (Table table : catalog.tables().values()) {
      if (CatalogMemberChanges.dependencyError(catalog, table, known.with(state)) == null
          && (state != Member.State.LOST
              || LossSafety.withoutMajority(catalog, table, node) == null)) {
        continue;
      }
      if (!TableState.of(table).isReplaced()) {
        return List.of();
      }
      for (Table old = table; old != null; old = catalog.replacedBy(old.id())) {
        blocking.put(old.name(), old);
      }
    }
    return List.copyOf(blocking.values());
  }
}
