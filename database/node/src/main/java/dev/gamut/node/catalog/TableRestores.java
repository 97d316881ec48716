package dev.gamut.node.catalog;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PlacementRules;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.RestoreUndoMark;
import dev.gamut.model.internal.RestoredTableSwap;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result.Reason;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Computes the catalog after a step of a restore, which loads hidden (staged) tables and then
/// publishes them under their names; see [TableRestore].
final class TableRestores {
  private static final CatalogChangeResult TABLE_MISSING =
      CatalogChangeResult.refused(
          Reason.NOT_FOUND,
          "a table of the restore no longer exists: the restore was abandoned, or the table lost a"
              + " replica. Run the restore again");

  private TableRestores() {}

  static CatalogChangeResult apply(Catalog before, LogEntry entry, RestoreStep step) {
    long version = entry.index();
    // Advance the catalog version even if the step has no effect, because the caller waits for it.
    Catalog catalog = before.withMembers(version, before.members());
    try {
      return switch (step) {
        case RestoreStep.Stage stage -> stage(catalog, entry, stage);
        case RestoreStep.AddIndex(TableId table, IndexSpec index) ->
            addIndex(catalog, version, catalog.table(table), index);
        case RestoreStep.SetSynchronousIndexes(TableId table, List<SynchronousIndex> indexes) ->
            setSynchronousIndexes(catalog, version, catalog.table(table), indexes);
        case RestoreStep.Exclude(TableId table, NodeId node) ->
            exclude(catalog, version, catalog.table(table), node);
        case RestoreStep.Publish publish -> publish(catalog, entry, publish);
        case RestoreStep.Swap(List<TableId> tables) -> swap(catalog, entry, tables);
        case RestoreStep.Undo undo -> undo(catalog, entry, undo);
        case RestoreStep.End(List<TableId> tables) ->
            CatalogChangeResult.applied(end(catalog, version, tables));
        case RestoreStep.RaiseTokens(long token) ->
            CatalogChangeResult.applied(raiseTokens(catalog, version, token));
      };
    } catch (IllegalArgumentException e) {
      return CatalogChangeResult.refused(Reason.BAD_REQUEST, String.valueOf(e.getMessage()));
    }
  }

  /// Returns whether a cluster restore has reserved a name. Without the reservation, an application
  /// that starts too early would create an empty table and use it.
  static boolean isReserved(Catalog catalog, String name) {
    return TableRestore.isRestoringCluster(catalog)
        && TableRestore.stagedFor(catalog, name) != null;
  }

  private static CatalogChangeResult stage(
      Catalog catalog, LogEntry entry, RestoreStep.Stage stage) {
    TableSpec wanted = stage.wanted();
    Table existing = TableRestore.stagedFor(catalog, wanted.name());
    if (existing != null) {
      return TableRestore.source(existing.spec()).equals(stage.source())
          ? CatalogChangeResult.applied(catalog)
          : CatalogChangeResult.refused(
              Reason.ALREADY_EXISTS, TableRestore.isBeingRestored(wanted.name()));
    }
    String fault =
        wanted.name().contains(".") || GlobalIndex.isTable(wanted)
            ? "'" + wanted.name() + "' is an internal table, which cannot be restored"
            : PlacementRules.faultOfNew(catalog, wanted);
    if (fault != null) {
      return CatalogChangeResult.refused(Reason.BAD_REQUEST, fault);
    }
    Catalog.Counters last = catalog.counters();
    Catalog next =
        catalog.withCounters(last.withTable(last.table() + 1).withOrigin(last.origin() + 1));
    var assigned =
        new TableRestore.Assigned(
            TableMigrations.name("restore_", next, new TableId(next.counters().table())),
            new TableId(last.table()),
            last.origin(),
            entry.time().millis());
    TableSpec staged = TableRestore.staged(wanted, stage.before(), stage.source(), assigned);
    return CatalogChangeResult.applied(TableFactory.add(next, entry.index(), staged));
  }

  private static CatalogChangeResult addIndex(
      Catalog catalog, long version, @Nullable Table table, IndexSpec index) {
    if (table == null) {
      return TABLE_MISSING;
    }
    Table known = catalog.withGlobalIndexes(table);
    // Another run of the same restore may have published the table.
    if (!TableRestore.isStaged(table.spec()) || known.index(index.name()) != null) {
      return CatalogChangeResult.applied(catalog);
    }
    if (known.indexes().size() >= Limits.INDEX_COUNT_MAX || ItemConversion.counts(table.spec())) {
      return CatalogChangeResult.refused(Reason.BAD_REQUEST, cannotHave(table, index));
    }
    if (index.scope() == IndexSpec.Scope.GLOBAL) {
      TableSpec rows = GlobalIndex.tableFor(table, index, catalog.replicaNodes().size());
      return CatalogChangeResult.applied(TableFactory.add(catalog, version, rows));
    }
    List<IndexSpec> indexes = new ArrayList<>(table.indexes());
    indexes.add(new IndexSpec(version, index.name(), index.fields()));
    return CatalogChangeResult.applied(
        catalog.with(version, table.with(indexes), catalog.counters()));
  }

  private static String cannotHave(Table staged, IndexSpec index) {
    return Text.format(
        "table '%s' cannot have the index '%s'", TableRestore.target(staged.spec()), index.name());
  }

  private static CatalogChangeResult setSynchronousIndexes(
      Catalog catalog, long version, @Nullable Table table, List<SynchronousIndex> wanted) {
    if (table == null) {
      return TABLE_MISSING;
    }
    if (!TableRestore.isStaged(table.spec())) {
      return CatalogChangeResult.applied(catalog);
    }
    Catalog next = catalog;
    List<SynchronousIndex> missing = new ArrayList<>(wanted);
    for (Table rows : SynchronousIndex.tablesOf(catalog, table)) {
      SynchronousIndex found = requireNonNull(SynchronousIndex.of(rows.spec()));
      if (!missing.removeIf(each -> hasSameDefinition(each, found))) {
        next = next.without(version, rows.name());
      }
    }
    for (SynchronousIndex index : missing) {
      next = withSynchronousIndex(next, version, table, index);
    }
    return CatalogChangeResult.applied(next);
  }

  private static boolean hasSameDefinition(SynchronousIndex one, SynchronousIndex other) {
    return one.isUnique() == other.isUnique()
        && one.index().name().equals(other.index().name())
        && one.index().fields().equals(other.index().fields());
  }

  private static Catalog withSynchronousIndex(
      Catalog catalog, long version, Table staged, SynchronousIndex wanted) {
    IndexSpec index = wanted.index();
    String name = GlobalIndex.tableName(staged.name(), index.name());
    String fault = SynchronousIndex.fault(staged.spec());
    if (staged.index(index.name()) != null || catalog.table(name) != null) {
      fault = "it has another index of that name";
    } else if (staged.indexes().size() + catalog.indexTables(staged).size()
        >= Limits.INDEX_COUNT_MAX) {
      fault = "it has reached the limit of " + Limits.INDEX_COUNT_MAX + " indexes";
    }
    Invariant.require(fault == null, "%s: %s", cannotHave(staged, index), String.valueOf(fault));
    SynchronousIndex added = SynchronousIndex.building(version, index, wanted.isUnique());
    return TableFactory.add(
        catalog, version, added.tableFor(staged, catalog.replicaNodes().size()));
  }

  /// Returns whether a synchronous index of a staged table has not checked all of its items yet.
  private static boolean isBuilding(Catalog catalog, Table staged) {
    return SynchronousIndex.tablesOf(catalog, staged).stream()
        .map(rows -> requireNonNull(SynchronousIndex.of(rows.spec())))
        .anyMatch(index -> index.state() == SynchronousIndex.State.BUILDING);
  }

  /// Lets the restore of a leaderless table proceed without loading data onto `node`. That node's
  /// replicas are marked to be rebuilt from the others instead. Rejects the step unless, in each
  /// partition, a majority of the replicas in that node's site remains to rebuild them from.
  private static CatalogChangeResult exclude(
      Catalog catalog, long version, @Nullable Table table, NodeId node) {
    if (table == null) {
      return TABLE_MISSING;
    }
    Catalog next = catalog;
    for (PartitionDescriptor partition : table.partitions()) {
      if (!TableRestore.isStaged(table.spec())
          || !partition.isLeaderless()
          || !partition.replicas().contains(node)
          || partition.isRebuilding(node)) {
        continue;
      }
      List<NodeId> site = partition.siteOf(node, table.spec());
      long left = site.stream().filter(each -> !partition.isRebuilding(each)).count() - 1;
      if (2 * left <= site.size()) {
        return CatalogChangeResult.refused(
            Reason.BAD_REQUEST,
            Text.format(
                "table '%s' cannot be loaded without %s: a majority of the replicas %s must be"
                    + " running",
                TableRestore.target(table.spec()), node, site));
      }
      var rebuild =
          new CatalogChange.RebuildReplica(partition.id(), node, partition.originOf(node), true);
      next = ReplicaMoves.start(next, version, rebuild);
    }
    return CatalogChangeResult.applied(next);
  }

  private static CatalogChangeResult publish(
      Catalog catalog, LogEntry entry, RestoreStep.Publish publish) {
    long version = entry.index();
    Catalog next = catalog;
    for (TableId id : publish.tables()) {
      Table staged = next.table(id);
      if (staged == null) {
        return TABLE_MISSING;
      }
      if (!TableRestore.isStaged(staged.spec())) {
        continue;
      }
      String name = TableRestore.target(staged.spec());
      if (isBuilding(next, staged)) {
        return CatalogChangeResult.refused(
            Reason.BAD_REQUEST, "an index of table '" + name + "' is still being built");
      }
      Table previous = next.table(name);
      if (previous == null) {
        next = TableRenames.moved(next, version, staged, TableRestore.published(staged, null));
        continue;
      }
      if (!publish.replaces() || !next.isInPlace(previous)) {
        return CatalogChangeResult.refused(
            Reason.ALREADY_EXISTS, "table '" + name + "' already exists");
      }
      String fault = TableRenames.migrationFault(previous);
      if (fault != null) {
        return CatalogChangeResult.refused(Reason.BAD_REQUEST, fault);
      }
      String kept = TableRenames.unusedName(next, name, "before-restore");
      next = TableRenames.renamed(next, entry, previous, kept);
      TableSpec published = TableRestore.published(staged, previous.spec());
      next = TableRenames.reassigned(next, version, staged, published);
    }
    return CatalogChangeResult.applied(next);
  }

  private static CatalogChangeResult swap(Catalog before, LogEntry entry, List<TableId> tables) {
    CatalogChangeResult published = publish(before, entry, new RestoreStep.Publish(tables, true));
    if (published.refused() != null) {
      return published;
    }
    String fault =
        overlapFault(tables.stream().map(id -> requireNonNull(before.table(id))).toList());
    if (fault != null) {
      return CatalogChangeResult.refused(Reason.ALREADY_EXISTS, fault);
    }
    Catalog next = requireNonNull(published.catalog());
    for (TableId id : tables) {
      if (TableRestore.isStaged(requireNonNull(before.table(id)).spec())) {
        next = withSwap(before, next, entry, requireNonNull(next.table(id)));
      }
    }
    return CatalogChangeResult.applied(next);
  }

  /// Returns why restored tables cannot replace the existing ones in one step, or null if they can.
  /// Restores from the same backup share their hidden tables, so another restore may already have
  /// published some of them. The rest must not be published separately, because an undo reverses
  /// only the tables of one step.
  private static @Nullable String overlapFault(List<Table> tables) {
    if (tables.stream().map(TableRestores::swapNumber).distinct().count() <= 1) {
      return null;
    }
    List<String> taken =
        tables.stream()
            .filter(each -> !TableRestore.isStaged(each.spec()))
            .map(Table::name)
            .toList();
    return Text.format(
        "another restore has already published %s, so this one replaced nothing. To replace all"
            + " tables together, finish or abandon that restore, and add --again",
        String.join(", ", taken));
  }

  /// Returns a number that identifies how a restored table became visible to applications: -1 if it
  /// is still hidden, 0 if an ordinary restore published it, and otherwise the number of the
  /// `restore --replace` step that swapped it in.
  private static long swapNumber(Table table) {
    RestoredTableSwap swap = RestoredTableSwap.thatPublished(table);
    return TableRestore.isStaged(table.spec()) ? -1 : swap == null ? 0 : swap.number();
  }

  private static Catalog withSwap(Catalog before, Catalog after, LogEntry entry, Table restored) {
    long version = entry.index();
    Table previous = before.table(restored.name());
    Table kept = previous == null ? null : after.table(previous.id());
    RestoredTableSwap swap =
        new RestoredTableSwap(
            version,
            entry.time().millis(),
            restored.name(),
            kept == null ? "" : kept.name(),
            TableRestore.source(restored.spec()));
    Catalog next =
        after.with(
            version, restored.with(swap.recordInRestored(restored.spec())), after.counters());
    return kept == null
        ? next
        : next.with(version, kept.with(swap.recordInPrevious(kept.spec())), next.counters());
  }

  private static CatalogChangeResult undo(Catalog catalog, LogEntry entry, RestoreStep.Undo undo) {
    List<RestoredTableSwap> swaps = RestoredTableSwap.numbered(catalog, undo.number());
    if (!swaps.stream().map(RestoredTableSwap::name).toList().equals(undo.names())) {
      return CatalogChangeResult.refused(
          Reason.BAD_REQUEST, "the tables of the replacement have changed: run the command again");
    }
    Catalog next = catalog;
    for (RestoredTableSwap swap : swaps) {
      if (swap.isUndone(next)) {
        continue;
      }
      String fault =
          isReserved(next, swap.name())
              ? TableRestore.isBeingRestored(swap.name())
              : swap.undoFault(next);
      if (fault != null) {
        return CatalogChangeResult.refused(Reason.BAD_REQUEST, fault);
      }
      Table restored = next.table(swap.name());
      if (restored != null) {
        String aside = TableRenames.unusedName(next, swap.name(), "before-undo");
        next = TableRenames.renamed(next, entry, restored, aside);
      }
      Table previous = next.table(swap.kept());
      if (previous != null) {
        Table marked =
            previous.with(RestoreUndoMark.recordIn(previous.spec(), entry.time().millis()));
        next = TableRenames.renamed(next, entry, marked, swap.name());
      }
    }
    return CatalogChangeResult.applied(next);
  }

  private static Catalog end(Catalog catalog, long version, List<TableId> tables) {
    Catalog next = catalog;
    for (Table table : TableRestore.unfinished(catalog)) {
      if (tables.contains(table.id())) {
        next =
            TableRestore.isStaged(table.spec())
                ? next.without(version, table.name())
                : next.with(
                    version, table.with(TableRestore.finished(table.spec())), next.counters());
      }
    }
    return next;
  }

  private static Catalog raiseTokens(Catalog catalog, long version, long token) {
    long origin = LocksTable.originFor(token);
    Catalog.Counters last = catalog.counters();
    Catalog next = catalog.withCounters(last.withOrigin(Math.max(origin, last.origin())));
    Table locks = catalog.table(LocksTable.NAME);
    return locks != null && locks.partitions().getFirst().origin() < origin
        ? next.without(version, LocksTable.NAME)
        : next;
  }
}
