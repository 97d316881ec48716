package dev.gamut.node.catalog;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PlacementRules;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableOption;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.PlannedSplit;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Creates a table from its specification, with the ranges, origins and replicas of its partitions.
/// The result depends only on the catalog, so every node computes the same.
final class TableFactory {
  private TableFactory() {}

  static Catalog add(Catalog catalog, long version, TableSpec spec) {
    Catalog.Counters counters = catalog.counters();
    Catalog.Counters next = counters.withTable(counters.table() + 1);
    TableId id = new TableId(counters.table());
    Table indexed =
        GlobalIndex.isTable(spec) ? catalog.table(GlobalIndex.ownerOf(spec.name())) : null;
    TableSpec wanted = indexed == null ? spec : ofIndex(spec, indexed.spec());
    return place(
        catalog.withCounters(next), version, id, PlannedSplit.initial(catalog, wanted), null);
  }

  /// Gives one initial partition to each range-partitioned table that release 0.5.0 created without
  /// any, if the table must be writable without a catalog majority. Its first write would otherwise
  /// need the catalog to create the partitions ([PlannedSplit]).
  static Catalog placeUnsplit(Catalog catalog, long version) {
    Catalog next = catalog;
    for (Table table : catalog.userTables()) {
      TableSpec spec = PlannedSplit.initial(catalog, table.spec());
      if (!spec.equals(table.spec()) && PlacementRules.fault(catalog, spec) == null) {
        next = place(next, version, table.id(), spec, table);
      }
    }
    return next;
  }

  /// Passes a table's replica count, home site and read mode on to the tables of its global
  /// indexes.
  ///
  /// @param before the table's definition before it was altered or migrated
  static Catalog updateIndexes(Catalog catalog, long version, TableSpec before, Table table) {
    Catalog next = catalog;
    for (Table rows : catalog.indexTables(table)) {
      TableSpec resized = PlacementRules.resizedIndex(catalog, rows.spec(), before, table.spec());
      TableSpec spec = ofIndex(resized, table.spec());
      if (!spec.equals(rows.spec())) {
        next = next.with(version, rows.with(spec), next.counters());
      }
    }
    return next;
  }

  /// Returns the table of a global index with the home site and read mode of the indexed table.
  private static TableSpec ofIndex(TableSpec rows, TableSpec indexed) {
    TableSpec spec = rows;
    for (TableOption<String> option : List.of(TableOptions.HOME, TableOptions.READS)) {
      String value = option.of(indexed);
      spec = option.set(spec, value == null ? option.usual() : value);
    }
    return spec;
  }

  /// Gives a table the partitions that a specification describes.
  ///
  /// @param unsplit the existing table, which has no partitions; null for a new table
  static Catalog place(
      Catalog catalog, long version, TableId id, TableSpec spec, @Nullable Table unsplit) {
    Catalog.Counters counters = catalog.counters();
    Placement placement = new Placement(catalog, spec);
    List<Bytes> starts = starts(spec);
    List<PartitionDescriptor> partitions = new ArrayList<>(starts.size());
    long origin = counters.origin();
    for (int i = 0; i < starts.size(); i++) {
      PartitionId partition = new PartitionId(counters.partition() + i);
      List<NodeId> replicas = placement.place(partition, spec);
      List<NodeId> fallbacks =
          spec.quorums().sloppy() ? placement.fallbacks(partition, replicas) : List.of();
      Bytes to = i + 1 < starts.size() ? starts.get(i + 1) : null;
      partitions.add(
          new PartitionDescriptor(
              partition,
              id,
              PartitionDescriptor.FIRST_EPOCH,
              origin,
              starts.get(i),
              to,
              replicas,
              peers(spec, replicas.size(), fallbacks, origin)));
      origin += originsOf(spec, replicas.size()) + fallbacks.size();
    }
    Catalog.Counters next = counters.withPartitions(counters.partition() + starts.size(), origin);
    Table table =
        unsplit == null ? new Table(id, spec, partitions) : unsplit.with(spec, partitions);
    return catalog.with(version, table, next);
  }

  /// Returns how many origins a partition needs: one for a shared log, and otherwise one per
  /// replica.
  private static int originsOf(TableSpec spec, int replicaCount) {
    return spec.strategy().ordersWrites() ? 1 : replicaCount;
  }

  private static PartitionDescriptor.Peers peers(
      TableSpec spec, int replicaCount, List<NodeId> fallbacks, long firstOrigin) {
    if (spec.strategy().ordersWrites()) {
      return PartitionDescriptor.Peers.NONE;
    }
    List<Long> origins = new ArrayList<>();
    for (int i = 0; i < replicaCount + fallbacks.size(); i++) {
      origins.add(firstOrigin + i);
    }
    return new PartitionDescriptor.Peers(fallbacks, origins);
  }

  private static List<Bytes> starts(TableSpec spec) {
    List<Bytes> starts = new ArrayList<>(spec.partitionCount());
    if (spec.isCutLater()) {
      return starts;
    }
    starts.add(Bytes.EMPTY);
    if (spec.partitionBy() == PartitionBy.RANGE) {
      spec.splitAt().forEach(point -> starts.add(Key.encodedPrefix(point)));
      return starts;
    }
    for (int i = 1; i < spec.partitionCount(); i++) {
      long token = Long.divideUnsigned(-1L, spec.partitionCount()) * i;
      starts.add(Key.encodedToken(token));
    }
    return starts;
  }
}
