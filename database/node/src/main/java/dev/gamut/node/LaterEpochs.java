package dev.gamut.node;

import dev.gamut.base.NodeId;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import java.util.function.Predicate;

/// Admits requests from clients that know of a move or rebuild that this node has missed.
///
/// Replicas that are partitioned from the catalog leader cannot enter the new epoch. They serve
/// such a client as they serve one with an older catalog, with a quorum of their own epoch. A scan
/// can count their pages, because no replica is filled or rebuilt in an epoch that it missed.
final class LaterEpochs {
  private LaterEpochs() {}

  /// Returns whether a request has a later epoch than the replica, and is served regardless.
  static boolean admits(Request request, PartitionDescriptor partition, Shard shard) {
    TableSpec table = shard.specOf(partition.table());
    ReplicaHost host = shard.hosts().get(partition.id());
    if (table == null
        || host == null
        || !partition.isLeaderless()
        || NameGeneration.partitionEpoch(request.envelope().epoch()) <= partition.epoch()) {
      return false;
    }
    Predicate<NodeId> isReachable = node -> node.equals(host.self()) || !host.isUnreachable(node);
    if (partition.participants().stream().allMatch(isReachable)) {
      return false;
    }
    // A rejection by a minority directs the client to the replicas that have the new epoch.
    boolean hasMajority =
        partition.replicas().stream().filter(isReachable).count() > partition.replicas().size() / 2;
    return switch (request.operation()) {
      case Operation.ScanReplica _, Operation.ScanStored _ -> false;
      case Operation.Write _, Operation.Get _, Operation.PagedRead _, Operation.ReadChanges _ ->
          hasMajority || table.strategy().isOfSites();
      default -> false;
    };
  }
}
