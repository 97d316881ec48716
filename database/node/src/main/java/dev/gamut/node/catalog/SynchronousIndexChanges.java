package dev.gamut.node.catalog;

import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Limits;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Result.Reason;

/// Computes the catalog after a synchronous index is created, or its build records a result.
final class SynchronousIndexChanges {
  private SynchronousIndexChanges() {}

  static CatalogChangeResult create(
      Catalog catalog, long version, CatalogChange.CreateSynchronousIndex change) {
    Table table = catalog.table(change.table());
    if (table == null) {
      return CatalogChangeResult.refused(
          Reason.NOT_FOUND, "table '" + change.table() + "' does not exist");
    }
    if (change.isMadeIn(catalog)) {
      // The caller waits until the nodes have the entry's version.
      return CatalogChangeResult.applied(catalog.withMembers(version, catalog.members()));
    }
    IndexSpec wanted = change.index();
    Table known = catalog.withGlobalIndexes(table);
    if (known.index(wanted.name()) != null) {
      return CatalogChangeResult.refused(
          Reason.ALREADY_EXISTS,
          Text.format(
              "table '%s' already has an index '%s' of another kind or with other fields: drop it,"
                  + " or choose another name",
              table.name(), wanted.name()));
    }
    if (TableState.of(table).isMigrating() || TableState.of(table).isTarget()) {
      return CatalogChangeResult.busy(catalog, table);
    }
    if (!catalog.userTables().contains(table)) {
      return CatalogChangeResult.refused(
          Reason.BAD_REQUEST, "'" + table.name() + "' is an internal table, which has no indexes");
    }
    if (known.indexes().size() >= Limits.INDEX_COUNT_MAX) {
      return CatalogChangeResult.refused(
          Reason.BAD_REQUEST, CatalogChangeResult.tooManyIndexes(table.name()));
    }
    try {
      SynchronousIndex index = SynchronousIndex.building(version, wanted, change.isUnique());
      TableSpec rows = index.tableFor(table, catalog.replicaNodes().size());
      return CatalogChangeResult.applied(TableFactory.add(catalog, version, rows));
    } catch (IllegalArgumentException e) {
      return CatalogChangeResult.refused(Reason.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  /// Advances the state of an index. A delayed report of an earlier state has no effect.
  static Catalog setState(Catalog catalog, long version, CatalogChange.SetIndexState change) {
    Table rows = catalog.table(change.rows());
    SynchronousIndex index = rows == null ? null : SynchronousIndex.of(rows.spec());
    if (rows == null || index == null || index.state().compareTo(change.state()) >= 0) {
      return catalog;
    }
    SynchronousIndex next = new SynchronousIndex(index.index(), index.isUnique(), change.state());
    return catalog.with(version, rows.with(next.recordIn(rows.spec())), catalog.counters());
  }
}
