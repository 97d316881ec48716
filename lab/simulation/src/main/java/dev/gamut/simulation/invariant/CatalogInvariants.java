package dev.gamut.simulation.invariant;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What no catalog may say, whatever was asked for: a request that should have been refused shows
/// here.
public final class CatalogInvariants {
  private CatalogInvariants() {}

  /// What is wrong with a catalog; null for nothing.
  public static @Nullable String fault(Catalog catalog) {
    Set<String> addresses = new HashSet<>();
    for (Member member : catalog.members()) {
      if (!addresses.add(member.address()) || !member.address().startsWith(member.id() + ":")) {
        return Text.format("catalog: %s has another node's address", member);
      }
    }
    for (Table table : catalog.tables().values()) {
      String wrong = fault(catalog, table);
      if (wrong != null) {
        return Text.format("catalog: %s: %s", wrong, table);
      }
    }
    for (PartitionDescriptor partition : catalog.partitionsWithReplicas().values()) {
      String wrong = fault(catalog, partition);
      if (wrong != null) {
        return Text.format("catalog: %s: %s", wrong, partition);
      }
    }
    return null;
  }

  /// Checks the relations between a table, its indexes, its copy and the nodes.
  private static @Nullable String fault(Catalog catalog, Table table) {
    TableSpec spec = table.spec();
    if (hasTwice(indexNames(catalog, table))) {
      return "two indexes have one name";
    }
    if (spec.replicaCount() > catalog.replicaNodes().size()) {
      return "too few nodes remain for its replicas";
    }
    if (spec.strategy() == StrategyKind.LOCAL
        && !TableState.of(spec).isReplaced()
        && table.partitions().stream()
            .anyMatch(partition -> !takesReplicas(catalog, partition.replicas().getFirst()))) {
      return "a local table is on a node that is leaving";
    }
    if (ItemConversion.counts(spec) && !table.indexes().isEmpty()) {
      return "counters have an index";
    }
    GlobalIndex index = GlobalIndex.of(spec);
    return index == null ? copyFault(catalog, table) : globalIndexFault(catalog, table, index);
  }

  private static @Nullable String globalIndexFault(Catalog catalog, Table rows, GlobalIndex index) {
    Table owner = catalog.table(index.of());
    if (owner == null
        || !rows.name().equals(GlobalIndex.tableName(owner.name(), index.index().name()))) {
      return "a global index has lost its table";
    }
    if (!owner.spec().strategy().ordersWrites() || owner.spec().changesMillis() == 0) {
      return "a global index has no ordered change feed";
    }
    return rows.spec().ttlMillis() == 0 && !TableState.of(rows).isMigrating()
        ? null
        : "a global index was altered like a table";
  }

  private static @Nullable String copyFault(Catalog catalog, Table table) {
    TableSpec spec = table.spec();
    TableId original = TableState.of(spec).source();
    if (original != null && !TableRestore.isStaged(spec)) {
      Table source = catalog.table(original);
      Table copy = source == null ? null : catalog.copyOf(source);
      if (copy == null
          || !(copy.equals(table) || table.id().equals(TableState.of(copy).leftOverTable()))) {
        return "a copy has no table that is converted to it";
      }
    }
    if (!TableState.of(spec).isMigrating()) {
      return null;
    }
    Table copy = catalog.copyOf(table);
    if (copy == null || !catalog.userTables().contains(table)) {
      return "it is being converted, but has no copy or is internal";
    }
    return indexNames(catalog, table).equals(indexNames(catalog, copy))
        ? null
        : "its copy has other indexes";
  }

  private static List<String> indexNames(Catalog catalog, Table table) {
    Stream<IndexSpec> global =
        catalog.indexTables(table).stream()
            .filter(rows -> !SynchronousIndex.isTable(rows.spec()))
            .map(rows -> Objects.requireNonNull(GlobalIndex.of(rows.spec())).index());
    return Stream.concat(table.indexes().stream(), global).map(IndexSpec::name).sorted().toList();
  }

  static boolean takesReplicas(Catalog catalog, NodeId node) {
    Member member = catalog.member(node);
    return member != null && member.takesReplicas();
  }

  private static @Nullable String fault(Catalog catalog, PartitionDescriptor partition) {
    List<NodeId> nodes = partition.participants();
    if (nodes.stream().anyMatch(node -> catalog.member(node) == null)) {
      return "a replica on a node that the cluster does not have";
    }
    Move move = partition.peers().move();
    if (move != null && move.from().equals(move.to())) {
      return "a replica moves to where it is";
    }
    return hasTwice(partition.replicas()) ? "two replicas on one node" : null;
  }

  private static boolean hasTwice(List<?> all) {
    return new HashSet<>(all).size() < all.size();
  }
}
