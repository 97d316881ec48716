package dev.gamut.gateway.http;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.wire.NodeStatus;
import java.util.function.Predicate;

/// Decides whether a node that has started without the catalog's majority is ready nevertheless. It
/// is if some table is available through it, because a load balancer would otherwise leave the
/// applications of an isolated site without any node.
final class IsolatedReadiness {
  /// Long enough to find a quorum that exists, so that a rolling restart still waits for catch-up.
  private static final long WAIT_MILLIS = 10_000;

  private IsolatedReadiness() {}

  static boolean isReady(NodeMetrics node) {
    return node.uptimeMillis() >= WAIT_MILLIS
        && !hasUnsupportedPeer(node)
        && node.allReplicas().stream()
            .noneMatch(
                replica ->
                    replica.partition().equals(PartitionId.CATALOG) && replica.leader() != null)
        && hasAvailableTable(
            node.catalog(),
            peer -> !node.hostFigures().containsKey(NodeStatus.linkDownFigure(peer)));
  }

  /// A rolling upgrade that skips release 0.5.0 must stop at its first node.
  private static boolean hasUnsupportedPeer(NodeMetrics node) {
    return node.catalog().members().stream()
        .map(member -> ClusterVersion.V0_5.rejectionFigure(member.id()))
        .anyMatch(node.hostFigures()::containsKey);
  }

  /// Returns whether a partition has a read or write quorum.
  private static boolean hasAvailableTable(Catalog catalog, Predicate<NodeId> isReachable) {
    return catalog.userTables().stream()
        .anyMatch(
            table ->
                table.partitions().stream()
                    .anyMatch(
                        partition ->
                            partition.participants().stream().filter(isReachable).count()
                                >= smallestQuorum(table.spec())));
  }

  private static int smallestQuorum(TableSpec table) {
    Quorums quorums = table.quorums();
    return switch (table.strategy()) {
      case LOCAL -> 1;
      case LEADERLESS, MULTI_LEADER ->
          quorums.conditionalOnly()
              ? table.replicaCount() / 2 + 1
              : Math.min(quorums.read(), quorums.write());
      case CONSENSUS, SINGLE_LEADER -> table.replicaCount() / 2 + 1;
    };
  }
}
