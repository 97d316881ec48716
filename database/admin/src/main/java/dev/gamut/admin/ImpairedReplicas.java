package dev.gamut.admin;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.NodeStatus;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds partitions that lack a quorum because replicas on responding nodes have lost data.
final class ImpairedReplicas {
  private static final String REBUILDING = "rebuilding";
  private static final Set<String> ROLES = Set.of("damaged", "recovering", "suspect", REBUILDING);

  private ImpairedReplicas() {}

  /// Describes the first such partition, or returns null if there is none.
  static @Nullable String shortage(ObservedCluster facts) {
    Catalog catalog = facts.catalog();
    if (catalog == null) {
      return null;
    }
    PartitionView.Known known = facts.known();
    for (Table table : catalog.tables().values()) {
      if (TableState.of(table).isReplaced() || TableState.of(table).isTarget()) {
        continue;
      }
      for (PartitionView partition : PartitionView.of(table, known)) {
        String shortage = partition.leader() == null ? shortage(partition) : null;
        if (shortage != null) {
          return shortage;
        }
      }
    }
    return null;
  }

  private static @Nullable String shortage(PartitionView partition) {
    List<String> impaired =
        partition.replicas().keySet().stream()
            .filter(node -> ROLES.contains(role(partition, node)))
            .map(node -> "the replica on " + node + " is " + role(partition, node))
            .toList();
    if (impaired.isEmpty()) {
      return null;
    }
    Table table = partition.table();
    List<List<NodeId>> sites = partition.descriptor().sites(table.spec());
    long usable = sites.stream().mapToLong(site -> usable(partition, site)).max().orElseThrow();
    int needed =
        new ReplicaRequirement(table.name(), ReplicaRequirement.Access.READ, 0)
            .needed(table, partition.descriptor().id(), sites.getFirst().size());
    return usable >= needed
        ? null
        : Text.format(
            "partition %s of %s has %s and needs %d: %s",
            partition.descriptor().id(),
            table.name(),
            Text.count(usable, "usable replica"),
            needed,
            String.join(", ", impaired));
  }

  /// A rebuilding replica counts only together with all replicas from which it copies.
  private static long usable(PartitionView partition, List<NodeId> site) {
    List<String> roles = site.stream().map(node -> role(partition, node)).toList();
    long intact = roles.stream().filter(role -> !role.isEmpty() && !ROLES.contains(role)).count();
    long rebuilding = roles.stream().filter(REBUILDING::equals).count();
    return intact > 0 && intact + rebuilding == site.size() ? site.size() : intact;
  }

  /// Returns an empty string for a replica whose status is missing.
  private static String role(PartitionView partition, NodeId node) {
    NodeStatus.ReplicaStatus replica = partition.replicas().get(node);
    return replica == null ? "" : replica.role();
  }
}
