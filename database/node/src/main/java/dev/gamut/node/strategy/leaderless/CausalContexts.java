package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Crc32c;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Context;
import dev.gamut.model.Key;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionBy;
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

  /// Returns whether a client's causal context was read from another key. It then covers the
  /// partition's earlier writes, including values of this key that the client never read.
  static boolean isOfOtherKey(Context context, PartitionBy order, Bytes encodedKey) {
    Frontier keys = context.seen().meet(OperationIdDots.KEY_HASHES);
    return !keys.isEmpty() && !keys.equals(keyHash(order, encodedKey));
  }

  /// Removes the hash of the key from a client's causal context, so that it is not stored.
  static Context withoutKeyHash(Context context) {
    return new Context(context.seen().minus(OperationIdDots.KEY_HASHES), context.time());
  }

  /// Returns whether contexts may have reserved dots ([OperationIdDots]). Nodes of release 0.5.0
  /// reject them.
  static boolean hasReservedDots(MergeRules rules, ReplicaHost host) {
    return rules.keepsSiblings()
        && !rules.counts()
        && host.clusterVersion().isAtLeast(ClusterVersion.V0_6);
  }

  /// Returns the dot that identifies a key. It is hashed in a form that no migration changes.
  static Frontier keyHash(PartitionBy order, Bytes encodedKey) {
    try {
      Key key = Key.fromEncodedKey(order, encodedKey);
      return OperationIdDots.ofKeyHash(Crc32c.of(key.encodedKey(PartitionBy.RANGE)));
    } catch (MalformedException e) {
      return Frontier.EMPTY;
    }
  }

  static boolean hasUnreachableNode(PartitionDescriptor partition, ReplicaHost host) {
    return partition.participants().stream()
        .anyMatch(node -> !node.equals(host.self()) && host.isUnreachable(node));
  }
}
