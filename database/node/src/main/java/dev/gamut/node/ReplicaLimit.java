package dev.gamut.node;

import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.PlacementRules;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Rejects catalog changes that would give the nodes more replicas than they can sustain. Each
/// replica needs memory and CPU time for heartbeats, and a cluster with too many cannot even drop a
/// table.
///
/// The catalog leader checks the limit before it proposes a change. A change in the log is applied
/// regardless, so that nodes of all releases compute the same catalog. Runs on the first loop.
final class ReplicaLimit {
  private final int replicasMax;
  private final Supplier<Catalog> catalog;

  /// The number of replicas of the tables whose creation has been proposed, but is not yet in the
  /// catalog. They already count against the limit.
  private long underWay;

  /// Creates the check of the cluster's total number of replicas.
  ///
  /// @param replicasMax the limit on the average number of replicas per node
  ReplicaLimit(int replicasMax, Supplier<Catalog> catalog) {
    this.replicasMax = replicasMax;
    this.catalog = catalog;
  }

  int replicasMax() {
    return replicasMax;
  }

  /// Returns the rejection of a change that would exceed the limit, or null.
  Result.@Nullable Refused check(CatalogChange change) {
    Catalog catalog = this.catalog.get();
    return switch (change) {
      // If the table exists, this may be a retry of the request that created it.
      case CatalogChange.CreateTable(TableSpec spec) when catalog.table(spec.name()) == null ->
          check(spec.name(), PlacementRules.replicas(catalog, spec), true);
      case CatalogChange.OfRestore(RestoreStep.Stage(TableSpec wanted, _, _))
          when TableRestore.stagedFor(catalog, wanted.name()) == null ->
          check(wanted.name(), PlacementRules.replicas(catalog, wanted), true);
      case CatalogChange.MigrateTable(TableSpec wanted) ->
          check(wanted.name(), PlacementRules.replicas(catalog, wanted), true);
      case CatalogChange.CreateIndex(String name, IndexSpec index)
          when index.scope() == IndexSpec.Scope.GLOBAL ->
          check(GlobalIndex.tableName(name, index.name()), replicas(catalog.table(name)), true);
      case CatalogChange.CreateSynchronousIndex(String name, IndexSpec index, _)
          when !change.isMadeIn(catalog) ->
          check(GlobalIndex.tableName(name, index.name()), replicas(catalog.table(name)), true);
      case CatalogChange.AlterTable(String name, TableAlteration altered)
          when altered.options().containsKey("replicas") ->
          check(name, addedReplicas(catalog.table(name), altered), false);
      default -> null;
    };
  }

  /// Returns a table's total number of replicas, which each of its global indexes needs as well.
  private long replicas(@Nullable Table table) {
    return table == null ? 0 : PlacementRules.replicas(catalog.get(), table.spec());
  }

  /// Returns how many replicas an alteration adds, or 0 if it is invalid.
  private long addedReplicas(@Nullable Table table, TableAlteration altered) {
    if (table == null) {
      return 0;
    }
    try {
      Catalog catalog = this.catalog.get();
      TableSpec before = table.spec();
      TableSpec after = altered.of(before);
      long added =
          PlacementRules.replicas(catalog, after) - PlacementRules.replicas(catalog, before);
      for (Table rows : catalog.indexTables(table)) {
        TableSpec resized = PlacementRules.resizedIndex(catalog, rows.spec(), before, after);
        added +=
            PlacementRules.replicas(catalog, resized)
                - PlacementRules.replicas(catalog, rows.spec());
      }
      return added;
    } catch (IllegalArgumentException e) {
      return 0;
    }
  }

  private Result.@Nullable Refused check(String table, long wanted, boolean isNew) {
    Catalog catalog = this.catalog.get();
    int nodes = catalog.replicaNodes().size();
    long capacity = (long) replicasMax * nodes;
    long existing = underWay;
    for (Table each : catalog.tables().values()) {
      existing += PlacementRules.replicas(catalog, each.spec());
    }
    return wanted <= 0 || existing + wanted <= capacity
        ? null
        : Result.Refused.of(
            Result.Reason.BAD_REQUEST,
            Text.format(
                "table '%s' needs %d replicas%s, but the cluster has capacity for %d: its"
                    + " %d nodes already store %d, and the limit is %d per node; %s, or drop an"
                    + " unused table",
                table,
                wanted,
                isNew ? "" : " more",
                Math.max(0, capacity - existing),
                nodes,
                existing,
                replicasMax,
                isNew ? "create it with fewer partitions" : "add nodes"));
  }

  /// Wraps a request to create a table, so that its replicas count against the limit while the
  /// request is in flight. Returns any other call unchanged.
  NodeCall counted(NodeCall call) {
    if (!(call.request().operation() instanceof CatalogChange.CreateTable(TableSpec spec))) {
      return call;
    }
    long replicas = PlacementRules.replicas(catalog.get(), spec);
    underWay += replicas;
    return InternalCall.of(
        call,
        (result, receipt) -> {
          underWay -= replicas;
          call.answer(result, receipt);
        });
  }
}
