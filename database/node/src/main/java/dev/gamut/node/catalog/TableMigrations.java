package dev.gamut.node.catalog;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Cutover;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.LossReports;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PlacementRules;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.TableSpec;
import dev.gamut.model.TransactionTables;
import dev.gamut.model.internal.TableState;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Computes the catalog after each step of an online migration; see [TableCopy]. The target table
/// and its indexes are created alongside the source table, and take over its name in one change.
/// The target has its own table ID, so the source's ID never refers to it, and becomes invalid when
/// the source is dropped.
final class TableMigrations {
  /// How long a leaderless table remains after a migration has replaced it, so that retried writes
  /// can still find their outcomes there. This is longer than the table retains those outcomes.
  private static final long LOOKUP_MILLIS = 60_000;

  private TableMigrations() {}

  /// Returns the catalog without the target tables of a table's migration, if it has one.
  static Catalog withoutTargets(Catalog catalog, long version, Table table) {
    Catalog remaining = catalog;
    for (Table each : catalog.tables().values()) {
      if (table.id().equals(TableState.of(each).source())) {
        remaining = remaining.without(version, each.name());
      }
    }
    return remaining;
  }

  /// Returns the catalog without a table's migration targets and the tables that it has replaced.
  static Catalog withoutRelated(Catalog catalog, long version, Table table) {
    Catalog remaining = withoutTargets(catalog, version, table);
    for (Table old = catalog.replacedBy(table.id());
        old != null;
        old = catalog.replacedBy(old.id())) {
      remaining = asDropped(remaining.without(version, old.name()), old);
    }
    return remaining;
  }

  /// Starts a migration by creating the target table, with the indexes of the source.
  ///
  /// @param cutover the initial cutover state; null for an entry of release 0.4.0, whose target
  ///   records no [TableIdentity] either
  /// @throws IllegalArgumentException if the target table would be invalid
  static Catalog start(
      Catalog catalog, long version, Table table, TableSpec wanted, @Nullable Cutover cutover) {
    TableId id = new TableId(catalog.counters().table());
    String name = name("copy_", catalog, id);
    TableSpec spec = TableCopy.copyOf(table.id(), TableCopy.forNew(wanted), name);
    if (TableCopy.reverts(wanted, table.id())) {
      spec = TableCopy.reverting(spec, table.id());
    }
    TableIdentity identity = TableIdentity.of(table).inheritedBy(table.spec(), spec);
    Catalog next =
        TableFactory.add(catalog, version, cutover == null ? spec : identity.recordIn(spec));
    Table target = requireTable(next, name).with(table.indexes());
    int nodes = catalog.replicaNodes().size();
    if (new ItemConversion(table.spec(), wanted).mayLeaveOver()) {
      TableId leftOver = new TableId(next.counters().table());
      int replicas = Math.clamp(table.spec().replicaCount(), TableSpec.replicasFor(nodes), nodes);
      TableSpec plain = TableSpec.consensus(table.name()).withPartitions(1).withReplicas(replicas);
      next =
          TableFactory.add(
              next,
              version,
              TableCopy.copyOf(table.id(), plain, name("left_over_", next, leftOver)));
      target = target.with(TableCopy.leavingOverIn(target.spec(), leftOver));
    }
    next = next.with(version, target, next.counters());
    for (Table indexTable : catalog.indexTables(table)) {
      GlobalIndex index = TableState.of(indexTable).globalIndex();
      if (index != null) {
        next = TableFactory.add(next, version, GlobalIndex.tableFor(target, index.index(), nodes));
      }
    }
    TableSpec migrating = TableCopy.copiedTo(table.spec(), id);
    return next.with(
        version,
        table.with(cutover == null ? migrating : cutover.recordIn(migrating)),
        next.counters());
  }

  static String name(String prefix, Catalog catalog, TableId id) {
    String name = prefix + id.value();
    while (catalog.table(name) != null) {
      name += "_";
    }
    return name;
  }

  private static Table requireTable(Catalog catalog, String name) {
    Table table = catalog.table(name);
    if (table == null) {
      throw new IllegalStateException("no table " + name);
    }
    return table;
  }

  /// Applies a step of a migration, or returns the same catalog if the table's state does not allow
  /// it.
  static Catalog advance(Catalog catalog, LogEntry entry, CatalogChange.AdvanceMigration change) {
    long version = entry.index();
    Table table = catalog.table(change.original());
    if (table == null) {
      return catalog;
    }
    TableSpec spec = table.spec();
    TableState state = TableState.of(spec);
    TableId target = state.target();
    long attempt = change.attempt();
    boolean isOfAttempt = attempt != 0 && state.cutoverAttempt() == attempt;
    return switch (change.step()) {
      case SWITCH ->
          target != null && !state.isCuttingOver() && !state.isUnlocking()
              ? with(catalog, version, table, TableCopy.switching(spec, version))
              : catalog;
      case REPLACE, REPLACE_AND_KEEP ->
          isOfAttempt
              ? replace(settleLeftOver(catalog, version, table, change.step()), entry, table)
              : catalog;
      case UNLOCK ->
          isOfAttempt
              ? with(catalog, version, table, TableCopy.givenUp(changed(spec, Cutover::failed)))
              : catalog;
      case LIMIT_BUDGET -> {
        boolean isRecorded = catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6);
        yield change(catalog, version, table, cutover -> cutover.withLimit(attempt, isRecorded));
      }
      case DEFAULT_LIMIT ->
          change(catalog, version, table, cutover -> cutover.withDefaultLimit(attempt));
      case EXTEND_BUDGET ->
          change(catalog, version, table, cutover -> cutover.withBudgetAtLeast(attempt));
      case REPORT_FAILURE -> change(catalog, version, table, cutover -> cutover.failedAt(attempt));
      case ACCEPT_LOSS -> change(catalog, version, table, Cutover::acceptingLoss);
      case KEEP_REPORTS ->
          change(catalog, version, table, cutover -> cutover.keepingReports(attempt));
      case UNLOCKED ->
          attempt != 0 && state.unlockingAttempt() == attempt
              ? with(catalog, version, table, TableCopy.unlocked(spec))
              : catalog;
      case UNLOCK_NAME -> TableHistoryRecorder.unlock(catalog, version, table.id(), attempt);
      case CANCEL -> cancel(catalog, version, table);
      case TAKE_LATEST ->
          target == null ? catalog : with(catalog, version, table, TableCopy.takingLatest(spec));
      case RESTART ->
          target != null && target.value() == attempt ? restart(catalog, version, table) : catalog;
      case FORGET ->
          state.isReplaced() ? asDropped(catalog.without(version, table.name()), table) : catalog;
    };
  }

  private static Catalog with(Catalog catalog, long version, Table table, TableSpec changed) {
    return catalog.with(version, table.with(changed), catalog.counters());
  }

  private static Catalog change(
      Catalog catalog, long version, Table table, UnaryOperator<Cutover> change) {
    TableSpec next = changed(table.spec(), change);
    return next.equals(table.spec()) ? catalog : with(catalog, version, table, next);
  }

  private static TableSpec changed(TableSpec table, UnaryOperator<Cutover> change) {
    Cutover cutover = TableState.of(table).cutover();
    return cutover == null ? table : change.apply(cutover).recordIn(table);
  }

  private static Catalog cancel(Catalog catalog, long version, Table table) {
    if (catalog.copyOf(table) == null) {
      return catalog;
    }
    TableSpec remaining = TableCopy.notCopied(TableCopy.givenUp(table.spec()));
    return with(withoutTargets(catalog, version, table), version, table, remaining);
  }

  /// Returns whether a table has to be loaded again from scratch when it loses a replica. That
  /// applies to a leaderless table while a migration or restore fills it. Its replicas are filled
  /// individually and do not replicate to each other, so none can be moved or rebuilt.
  static boolean restartsOnReplicaLoss(Table table) {
    return TableState.of(table).isTarget() && table.spec().strategy().hasQuorums();
  }

  /// Returns the catalog after a leaderless migration or restore target has lost a replica of a
  /// partition, or is about to: the migration restarts, or the restore's table is dropped. Returns
  /// null for a partition of any other table.
  static @Nullable Catalog withoutReplica(Catalog catalog, long version, PartitionId id) {
    PartitionDescriptor partition = catalog.partitions().get(id);
    Table target = partition == null ? null : catalog.table(partition.table());
    if (target != null && restartsOnReplicaLoss(target) && TableState.of(target).isStaged()) {
      // Only the restore can load the table again, so it is dropped.
      return catalog.without(version, target.name());
    }
    TableId source =
        target != null && restartsOnReplicaLoss(target) ? TableState.of(target).source() : null;
    Table table = source == null ? null : catalog.table(source);
    return table == null ? null : restart(catalog, version, table);
  }

  /// Restarts a migration with an empty target table on the nodes that currently accept replicas.
  /// Cancels the migration if there are too few.
  private static Catalog restart(Catalog catalog, long version, Table table) {
    Table target = catalog.copyOf(table);
    if (target == null || PlacementRules.fault(catalog, target.spec()) != null) {
      return cancel(catalog, version, table);
    }
    Table unlocked = table.with(TableCopy.givenUp(table.spec()));
    return start(
        withoutTargets(catalog, version, table),
        version,
        unlocked,
        target.spec(),
        TableState.of(table).cutover());
  }

  /// At a cutover, disposes of the side table that holds the values that the migration's target
  /// cannot store: `REPLACE` drops it, and `REPLACE_AND_KEEP` makes it an ordinary table.
  private static Catalog settleLeftOver(
      Catalog catalog, long version, Table table, CatalogChange.MigrationStep step) {
    Table target = catalog.copyOf(table);
    TableId id = target == null ? null : TableState.of(target).leftOverTable();
    Table leftOver = id == null ? null : catalog.table(id);
    if (target == null || leftOver == null) {
      return catalog;
    }
    Catalog remaining = catalog.without(version, leftOver.name());
    return step == CatalogChange.MigrationStep.REPLACE
        ? with(remaining, version, target, TableCopy.leavingOverIn(target.spec(), null))
        : with(
            remaining,
            version,
            leftOver,
            TableCopy.forNew(leftOver.spec())
                .named(TableRenames.unusedName(remaining, table.name(), "siblings")));
  }

  /// Replaces the source table by the target. The source is dropped, unless it is still needed for
  /// its change feed, its reports of lost writes or retried writes.
  private static Catalog replace(Catalog catalog, LogEntry entry, Table table) {
    long version = entry.index();
    Table target = catalog.copyOf(table);
    if (target == null) {
      return catalog;
    }
    List<Table> indexes = catalog.indexTables(target);
    Catalog remaining = catalog.without(version, table.name()).without(version, target.name());
    TableSpec spec =
        TableCopy.inPlaceOf(
            table, target.spec(), entry.time().millis(), catalog.counters().origin());
    Catalog next = remaining.with(version, target.with(spec), remaining.counters());
    for (Table indexTable : indexes) {
      GlobalIndex index = TableState.of(indexTable).globalIndex();
      if (index != null) {
        String name = GlobalIndex.tableName(table.name(), index.index().name());
        next = next.with(version, indexTable.with(indexTable.spec().named(name)), next.counters());
      }
    }
    // The rows of a synchronous index contain logical keys, so they are valid for the target too.
    for (Table rows : SynchronousIndex.tablesOf(catalog, table)) {
      next = next.with(version, rows, next.counters());
    }
    next = TableFactory.updateIndexes(next, version, table.spec(), target.with(spec));
    long retentionMillis = retentionMillis(catalog, table, entry.time().millis());
    if (retentionMillis == 0) {
      return asDropped(next, table);
    }
    long until = entry.time().millis() + retentionMillis;
    TableSpec changes =
        TableCopy.replaced(table.spec(), target.id(), name("replaced_", next, table.id()), until);
    if (catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)) {
      changes = TableCopy.retainingInheritance(changes, table.spec());
    }
    return next.with(version, table.with(changes).with(List.of()), next.counters());
  }

  /// Returns how long a table is retained after it is replaced, or 0 if it is dropped immediately.
  private static long retentionMillis(Catalog catalog, Table table, long nowMillis) {
    long retentionMillis =
        Math.max(
            TableCopy.notCopied(table.spec()).changesMillis(),
            table.spec().strategy().ordersWrites() ? 0 : LOOKUP_MILLIS);
    Cutover cutover = TableState.of(table).cutover();
    if (cutover == null) {
      return retentionMillis;
    }
    // The reports of lost writes in tables that this one replaced are found only through it.
    Table earlier = catalog.replacedBy(table.id());
    if (earlier != null && !LossReports.ofNewestKind(catalog, earlier).isEmpty()) {
      retentionMillis =
          Math.max(retentionMillis, TableState.of(earlier).retainedUntilMillis() - nowMillis);
    }
    return Math.max(retentionMillis, cutover.keepReportsMillis());
  }

  /// Adds a removed table to the catalog's dropped tables if it supports transactions. Its replicas
  /// then remain until other tables have finished the transactions that it decided.
  private static Catalog asDropped(Catalog without, Table table) {
    return TransactionTables.fault(table.spec()) == null ? without.keeping(table) : without;
  }
}
