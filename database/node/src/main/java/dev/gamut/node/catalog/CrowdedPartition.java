package dev.gamut.node.catalog;

import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.SiteTolerance;
import dev.gamut.model.Table;
import java.util.ArrayList;
import java.util.List;

/// A partition that would lose its majority with one site, although the cluster has the nodes to
/// avoid that. Tables from before release 0.6.0, or from before the third site joined, can have
/// some.
///
/// @param replicas the replicas in that site
record CrowdedPartition(Table table, PartitionDescriptor partition, List<Member> replicas) {
  /// Returns the crowded partitions that can be repaired now.
  static List<CrowdedPartition> find(Catalog catalog, Rebalancing.Silence silence) {
    List<CrowdedPartition> found = new ArrayList<>();
    for (Table table : catalog.tables().values()) {
      int count = table.spec().replicaCount();
      if (table.spec().strategy().isOfSites()
          || !SiteTolerance.isAchievable(catalog, count)
          || TableMigrations.beginsAnew(table)) {
        continue;
      }
      for (PartitionDescriptor partition : table.partitions()) {
        List<Member> crowded = SiteTolerance.crowded(catalog, partition.replicas());
        if (!crowded.isEmpty()
            && partition.replicas().size() == count
            && partition.peers().rebuilding().isEmpty()
            && !silence.pinned().contains(partition.id())
            && partition.participants().stream().noneMatch(silence.silent()::contains)) {
          found.add(new CrowdedPartition(table, partition, crowded));
        }
      }
    }
    return found;
  }
}
