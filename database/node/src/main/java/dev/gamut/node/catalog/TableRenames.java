package dev.gamut.node.catalog;

import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.CopyRules;
import dev.gamut.model.FormerNames;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Limits;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.Result.Reason;
import org.jspecify.annotations.Nullable;

/// Computes the catalog after a table gets another name. Storage keys contain the table's id, so no
/// data moves. [NameGeneration] keeps clients from using the previous name.
final class TableRenames {
  private TableRenames() {}

  static CatalogChangeResult rename(Catalog catalog, LogEntry entry, String from, String to) {
    Table table = catalog.table(from);
    if (table == null || !catalog.isInPlace(table)) {
      return CatalogChangeResult.refused(Reason.NOT_FOUND, "table '" + from + "' does not exist");
    }
    if (catalog.table(to) != null) {
      return CatalogChangeResult.refused(
          Reason.ALREADY_EXISTS,
          Text.format("table '%s' already exists: rename or drop it first", to));
    }
    String fault = fault(catalog, table, to);
    return fault == null
        ? CatalogChangeResult.applied(renamed(catalog, entry, table, to))
        : CatalogChangeResult.refused(Reason.BAD_REQUEST, fault);
  }

  private static @Nullable String fault(Catalog catalog, Table table, String to) {
    if (!catalog.userTables().contains(table)) {
      return "'" + table.name() + "' is an internal table, which cannot be renamed";
    }
    if (TableRestores.isReserved(catalog, to)) {
      return TableRestore.isBeingRestored(to);
    }
    try {
      // Rejects the names of index tables and of the lock table, too.
      var _ = TableSpec.local(to);
    } catch (IllegalArgumentException e) {
      return e.getMessage();
    }
    return migrationFault(table);
  }

  /// Returns why a table cannot be renamed yet, or null. A migration finds the table by its name.
  static @Nullable String migrationFault(Table table) {
    return TableState.of(table).isMigrating() ? CopyRules.isBeingCopied(table.name()) : null;
  }

  /// Returns the catalog in which a table has the given unused name. The table starts a new
  /// generation (`NameGeneration`), so that requests routed by its old name are rejected.
  static Catalog renamed(Catalog catalog, LogEntry entry, Table table, String name) {
    // The marker of an unfinished restore refers to the previous name.
    TableSpec left =
        FormerNames.leaving(TableRestore.finished(table.spec()), entry.time().millis());
    return reassigned(catalog, entry.index(), table, left.named(name));
  }

  /// Like [#moved], but also starts a new generation (`NameGeneration`), so that nodes reject
  /// requests that were routed by an older catalog.
  static Catalog reassigned(Catalog catalog, long version, Table table, TableSpec spec) {
    // Generations are drawn from the table id counter, because they only need to increase.
    Catalog.Counters counters = catalog.counters();
    Catalog next = catalog.withCounters(counters.withTable(counters.table() + 1));
    return moved(next, version, table, NameGeneration.with(spec, counters.table()));
  }

  /// Returns the catalog in which a table has the specification `spec`, whose name must be unused.
  /// The tables of its global indexes are renamed to match.
  static Catalog moved(Catalog catalog, long version, Table table, TableSpec spec) {
    Catalog next = catalog.without(version, table.name());
    next = next.with(version, table.with(spec), next.counters());
    for (Table indexTable : catalog.indexTables(table)) {
      IndexSpec index = GlobalIndex.indexIn(indexTable.spec());
      if (index != null) {
        TableSpec named = indexTable.spec().named(GlobalIndex.tableName(spec.name(), index.name()));
        Table moved =
            indexTable.with(NameGeneration.with(named, TableState.of(spec).nameGeneration()));
        next = next.with(version, moved, next.counters());
      }
    }
    return next;
  }

  /// Returns `name-suffix`, or `name-suffix-2` and so on if that is taken. Shortens a long name.
  static String unusedName(Catalog catalog, String name, String suffix) {
    for (int number = 1; ; number++) {
      String end = "-" + suffix + (number == 1 ? "" : "-" + number);
      int length = Math.min(name.length(), Limits.TABLE_NAME_LENGTH_MAX - end.length());
      String candidate = name.substring(0, length) + end;
      if (catalog.table(candidate) == null && TableRestore.stagedFor(catalog, candidate) == null) {
        return candidate;
      }
    }
  }
}
