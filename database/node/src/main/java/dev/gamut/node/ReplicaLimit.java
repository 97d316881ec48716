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
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.node.strategy.replica.OwnCall;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Refuses tables with which the nodes would have more replicas than they can keep alive: each
/// replica takes memory, and time for its heartbeats, and a cluster with too many of them does not
/// even get to dropping a table.
///
/// It is asked where the catalog's leader takes a change, before that is proposed. What is in the
/// log is applied whatever it comes to, so that all nodes, old ones too, make the same catalog of
/// it. Lives on the first loop.
final class ReplicaLimit {
  private final int replicasMax;
  private final Supplier<Catalog> catalog;

  /// Of tables that are proposed, and not yet in the catalog.
  private long underWay;

  /// @param replicasMax that a node holds on average
  ReplicaLimit(int replicasMax, Supplier<Catalog> catalog) {
    this.replicasMax = replicasMax;
    this.catalog = catalog;
  }

  int replicasMax() {
    return replicasMax;
  }

  /// Why a change cannot be taken by the catalog's leader here; null when it can.
  Result.@Nullable Refused check(CatalogChange change) {
    Catalog catalog = this.catalog.get();
    return switch (change) {
      // If there is such a table, perhaps this very call made it, and asks again.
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
      case CatalogChange.AlterTable(String name, TableAlteration altered)
          when altered.options().containsKey("replicas") ->
          check(name, more(catalog.table(name), altered), false);
      default -> null;
    };
  }

  /// Of a table, which its global indexes have as well.
  private long replicas(@Nullable Table table) {
    return table == null ? 0 : PlacementRules.replicas(catalog.get(), table.spec());
  }

  /// How many more replicas a table gets; 0 for what cannot be.
  private long more(@Nullable Table table, TableAlteration altered) {
    if (table == null) {
      return 0;
    }
    try {
      Catalog catalog = this.catalog.get();
      return PlacementRules.replicas(catalog, altered.of(table.spec()))
          - PlacementRules.replicas(catalog, table.spec());
    } catch (IllegalArgumentException e) {
      return 0;
    }
  }

  private Result.@Nullable Refused check(String table, long wanted, boolean isNew) {
    Catalog catalog = this.catalog.get();
    int nodes = catalog.replicaNodes().size();
    long most = (long) replicasMax * nodes;
    long there = underWay;
    for (Table each : catalog.tables().values()) {
      there += PlacementRules.replicas(catalog, each.spec());
    }
    return wanted <= 0 || there + wanted <= most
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
                Math.max(0, most - there),
                nodes,
                there,
                replicasMax,
                isNew ? "create it with fewer partitions" : "add nodes"));
  }

  /// The same call, which counts until it is answered.
  NodeCall counted(NodeCall call) {
    if (!(call.request().operation() instanceof CatalogChange.CreateTable(TableSpec spec))) {
      return call;
    }
    long replicas = PlacementRules.replicas(catalog.get(), spec);
    underWay += replicas;
    return OwnCall.of(
        call,
        (result, receipt) -> {
          underWay -= replicas;
          call.answer(result, receipt);
        });
  }
}
