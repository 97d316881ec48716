package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.ClusterVersion;
import dev.gamut.model.Context;
import dev.gamut.model.NameDots;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.Origins;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.protocol.leaderless.message.MergeRules;
import java.util.Arrays;

/// The rules for the contexts that reads return and writes present.
final class Contexts {
  private Contexts() {}

  /// Returns whether a context is from this partition; another would supersede unread values. Items
  /// that were copied from another table have dots of its origins.
  ///
  /// An isolated node does not know the origins of new replicas. It accepts them next to a known
  /// one, or from a client with a later epoch.
  static boolean isOf(
      Context context, long requestEpoch, TableSpec table, PartitionDescriptor partition) {
    boolean mayBeNew = NameGeneration.partitionEpoch(requestEpoch) > partition.epoch();
    long[] owners = new long[context.seen().originCount()];
    Arrays.setAll(owners, i -> Origins.owner(context.seen().origin(i)));
    Arrays.sort(owners);
    for (long origin : owners) {
      mayBeNew |= partition.isOrigin(origin);
      if (!mayBeNew && !NameDots.isReserved(origin) && !TableCopy.mayHaveInherited(table, origin)) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether contexts must include [NameDots], which nodes of release 0.5.0 reject. A read
  /// of fewer than W replicas can precede the detection of a network partition.
  static boolean needNames(
      MergeRules rules, LeaderlessCapabilities terms, int readers, ReplicaHost host) {
    return rules.keepsSiblings()
        && !rules.counts()
        && host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        && (readers < terms.writeQuorum() || hasUnreachableNode(terms.descriptor(), host));
  }

  static boolean hasUnreachableNode(PartitionDescriptor partition, ReplicaHost host) {
    return partition.participants().stream()
        .anyMatch(node -> !node.equals(host.self()) && host.isUnreachable(node));
  }
}
