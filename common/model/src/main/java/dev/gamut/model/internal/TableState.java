package dev.gamut.model.internal;

import dev.gamut.model.Cutover;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.NameGeneration;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The state that the catalog stores in the internal options of a table: its migration, restore,
/// renames and global index. Immutable. [TableCopy] and [TableRestore] describe the encoding and
/// perform the transitions.
///
/// Each accessor decodes only the options that it needs, so a state is cheap enough to create for
/// every request, and a malformed option fails only the accessors that read it.
///
/// @param encoded holds the options. Do not read it: all tables without options share a placeholder
public record TableState(TableSpec encoded) {
  private static final TableState NONE = new TableState(TableSpec.consensus("none"));

  /// Returns the state of a table.
  public static TableState of(TableSpec table) {
    return table.settings().more().isEmpty() ? NONE : new TableState(table);
  }

  /// Returns the state of a table.
  public static TableState of(Table table) {
    return of(table.spec());
  }

  /// Returns the table's current role in a migration.
  public Migration migration() {
    TableId source = source();
    if (source != null) {
      return new Migration.Target(source);
    }
    TableId successor = successor();
    if (successor != null) {
      return new Migration.Replaced(successor, retainedUntilMillis());
    }
    TableId target = target();
    long failed = unlockingAttempt();
    if (failed != 0) {
      return new Migration.Unlocking(target, failed);
    }
    if (target == null) {
      return Migration.NONE;
    }
    long attempt = cutoverAttempt();
    return attempt == 0
        ? new Migration.Filling(target)
        : new Migration.CuttingOver(target, attempt);
  }

  /// Returns whether the table is a [Migration.Target] or is [Migration.Replaced].
  public boolean isTargetOrReplaced() {
    return isTarget() || isReplaced();
  }

  // The source table of a migration.

  /// Returns whether the table has a target table.
  public boolean isMigrating() {
    return target() != null;
  }

  /// Returns the table that is to replace this one, or null.
  public @Nullable TableId target() {
    return TableCopy.copy(encoded);
  }

  /// Returns whether a cutover attempt is in progress.
  public boolean isCuttingOver() {
    return cutoverAttempt() != 0;
  }

  /// Returns the cutover attempt that is in progress, or 0.
  public long cutoverAttempt() {
    return TableCopy.switching(encoded);
  }

  /// Returns whether the locks of a failed cutover attempt are still being released.
  public boolean isUnlocking() {
    return unlockingAttempt() != 0;
  }

  /// Returns the failed cutover attempt whose locks are still being released, or 0.
  public long unlockingAttempt() {
    return TableCopy.unlocking(encoded);
  }

  /// Returns whether a leaderless replica that was locked for an attempt must remain locked. The
  /// catalog of its node may be older than the attempt.
  public boolean isLockedFor(long attempt) {
    return TableCopy.isLocked(encoded, attempt);
  }

  /// Returns whether the cutover may proceed although the target table cannot hold all values.
  public boolean takesLatest() {
    return TableCopy.takesLatest(encoded);
  }

  /// Returns the budget and the failures of the cutover. It is null if the table is not migrating,
  /// or if release 0.4.0 began the migration.
  public @Nullable Cutover cutover() {
    return Cutover.of(encoded);
  }

  // The target table of a migration.

  /// Returns whether the table is a [Migration.Target], which includes staged tables.
  public boolean isTarget() {
    return TableCopy.isCopy(encoded);
  }

  /// Returns the table from which this one is being filled, or null. See [Migration.Target].
  public @Nullable TableId source() {
    return TableCopy.original(encoded);
  }

  /// Returns the table for the values that this target table cannot hold, or null.
  public @Nullable TableId leftOverTable() {
    return TableCopy.leftOverIn(encoded);
  }

  /// Returns the cutover attempt for which a replica must have been opened to be complete. It is
  /// [Long#MAX_VALUE] for a target table, and 0 if no migration or restore filled the table.
  public long completeFromAttempt() {
    return TableCopy.wholeFrom(encoded);
  }

  // A table that a migration has replaced.

  /// Returns whether the table is [Migration.Replaced].
  public boolean isReplaced() {
    return TableCopy.isReplaced(encoded);
  }

  /// Returns the table that has replaced this one, or null.
  public @Nullable TableId successor() {
    return TableCopy.replacedBy(encoded);
  }

  /// Returns when the retention of a replaced table ends, in milliseconds since 1970; otherwise 0.
  public long retainedUntilMillis() {
    return TableCopy.until(encoded);
  }

  // A table that has replaced another one.

  /// Returns whether the table has replaced another one, by a migration or a restore.
  public boolean hasPredecessor() {
    return predecessor() != null;
  }

  /// Returns the table that this one has replaced, or null. After a restore, it is a reserved id
  /// that no table has.
  public @Nullable TableId predecessor() {
    return TableCopy.replaced(encoded);
  }

  /// Returns when a cutover gave the table its name, in milliseconds since 1970; 0 if none did.
  public long cutoverMillis() {
    return TableCopy.switchedMillis(encoded);
  }

  /// Returns whether the table has a [#previousLayout], without decoding it.
  public boolean wasMigrated() {
    return TableCopy.wasConverted(encoded);
  }

  /// Decodes the strategy, replicas and partitions from before the last migration, which may
  /// precede a backup. Returns null if there are none.
  public @Nullable TableSpec previousLayout() {
    return TableCopy.kindBefore(encoded);
  }

  /// Returns the table with its [#previousLayout] and its current name and settings, or null.
  ///
  /// @throws IllegalArgumentException if the current settings are invalid for that layout
  public @Nullable TableSpec revertedSpec() {
    return TableCopy.before(encoded);
  }

  /// Returns whether the [#previousLayout] is leaderless or multi-leader.
  public boolean wasLeaderless() {
    return TableCopy.wasLeaderless(encoded);
  }

  /// Returns whether the migration that created this table reverted the one before it.
  public boolean revertsPredecessor() {
    return TableCopy.reverts(encoded, predecessor());
  }

  /// Returns whether items from a migration or restore may have versions of an origin.
  public boolean mayHaveInherited(long origin) {
    return TableCopy.mayHaveInherited(encoded, origin);
  }

  // Restores.

  /// Returns whether a restore is loading the table and has not published it.
  public boolean isStaged() {
    return TableRestore.isStaged(encoded);
  }

  /// Returns the backup and table that this one is loaded from. It is empty unless a restore of the
  /// table is unfinished.
  public String restoreSource() {
    return TableRestore.source(encoded);
  }

  /// Returns when the restore of the table began, in milliseconds since 1970; 0 if there was none.
  public long restoredMillis() {
    return TableRestore.restoredMillis(encoded);
  }

  // Renames.

  /// Returns the table's [NameGeneration], or 0 if it has always had its name.
  public long nameGeneration() {
    return NameGeneration.of(encoded);
  }

  // Other options.

  /// Returns whether the table holds the entries of a global index, without decoding the index.
  public boolean isGlobalIndex() {
    return GlobalIndex.isTable(encoded);
  }

  /// Decodes the global index whose entries the table holds. Returns null for any other table.
  public @Nullable GlobalIndex globalIndex() {
    return GlobalIndex.of(encoded);
  }

  /// Returns the number of partitions into which an import may split the table, or 0.
  public int plannedPartitions() {
    return PlannedSplit.partitions(encoded);
  }

  /// Returns the named options that belong to the table's definition, which are those that a new
  /// table with the same definition would have.
  public SortedMap<String, String> declaredOptions() {
    return TableCopy.forNew(encoded).settings().more();
  }
}
