package dev.gamut.admin;

import dev.gamut.admin.ReplicaRequirement.Access;
import dev.gamut.admin.ReplicaRequirement.Cause;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.NodeStatus.ReplicaStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Finds partitions that lack a quorum because replicas on responding nodes have lost data.
final class ImpairedReplicas {
  private static final String DAMAGED = "damaged";
  static final String REBUILDING = "rebuilding";
  private static final String RECOVERING = "recovering";
  static final String SUSPECT = "suspect";
  private static final Set<String> ROLES = Set.of(DAMAGED, REBUILDING, RECOVERING, SUSPECT);

  private final PartitionView partition;
  private final Map<NodeId, ReplicaStatus> catalogReplicas;

  private ImpairedReplicas(PartitionView partition, PartitionView.Known known) {
    this.partition = partition;
    this.catalogReplicas = known.replicas().getOrDefault(PartitionId.CATALOG, Map.of());
  }

  /// Describes the first such partition, or returns null if there is none.
  ///
  /// @param dataOption see [SuggestedCommandSuffix]
  static @Nullable Cause firstShortage(ObservedCluster facts, String dataOption) {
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
        ImpairedReplicas replicas = new ImpairedReplicas(partition, known);
        for (Access access : List.of(Access.READ, Access.WRITE)) {
          String shortage = replicas.shortage(access);
          if (shortage != null) {
            return new Cause(shortage, replicas.remedies(dataOption));
          }
        }
      }
    }
    return null;
  }

  private @Nullable String shortage(Access access) {
    List<String> impaired =
        partition.replicas().keySet().stream()
            .filter(node -> isImpaired(role(node), access))
            .map(node -> "the replica on " + node + " is " + role(node))
            .toList();
    if (impaired.isEmpty() || partition.leader() != null) {
      return null;
    }
    Table table = partition.table();
    List<List<NodeId>> sites = partition.descriptor().sites(table.spec());
    long usable = sites.stream().mapToLong(site -> usable(site, access)).max().orElseThrow();
    int needed =
        new ReplicaRequirement(table.name(), access, 0)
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

  private List<HealthRemedy> remedies(String dataOption) {
    Table table = partition.table();
    return partition.isDamaged() && table.spec().strategy().hasQuorums()
        ? List.of(
            new HealthRemedy(
                "Show why it is not rebuilt", "gamut repair status " + table.name() + dataOption))
        : List.of();
  }

  /// A rebuilding replica counts only together with all replicas from which it copies.
  private long usable(List<NodeId> site, Access access) {
    List<String> roles = site.stream().map(this::role).toList();
    long intact =
        roles.stream().filter(role -> !role.isEmpty() && !isImpaired(role, access)).count();
    long rebuilding = roles.stream().filter(REBUILDING::equals).count();
    return intact > 0 && intact + rebuilding == site.size() ? site.size() : intact;
  }

  /// A suspect replica still stores writes.
  private static boolean isImpaired(String role, Access access) {
    return ROLES.contains(role) && !(role.equals(SUSPECT) && access == Access.WRITE);
  }

  /// Returns an empty string for a replica whose status is missing. A node starts no replicas while
  /// it recovers the catalog.
  private String role(NodeId node) {
    ReplicaStatus replica = partition.replicas().get(node);
    if (replica != null) {
      return replica.role();
    }
    ReplicaStatus catalog = catalogReplicas.get(node);
    return catalog != null && catalog.role().equals(RECOVERING) ? RECOVERING : "";
  }
}
