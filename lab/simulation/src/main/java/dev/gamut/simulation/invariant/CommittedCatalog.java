package dev.gamut.simulation.invariant;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The latest catalog that any node has ever applied.
final class CommittedCatalog {
  private Catalog catalog;
  private Map<PartitionId, PartitionDescriptor> partitions = Map.of();

  CommittedCatalog(Catalog first) {
    catalog = first;
  }

  Catalog get() {
    return catalog;
  }

  void advance(Catalog next) {
    catalog = next;
    partitions = next.partitions();
  }

  /// Returns null for a partition of a dropped table, and for that of the catalog itself.
  @Nullable PartitionDescriptor partition(PartitionId id) {
    return partitions.get(id);
  }

  /// Returns whether a node was declared lost or removed, so that no protocol waits for it.
  boolean isLost(NodeId node) {
    Member member = catalog.member(node);
    return member == null || member.state() == Member.State.LOST;
  }
}
