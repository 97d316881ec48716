package dev.gamut.node.catalog;

import dev.gamut.base.ClusterVersion;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.NameChangePrerequisites;
import dev.gamut.model.internal.TableHistory;
import dev.gamut.model.internal.TableHistory.Event;
import dev.gamut.model.internal.TableHistory.Fence;
import dev.gamut.model.internal.TableHistory.Kind;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.CatalogChange;
import java.util.List;

/// Records alterations, drops and renames of tables in the catalog's [TableHistory], by which nodes
/// reject requests that were planned before such a change.
final class TableHistoryRecorder {
  private TableHistoryRecorder() {}

  /// Returns the catalog `after`, with the change that produced it recorded in its [TableHistory]
  /// if that change alters, drops or renames a table. Nodes use that history to reject requests
  /// that clients built from an older catalog.
  static Catalog track(Catalog before, Catalog after, CatalogChange change, long millis) {
    if (!before.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      return after.clusterVersion().isAtLeast(ClusterVersion.V0_6) ? upgraded(after) : after;
    }
    if (change instanceof CatalogChange.AlterTable(String name, _)) {
      Table table = before.table(name); // An alteration can create the lock table.
      return table == null ? after : altered(after, table, millis);
    }

    if (!change.removesName()) {
      return after;
    }
    TableHistory history = withoutDropped(after);
    for (Table table : losingNames(before, after)) {
      Kind kind = after.table(table.id()) == null ? Kind.DROPPED : Kind.RENAMED;
      history = history.with(Event.of(kind, millis, table));
      history = history.with(table.id(), history.fence(table.id()).unlocked());
    }
    return after.with(after.version(), history);
  }

  /// Makes nodes reject the requests that clients have built from a catalog from before a cluster
  /// upgrade, by starting a new `NameGeneration` for every user table. Each client then fetches the
  /// catalog and learns the new cluster version, on which its sessions and retries depend.
  private static Catalog upgraded(Catalog catalog) {
    if (catalog.userTables().isEmpty()) {
      return catalog;
    }
    int generation = catalog.counters().table();
    TableHistory history = catalog.history();
    for (Table table : catalog.userTables()) {
      history = history.with(table.id(), new Fence(generation, 0, 0));
    }
    return catalog
        .withCounters(catalog.counters().withTable(generation + 1))
        .with(catalog.version(), history);
  }

  private static Catalog altered(Catalog catalog, Table before, long millis) {
    if (before.equals(catalog.table(before.name()))) {
      return catalog;
    }
    int generation = catalog.counters().table();
    Fence fence = catalog.history().fence(before.id());
    TableHistory history =
        withoutDropped(catalog)
            .with(Event.of(Kind.ALTERED, millis, before))
            .with(before.id(), new Fence(generation, fence.lock(), fence.lockMillis()));
    return catalog
        .withCounters(catalog.counters().withTable(generation + 1))
        .with(catalog.version(), history);
  }

  private static TableHistory withoutDropped(Catalog catalog) {
    TableHistory history = catalog.history();
    for (TableId table : catalog.history().fences().keySet()) {
      history = catalog.table(table) == null ? history.with(table, Fence.NONE) : history;
    }
    return history;
  }

  static List<Table> losingNames(Catalog before, Catalog after) {
    return before.userTables().stream()
        .filter(
            table -> {
              Table named = after.table(table.name());
              return named == null || !named.id().equals(table.id());
            })
        .toList();
  }

  /// Applies the preparatory step of a drop, rename or restore. It checks that the change would
  /// succeed, without making it. If the step specifies a lock time, it also locks the tables that
  /// the change would drop, rename or replace, if they can be locked, so that they temporarily
  /// reject requests.
  static CatalogChangeResult prepare(
      Catalog catalog, LogEntry entry, CatalogChange.PrepareNameChange step) {
    CatalogChangeResult trial = CatalogChangeResult.of(catalog, entry, step.change());
    Catalog after = trial.catalog();
    if (after == null) {
      return trial;
    }
    TableHistory history = catalog.history();
    for (Table table : losingNames(catalog, after)) {
      if (step.lockMillis() > 0 && NameChangePrerequisites.isLockable(table.spec())) {
        Fence fence = history.fence(table.id());
        // Never shorten the lock: a concurrent client relies on the duration of the one it
        // replaces.
        long millis = Math.max(fence.lockMillis(), step.lockMillis());
        history = history.with(table.id(), new Fence(fence.generation(), entry.index(), millis));
      }
    }
    return CatalogChangeResult.applied(catalog.with(entry.index(), history));
  }

  /// Releases the lock that was taken to drop, rename or replace a table, unless a later lock has
  /// replaced it.
  static Catalog unlock(Catalog catalog, long version, TableId table, long lock) {
    Fence fence = catalog.history().fence(table);
    return lock != 0 && fence.lock() == lock
        ? catalog.with(version, catalog.history().with(table, fence.unlocked()))
        : catalog;
  }
}
