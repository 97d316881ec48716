package dev.gamut.node;

import dev.gamut.base.NodeId;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.RequestRules;
import dev.gamut.wire.RequestShape;
import java.util.function.Predicate;

/// Lets a leaderless replica serve clients that know a later epoch of its partition. The epoch
/// rises when a replica moves or is rebuilt, and a request with another epoch is normally rejected.
///
/// Replicas that are partitioned from the catalog leader cannot enter the new epoch. They serve
/// such a client as they serve one with an older catalog, with a quorum of their own epoch. Their
/// pages can count toward a scan's quorum, because their data is complete: no replica is filled or
/// rebuilt in an epoch that it missed.
final class LaterEpochPolicy {
  private LaterEpochPolicy() {}

  /// Returns whether a leaderless replica serves a request although it specifies a later epoch than
  /// the replica knows. That is allowed only while some node of the partition is unreachable.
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
    return switch (request.operation()) {
      case Operation.ScanStored _ -> false;
      case Operation.Write _, Operation.Get _, Operation.PagedRead _, Operation.ReadChanges _ ->
          table.strategy().isOfSites() || hasQuorum(request, table, partition, isReachable);
      default -> false;
    };
  }

  /// Returns whether this node reaches enough of the partition's nodes, as listed in its own
  /// catalog, to serve a request from a client that knows a later replica set (epoch). If not, the
  /// request is rejected, so that the client tries the replicas that have the new epoch.
  private static boolean hasQuorum(
      Request request,
      TableSpec table,
      PartitionDescriptor partition,
      Predicate<NodeId> isReachable) {
    long replicas = partition.replicas().stream().filter(isReachable).count();
    if (replicas > partition.replicas().size() / 2) {
      return true;
    }
    // A client that requests forwarding may know that this replica has been discarded.
    if (request.envelope().passOn() || RequestRules.isDecided(RequestShape.of(request), table)) {
      return false;
    }
    Quorums quorums = table.quorums();
    long handoffNodes =
        quorums.sloppy() ? partition.hintHolders().stream().filter(isReachable).count() : 0;
    return replicas + handoffNodes >= quorumSize(request, quorums, partition.replicas().size());
  }

  /// Estimates how many replicas a request needs, to decide whether this node can serve it. The
  /// replica enforces the exact quorum.
  private static int quorumSize(Request request, Quorums quorums, int replicas) {
    int requested = request.envelope().quorum();
    if (requested != 0) {
      return requested;
    }
    return switch (request.operation()) {
      case Operation.Write _ -> quorums.write();
      case Operation.PagedRead _ -> 1;
      default ->
          switch (request.envelope().level().rungs().getFirst().kind()) {
            case EVENTUAL, SESSION -> 1;
            case OF_TABLE -> quorums.read();
            case REGULAR, BOUNDED, CAUSAL ->
                Math.max(quorums.read(), replicas + 1 - quorums.write());
            case ATOMIC, LINEARIZABLE -> replicas / 2 + 1;
          };
    };
  }
}
