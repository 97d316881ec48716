package dev.gamut.client.core;

import dev.gamut.base.NodeId;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.GuaranteedCopies;
import java.util.Collection;
import java.util.List;

/// Decides whether the nodes of a leaderless partition that were read have every acknowledged
/// write.
public record ReadQuorumCoverage(TableSpec spec, PartitionDescriptor partition) {
  public List<NodeId> handoffNodes() {
    return spec.quorums().sloppy() ? partition.hintHolders() : List.of();
  }

  /// Returns whether the nodes that were read, which are all except `unread`, together have every
  /// acknowledged write.
  ///
  /// @param settled the replicas that had completed their conditional writes when they were read
  public boolean isComplete(Collection<NodeId> unread, Collection<NodeId> settled) {
    return hasQuorums(unread, settled) || (needsRebuiltReplica() && hasAllOthers(unread, settled));
  }

  /// Returns whether so many replicas are being rebuilt that the others cannot form a read quorum.
  /// It then suffices to read all the other nodes, because each write of a rebuilding replica is
  /// also on one of them. The reader must confirm afterward that the partition's epoch has not
  /// changed.
  public boolean needsRebuiltReplica() {
    return !hasQuorums(partition.peers().rebuilding(), partition.replicas());
  }

  private boolean hasAllOthers(Collection<NodeId> unread, Collection<NodeId> settled) {
    List<NodeId> others =
        partition.replicas().stream().filter(node -> !partition.isRebuilding(node)).toList();
    return unread.stream().noneMatch(node -> others.contains(node) || handoffNodes().contains(node))
        && (settled.containsAll(others) || hasConditionalWrites(unread, settled));
  }

  private boolean hasQuorums(Collection<NodeId> unread, Collection<NodeId> settled) {
    return hasQuorumWrites(unread) && hasConditionalWrites(unread, settled);
  }

  /// Returns whether every majority includes a replica that was read after it had finished its
  /// pending conditional writes. A conditional write is acknowledged by a majority of the replicas,
  /// whatever the write quorum is.
  private boolean hasConditionalWrites(Collection<NodeId> unread, Collection<NodeId> settled) {
    long others =
        partition.replicas().stream()
            .filter(node -> unread.contains(node) || !settled.contains(node))
            .count();
    return spec.strategy().isOfSites()
        || spec.quorums().conflict() == ConflictPolicy.COUNTER
        || others < partition.countInSite(spec) / 2 + 1;
  }

  /// Returns whether the unread nodes of each site are too few to have acknowledged a write alone.
  private boolean hasQuorumWrites(Collection<NodeId> unread) {
    int majority = partition.countInSite(spec) / 2 + 1;
    int write =
        spec.quorums().conditionalOnly() ? majority : GuaranteedCopies.in(spec, partition.id());
    long discarded =
        GuaranteedCopies.discarded(spec, partition.id()).stream()
            .filter(node -> !unread.contains(node))
            .count();
    long handoff = handoffNodes().stream().filter(unread::contains).count();
    return partition.sites(spec).stream()
        .map(site -> site.stream().filter(unread::contains).count())
        .allMatch(replicas -> replicas + handoff < Math.max(1, write - discarded));
  }
}
