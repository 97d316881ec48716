package dev.gamut.client.core;

import static dev.gamut.base.Invariant.requireGiven;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Lists the replicas that may execute a [ConfinedCall], for each partition whose writes one site
/// can acknowledge alone. Intended for gateways. Immutable.
///
/// A caller requests a scope with a *token*: a hash of the site's name and, for each group of
/// tables, a hash of the permitted replicas. Tables are grouped by their IDs. Gateways that accept
/// a token for a table therefore use the same replicas, even if their catalogs differ. A change to
/// one table does not affect the other groups.
public final class SiteScope {
  /// The number of groups into which tables are divided. A token has one hash for each group, which
  /// limits its size however many tables exist.
  private static final int GROUPS = Integer.SIZE;

  private static final Replicas NO_REPLICAS = new Replicas(0, List.of());

  private final String token;
  private final Map<PartitionId, Replicas> partitions;

  /// A bit for each group of tables whose hash in the caller's token differs from this scope's. No
  /// replica may execute a confined write to those tables.
  private final int rejectedGroups;

  private final boolean isOfBatch;

  /// The permitted coordinators of a partition, and the epoch from which they were chosen.
  public record Replicas(long epoch, List<NodeId> nodes) {
    public Replicas {
      requireGiven(nodes, "nodes");
    }
  }

  private SiteScope(
      String token, Map<PartitionId, Replicas> partitions, int rejectedGroups, boolean isOfBatch) {
    this.token = token;
    this.partitions = partitions;
    this.rejectedGroups = rejectedGroups;
    this.isOfBatch = isOfBatch;
  }

  /// Returns the scope of a node's site. It is empty while the cluster version permits gateways of
  /// earlier releases, which ignore site tokens.
  public static SiteScope of(Catalog catalog, NodeId node) {
    Member self = requireGiven(catalog, "catalog").member(requireGiven(node, "node"));
    List<NodeId> site =
        self == null
                || self.site().isEmpty()
                || !catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
            ? List.of()
            : Member.sites(catalog.members()).getOrDefault(self.site(), List.of());
    Map<PartitionId, Replicas> partitions = new HashMap<>();
    SortedMap<Integer, ByteWriter> groups = new TreeMap<>();
    for (Table table : catalog.tables().values()) {
      if (!isWritableInOneSite(table.spec())) {
        continue;
      }
      for (PartitionDescriptor partition : table.partitions()) {
        List<NodeId> nodes = coordinators(table.spec(), partition, site);
        if (!nodes.isEmpty()) {
          long epoch = NameGeneration.partitionEpoch(partition.epoch());
          partitions.put(partition.id(), new Replicas(epoch, nodes));
          ByteWriter hashed = groups.computeIfAbsent(groupOf(partition), group -> new ByteWriter());
          hashed.varint(partition.id().value()).varint(epoch).varint(nodes.getFirst().value());
        }
      }
    }
    return new SiteScope(encode(self == null ? "" : self.site(), groups), partitions, 0, false);
  }

  private static int groupOf(PartitionDescriptor partition) {
    return partition.table().value() % GROUPS;
  }

  private static String encode(String site, SortedMap<Integer, ByteWriter> groups) {
    StringJoiner fields = new StringJoiner("-").add(hash(site.getBytes(UTF_8)));
    for (int i = 0; !groups.tailMap(i).isEmpty(); i++) {
      ByteWriter group = groups.get(i);
      fields.add(group == null ? "" : hash(group.take().toByteArray()));
    }
    return fields.toString();
  }

  private static String hash(byte[] bytes) {
    long bits = UUID.nameUUIDFromBytes(bytes).getLeastSignificantBits();
    return Long.toUnsignedString(bits, Character.MAX_RADIX);
  }

  /// Returns whether one site can acknowledge a table's writes alone. Writes to other tables are
  /// not confined to a site, because they must fail over without delay.
  private static boolean isWritableInOneSite(TableSpec table) {
    return table.strategy().hasQuorums()
        && (table.strategy().isOfSites() || table.quorums().write() == 1)
        && !table.quorums().sloppy()
        && !TableState.of(table).isTargetOrReplaced();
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
    return partitions.isEmpty() && rejectedGroups == 0;
  }

  /// Returns this scope without the groups of tables for which the caller's token specifies other
  /// replicas. Confined writes to those tables are rejected.
  public SiteScope forToken(String stated) {
    if (requireGiven(stated, "stated").equals(token)) {
      return this;
    }
    String[] own = token.split("-", GROUPS + 1);
    String[] other = stated.split("-", GROUPS + 1);
    int rejected = 0;
    for (int i = 0; i < GROUPS; i++) {
      if (!own[0].equals(other[0]) || !field(own, i + 1).equals(field(other, i + 1))) {
        rejected |= 1 << i;
      }
    }
    return new SiteScope(token, partitions, rejected, isOfBatch);
  }

  private static String field(String[] fields, int index) {
    return index < fields.length ? fields[index] : "";
  }

  /// Returns a copy for the items of a batch, which are confined only in multi-leader tables.
  public SiteScope forBatch() {
    return new SiteScope(token, partitions, rejectedGroups, true);
  }

  /// Returns whether the scope applies only to multi-leader tables; see [ConfinedCall].
  public boolean isOfBatch() {
    return isOfBatch;
  }

  /// Returns whether the scope permits a replica of this table, which proves that the table was
  /// already in use when the caller's token was issued.
  public boolean includes(Table table) {
    return requireGiven(table, "table").partitions().stream()
        .map(this::replicasOf)
        .anyMatch(site -> site != null && !site.nodes().isEmpty());
  }

  /// Returns the replicas that may execute writes to a leaderless or multi-leader partition, or
  /// null if its writes are not confined.
  public @Nullable Replicas replicasOf(PartitionDescriptor partition) {
    requireGiven(partition, "partition");
    boolean isRejected = (rejectedGroups & (1 << groupOf(partition))) != 0;
    return isRejected ? NO_REPLICAS : partitions.get(partition.id());
  }
}
