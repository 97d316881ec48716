package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The replicas that may execute a [ConfinedCall], for each partition that a site can write alone.
/// Intended for gateways. Immutable.
///
/// The token is a hash of the scope. Gateways that accept the same token therefore use the same
/// replicas, even if their catalogs differ.
public final class SiteScope {
  /// The scope of a token that a gateway does not recognize. It permits no replica.
  private static final SiteScope FOREIGN = new SiteScope("", Map.of());

  private static final Replicas NO_REPLICAS = new Replicas(0, List.of());

  private final String token;
  private final Map<PartitionId, Replicas> partitions;

  /// The permitted coordinators of a partition, and the epoch from which they were chosen.
  public record Replicas(long epoch, List<NodeId> nodes) {
    public Replicas {
      requireGiven(nodes, "nodes");
    }
  }

  private SiteScope(String token, Map<PartitionId, Replicas> partitions) {
    this.token = token;
    this.partitions = partitions;
  }

  /// Returns the scope of a node's site. It is empty while a gateway may ignore tokens.
  public static SiteScope of(Catalog catalog, NodeId node) {
    Member self = requireGiven(catalog, "catalog").member(requireGiven(node, "node"));
    List<NodeId> site =
        self == null
                || self.site().isEmpty()
                || !catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
            ? List.of()
            : Member.sites(catalog.members()).getOrDefault(self.site(), List.of());
    Map<PartitionId, Replicas> partitions = new HashMap<>();
    ByteWriter hashed = new ByteWriter();
    for (Table table : catalog.tables().values()) {
      if (!isWritableInOneSite(table.spec())) {
        continue;
      }
      for (PartitionDescriptor partition : table.partitions()) {
        List<NodeId> nodes = coordinators(table.spec(), partition, site);
        if (!nodes.isEmpty()) {
          long epoch = NameGeneration.partitionEpoch(partition.epoch());
          partitions.put(partition.id(), new Replicas(epoch, nodes));
          hashed.varint(partition.id().value()).varint(epoch).varint(nodes.getFirst().value());
        }
      }
    }
    UUID hash = UUID.nameUUIDFromBytes(hashed.take().toByteArray());
    return new SiteScope(Long.toHexString(hash.getLeastSignificantBits()), partitions);
  }

  /// Other tables are not confined, because their writes must fail over without delay.
  private static boolean isWritableInOneSite(TableSpec table) {
    return table.strategy().hasQuorums()
        && (table.strategy().isOfSites() || table.quorums().write() == 1)
        && !table.quorums().sloppy()
        && !TableCopy.isCopy(table)
        && !TableCopy.isReplaced(table);
  }

  private static List<NodeId> coordinators(
      TableSpec table, PartitionDescriptor partition, List<NodeId> site) {
    List<NodeId> local = partition.replicas().stream().filter(site::contains).toList();
    if (local.isEmpty() || local.equals(partition.replicas()) || partition.peers().move() != null) {
      return List.of();
    }
    NodeId first = local.getFirst();
    return table.strategy().isOfSites() ? partition.siteOf(first, table) : List.of(first);
  }

  /// Returns the text with which a caller requests this scope.
  public String token() {
    return token;
  }

  /// Returns whether the scope confines no partition.
  public boolean isEmpty() {
    return partitions.isEmpty() && this != FOREIGN;
  }

  /// Returns the scope that applies to a caller's token.
  public SiteScope forToken(String stated) {
    return requireGiven(stated, "stated").equals(token) ? this : FOREIGN;
  }

  /// Returns the permitted replicas of a convergent partition, or null if it is not confined.
  public @Nullable Replicas replicasOf(PartitionId partition) {
    requireGiven(partition, "partition");
    return this == FOREIGN ? NO_REPLICAS : partitions.get(partition);
  }
}
