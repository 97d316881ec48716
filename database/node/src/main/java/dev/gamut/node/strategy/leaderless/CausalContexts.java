package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Frontier;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.OperationIdDots;
import dev.gamut.model.internal.ReplicaOrigins;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.leaderless.message.MergeRules;
import java.util.Arrays;

/// Validates and builds the causal contexts that reads return and writes supply.
final class CausalContexts {
  private CausalContexts() {}

  /// Returns whether a client's causal context was read from this partition. A write with a foreign
  /// context would supersede values that the client never read. Origins of a table from which items
  /// were copied are accepted too.
  ///
  /// A node that is cut off from the catalog does not know the origins of new replicas. An unknown
  /// origin is therefore accepted if it may be new: the context also has a lower origin of this
  /// partition, or the client knows a later epoch.
  static boolean belongsTo(
      Context context, long requestEpoch, TableSpec table, PartitionDescriptor partition) {
    boolean mayBeNew = NameGeneration.partitionEpoch(requestEpoch) > partition.epoch();
    long[] owners = new long[context.seen().originCount()];
    Arrays.setAll(owners, i -> ReplicaOrigins.owner(context.seen().origin(i)));
    Arrays.sort(owners);
    for (long origin : owners) {
      mayBeNew |= partition.isOrigin(origin);
      if (!mayBeNew
          && !OperationIdDots.isReserved(origin)
          && !TableState.of(table).mayHaveInherited(origin)) {
        return false;
      }
    }
    return true;
  }

  /// Adds the operation IDs of an item's writes ([OperationIdDots]) to the causal context that a
  /// read returns. A write with that context then also replaces retries of those writes, which get
  /// other dots if they run across a network partition.
  ///
  /// Every context gets the IDs, because a network partition may not have been detected yet. They
  /// are omitted while the cluster may have nodes of release 0.5.0, which reject them.
  static Item withNames(
      Item shown, Item stored, Frontier common, MergeRules rules, ReplicaHost host) {
    return rules.keepsSiblings()
            && !rules.counts()
            && host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        ? shown.fill(OperationIdDots.of(stored, common))
        : shown;
  }

  static boolean hasUnreachableNode(PartitionDescriptor partition, ReplicaHost host) {
    return partition.participants().stream()
        .anyMatch(node -> !node.equals(host.self()) && host.isUnreachable(node));
  }
}
