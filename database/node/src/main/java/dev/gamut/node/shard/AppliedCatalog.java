package dev.gamut.node.shard;

import dev.gamut.base.PartitionId;
import dev.gamut.io.Caller;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.request.MigratedPartitions;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.wire.Request;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Holds the last catalog that a node has applied, and distributes it to the shards. Used on the
/// first loop; each shard receives the table specifications for its own loop.
public final class AppliedCatalog implements Supplier<Catalog> {
  private final boolean isOpen;
  private RequestAuthorizer access;
  private MigratedPartitions migrated = MigratedPartitions.NONE;
  private Consumer<RequestAuthorizer> listener = _ -> {};
  private Consumer<Catalog> catalogListener = _ -> {};
  private Catalog catalog;

  /// Lookup tables for the current catalog, built on first use.
  private @Nullable Map<PartitionId, PartitionDescriptor> partitions;

  private @Nullable Map<TableId, Table> tables;

  /// Creates the holder of a node's current catalog, which starts as `first`.
  ///
  /// @param isOpen whether unauthenticated callers have all privileges
  public AppliedCatalog(Catalog first, boolean isOpen) {
    this.catalog = first;
    this.isOpen = isOpen;
    access = new RequestAuthorizer(isOpen, first, List.of());
  }

  /// Passes the access rules to a listener immediately and after every change, on the first loop.
  public void onAccess(Consumer<RequestAuthorizer> listener) {
    this.listener = listener;
    listener.accept(access);
  }

  /// Passes the current catalog and every later one to a listener, on the first loop.
  public void onCatalog(Consumer<Catalog> listener) {
    this.catalogListener = listener;
    listener.accept(catalog);
  }

  /// Returns whether the user that a request names as its principal has the privileges to send it.
  public boolean permits(Request request) {
    return access.check(Caller.NODE, request) == null;
  }

  @Override
  public Catalog get() {
    return catalog;
  }

  /// Returns a partition, or null if it was deleted or this node does not know it yet.
  public @Nullable PartitionDescriptor partition(PartitionId id) {
    if (partitions == null) {
      partitions = catalog.partitionsWithReplicas();
    }
    return partitions.get(id);
  }

  /// Returns a table, or null if it was dropped or this node does not know it yet.
  @Nullable Table table(TableId id) {
    if (tables == null) {
      tables = new HashMap<>();
      for (Table table : catalog.tables().values()) {
        tables.put(table.id(), table);
      }
    }
    return tables.get(id);
  }

  public void apply(Catalog next, Shards shards) {
    migrated = migrated.follow(catalog, next);
    catalog = next;
    partitions = null;
    tables = null;
    Map<TableId, TableSpec> specs = new HashMap<>();
    next.tables().values().forEach(table -> specs.put(table.id(), table.spec()));
    List<@Nullable TableId> partitionTables = tablesOfPartitions(next);
    RequestAuthorizer granted = new RequestAuthorizer(isOpen, next, partitionTables, migrated);
    access = granted;
    listener.accept(granted);
    catalogListener.accept(next);
    shards.forEach(
        shard -> {
          shard.reachability().setMembers(next.members());
          shard.applyCatalog(next, specs, partitionTables, granted);
        });
  }

  /// Returns the table of each partition, indexed by partition id. Ids are assigned consecutively.
  /// The element for the catalog's own partition is null.
  private static List<@Nullable TableId> tablesOfPartitions(Catalog catalog) {
    List<@Nullable TableId> tables = new ArrayList<>();
    for (Table table : catalog.tables().values()) {
      for (PartitionDescriptor partition : table.partitions()) {
        while (tables.size() <= partition.id().value()) {
          tables.add(null);
        }
        tables.set((int) partition.id().value(), table.id());
      }
    }
    return tables;
  }
}
