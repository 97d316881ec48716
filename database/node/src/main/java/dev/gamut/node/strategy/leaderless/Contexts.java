package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ClusterVersion;
import dev.gamut.model.Context;
import dev.gamut.model.NameDots;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.protocol.leaderless.message.MergeRules;

/// The rules for the contexts that reads return and writes present.
final class Contexts {
  private Contexts() {}

  /// Returns whether a context is from this partition; another would supersede unread values. Items
  /// that were copied from another table have dots of its origins.
  static boolean isOf(Context context, TableSpec table, PartitionDescriptor partition) {
    for (int i = 0; i < context.seen().originCount(); i++) {
      long origin = context.seen().origin(i);
      if (!partition.isOrigin(origin)
          && !NameDots.isReserved(origin)
          && !TableCopy.mayHaveInherited(table, origin)) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether contexts must include [NameDots], which nodes of release 0.5.0 reject.
  static boolean needNames(MergeRules rules, PartitionDescriptor partition, ReplicaHost host) {
    return rules.keepsSiblings()
        && !rules.counts()
        && host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        && hasUnreachableNode(partition, host);
  }

  static boolean hasUnreachableNode(PartitionDescriptor partition, ReplicaHost host) {
    return partition.participants().stream()
        .anyMatch(node -> !node.equals(host.self()) && host.isUnreachable(node));
  }
}
