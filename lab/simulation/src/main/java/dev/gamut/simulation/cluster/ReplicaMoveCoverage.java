package dev.gamut.simulation.cluster;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Counts the steps of replica moves. A step is a changed replica set, or the progress of a replica
/// through a backlog in the log of a moving partition or of the catalog.
final class ReplicaMoveCoverage {
  private final SimulatedCluster cluster;
  private final boolean countsBacklogs;
  private final Map<PartitionId, List<NodeId>> replicaSets = new HashMap<>();
  private final Map<PartitionId, Map<NodeId, Long>> appliedIndexes = new HashMap<>();
  private long steps;
  private boolean hasBacklog;

  /// @param countsBacklogs whether the replication window is small enough to explain a backlog
  ReplicaMoveCoverage(SimulatedCluster cluster, boolean countsBacklogs) {
    this.cluster = cluster;
    this.countsBacklogs = countsBacklogs;
  }

  /// Compares the cluster with the previous sample, and returns the number of steps so far.
  long sample() {
    Catalog catalog = cluster.latest();
    sampleLog(PartitionId.CATALOG, catalog.members().stream().map(Member::id).toList());
    for (Table table : catalog.tables().values()) {
      for (PartitionDescriptor partition : table.partitions()) {
        List<NodeId> before = replicaSets.put(partition.id(), partition.replicas());
        if (before != null && !before.equals(partition.replicas())) {
          steps++;
        }
        if (partition.peers().move() != null && !table.spec().strategy().hasQuorums()) {
          sampleLog(partition.id(), partition.participants());
        }
      }
    }
    return steps;
  }

  /// Returns whether a replica has advanced without reaching the others' previous position.
  boolean hasBacklog() {
    return hasBacklog;
  }

  private void sampleLog(PartitionId partition, List<NodeId> nodes) {
    Map<NodeId, Long> indexes = appliedIndexes.computeIfAbsent(partition, _ -> new HashMap<>());
    long highest = indexes.values().stream().reduce(0L, Math::max);
    for (NodeId node : nodes) {
      long index = cluster.replicas.appliedIndex(node, partition);
      Long before = indexes.put(node, index);
      if (countsBacklogs && before != null && before < index && index < highest) {
        hasBacklog = true;
        steps++;
      }
    }
  }
}
