package dev.gamut.model;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.internal.HomeSite;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Checks whether the nodes of a cluster can host the replicas of a table.
public final class PlacementRules {
  private PlacementRules() {}

  /// Returns the reason why the replicas of a new table cannot be placed, or null if they can.
  public static @Nullable String fault(Catalog catalog, TableSpec spec) {
    String wrong = spec.strategy().isOfSites() ? wrongInSites(catalog, spec) : null;
    return wrong == null ? tooMany(catalog, spec) : wrong;
  }

  /// Returns the reason why a table cannot be created: a [#fault], or an unknown home site.
  public static @Nullable String faultOfNew(Catalog catalog, TableSpec spec) {
    String fault = fault(catalog, spec);
    return fault == null ? HomeSite.fault(catalog, spec, null) : fault;
  }

  /// Returns an error message if a table has more replicas than there are nodes, or null otherwise.
  public static @Nullable String tooMany(Catalog catalog, TableSpec spec) {
    int nodes = catalog.replicaNodes().size();
    return spec.replicaCount() > nodes
        ? Text.format(
            "cannot place %d replicas on %d nodes: a node stores at most one replica of a"
                + " partition",
            spec.replicaCount(), nodes)
        : null;
  }

  private static @Nullable String wrongInSites(Catalog catalog, TableSpec spec) {
    SortedMap<String, List<NodeId>> sites = Member.sites(catalog.replicaNodes());
    List<NodeId> without = sites.getOrDefault("", List.of());
    if (sites.size() < 2 || !without.isEmpty()) {
      return Text.format(
          "a multi-leader table requires at least two sites, but %s: start a cluster with"
              + " `gamut local up --sites eu,us`, or use a leaderless table, in which every replica"
              + " accepts writes",
          without.isEmpty()
              ? "all nodes are in " + sites.firstKey()
              : "no site is configured for " + without);
    }
    for (Map.Entry<String, List<NodeId>> site : sites.entrySet()) {
      if (site.getValue().size() < spec.replicaCount()) {
        return Text.format(
            "cannot place %d replicas in each site, because site %s has only %s: a node"
                + " stores at most one replica of a partition",
            spec.replicaCount(), site.getKey(), site.getValue());
      }
    }
    int replicas = sites.size() * spec.replicaCount();
    return replicas <= Limits.REPLICA_COUNT_OF_SITES_MAX
        ? null
        : Text.format(
            "%d replicas in each of %d sites make %d replicas per partition; the limit is %d",
            spec.replicaCount(), sites.size(), replicas, Limits.REPLICA_COUNT_OF_SITES_MAX);
  }

  /// Returns the table of a global index after the indexed table has changed from `before` to
  /// `after`. The index grows with its table, so that it tolerates as many failures. It shrinks
  /// with it only if both had the same replica count, and not below three for an unreplicated
  /// table. Release 0.5.0 changes no index, so neither does a cluster that can still downgrade.
  public static TableSpec resizedIndex(
      Catalog catalog, TableSpec rows, TableSpec before, TableSpec after) {
    int own = rows.replicaCount();
    int wanted = after.replicaCount();
    if (!catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return rows;
    }
    if (wanted > before.replicaCount()) {
      return rows.withReplicas(Math.max(own, wanted));
    }
    return own == before.replicaCount()
        ? rows.withReplicas(wanted > 1 ? wanted : Math.min(own, 3))
        : rows;
  }

  /// Returns how many replicas a table counts toward the cluster's limit, including those on
  /// handoff nodes and those of partitions that are created later.
  public static long replicas(Catalog catalog, TableSpec spec) {
    int most = 2 * spec.replicaCount();
    int ofPartition =
        spec.quorums().sloppy()
            ? Math.min(catalog.replicaNodes().size(), most)
            : spec.replicaCount();
    int sites = spec.strategy().isOfSites() ? Member.sites(catalog.replicaNodes()).size() : 1;
    return (long) spec.partitionCount() * ofPartition * sites;
  }
}
