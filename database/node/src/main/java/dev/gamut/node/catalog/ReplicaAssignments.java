package dev.gamut.node.catalog;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PendingReplicas;
import dev.gamut.model.Table;
import dev.gamut.wire.CatalogChange;
import java.util.SortedMap;
import java.util.TreeMap;

/// Tracks in the catalog which new replicas their nodes must accept before they start them
/// ([PendingReplicas]). The result depends only on the catalog and the log entry, so all nodes
/// compute the same.
///
/// Acceptance lets a node with an empty disk tell a new replica from one that it has lost, but
/// costs one more catalog change before the replica can start. It is therefore required only of a
/// joining node, and for partitions that could not recover if a new replica were mistaken for a
/// lost one.
///
/// These replicas are *pending*, which means that they await that acceptance:
///
/// - On a node that has just joined, all with an origin assigned after the join, because any number
///   of new nodes can be empty at the same time.
/// - The only replica of a new partition, because no other exists to rebuild it from.
/// - Both replicas of a new leaderless or multi-leader partition that has two.
/// - Those of a leaderless or multi-leader table that a restore loads, because the loss of one
///   aborts the restore.
///
/// An accepted replica is treated as lost on an empty disk, even if it was never written.
final class ReplicaAssignments {
  private ReplicaAssignments() {}

  /// Returns the catalog `next` with those of its new replicas marked as *pending* that must not
  /// start until their node has accepted them through a further catalog change. The acceptance lets
  /// a node with an empty disk tell a new replica from one that it has lost.
  ///
  /// @param before the catalog before the change that produced `next`
  /// @param isSupported whether the format of the log entry with that change shows that all nodes
  ///   support pending replicas. Nothing is marked before the first such entry that leaves the
  ///   cluster with several nodes
  static Catalog track(Catalog before, Catalog next, boolean isSupported) {
    // A single node loses the catalog together with its replicas.
    boolean startsTracking = isSupported && next.members().size() > 1;
    if (!next.pending().isTracked() && !startsTracking) {
      return next;
    }
    long origin = before.counters().origin();
    SortedMap<NodeId, Long> fromOrigins = new TreeMap<>(next.pending().fromOrigins());
    fromOrigins.keySet().removeIf(node -> next.member(node) == null);
    for (Member member : next.members()) {
      if (before.member(member.id()) == null) {
        fromOrigins.put(member.id(), origin);
      }
    }
    for (Table table : next.tables().values()) {
      for (PartitionDescriptor partition : table.partitions()) {
        boolean isNew = partition.id().value() >= before.counters().partition();
        if (isNew && PendingReplicas.needsAcceptance(table, partition)) {
          partition.participants().forEach(node -> fromOrigins.putIfAbsent(node, origin));
        }
      }
    }
    return with(next, fromOrigins);
  }

  /// Returns the catalog after a node has accepted the new replicas that were assigned to it.
  /// Replicas assigned after the node proposed this change remain pending, because it may have lost
  /// its disk in between. The catalog version does not change, because clients see no difference.
  static Catalog accept(Catalog catalog, CatalogChange.AcceptReplicas change) {
    if (change.belowOrigin() < catalog.pending().fromOrigin(change.node())) {
      return catalog;
    }
    SortedMap<NodeId, Long> fromOrigins = new TreeMap<>(catalog.pending().fromOrigins());
    boolean acceptsAll = change.belowOrigin() >= catalog.counters().origin();
    fromOrigins.computeIfPresent(change.node(), (_, _) -> acceptsAll ? null : change.belowOrigin());
    return catalog.pending().isTracked() ? with(catalog, fromOrigins) : catalog;
  }

  private static Catalog with(Catalog catalog, SortedMap<NodeId, Long> fromOrigins) {
    PendingReplicas pending = new PendingReplicas(true, fromOrigins);
    return pending.equals(catalog.pending()) ? catalog : catalog.withPending(pending);
  }
}
