package dev.gamut.model;

import dev.gamut.base.Text;
import dev.gamut.model.internal.RestoreUndoMark;
import dev.gamut.model.internal.RestoredTableSwap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The catalog state of a restore. A restore loads each table into a hidden *staged* table and then
/// publishes all of them in one catalog entry.
///
/// A staged table is a [TableCopy] without an original: its `copyOf` is a reserved id that no table
/// has. Replicas and clients, including those of release 0.4.0, therefore hide it and let it be
/// filled in the same way as the copy of a conversion. It has these additional internal options:
///
/// | option | present | value |
/// |---|---|---|
/// | `restoreAs` | until it is published | the name under which it will be published |
/// | `restoreOf` | until the restore has finished | the backup and table that it is loaded from |
/// | `restoredAt` | permanently | when it was staged, in milliseconds since 1970 |
///
/// A staged table is named `restore_N`. Its items have the time `restoredAt` and the origin
/// `origins` − 1. The progress in its first partition is `1 u8 · regions varint · items varint ·
/// values varint`.
public final class TableRestore {
  /// The flag that holds the id of the backup while a whole cluster is being restored.
  public static final String CLUSTER_FLAG = "gamut.restore";

  /// The attempt for which the partitions of a staged table are opened once they are loaded.
  public static final long LOADED = 1;

  private static final String RESTORE_AS = "restoreAs";
  private static final String RESTORE_OF = "restoreOf";
  static final String RESTORED_AT = "restoredAt";

  static final List<String> OPTIONS =
      List.of(
          RESTORE_AS,
          RESTORE_OF,
          RESTORED_AT,
          RestoredTableSwap.IN,
          RestoredTableSwap.OUT,
          RestoreUndoMark.OPTION);

  private TableRestore() {}

  /// Returns whether a restore of the whole cluster has started and not finished.
  public static boolean isRestoringCluster(Catalog catalog) {
    return catalog.flags().containsKey(CLUSTER_FLAG);
  }

  /// Returns whether a table is being loaded by a restore and has not been published.
  public static boolean isStaged(TableSpec table) {
    return table.settings().more().containsKey(RESTORE_AS);
  }

  /// Returns the name that a staged table will have, or the name of any other table.
  public static String target(TableSpec table) {
    return table.settings().more().getOrDefault(RESTORE_AS, table.name());
  }

  /// Returns what a table is restored from, or an empty string if no restore of it is unfinished.
  public static String source(TableSpec table) {
    return table.settings().more().getOrDefault(RESTORE_OF, "");
  }

  /// Returns when the restore of a table started, or 0 if it was not restored.
  public static long restoredMillis(TableSpec table) {
    return TableCopy.number(table, RESTORED_AT);
  }

  /// Returns the origin of the versions that a staged table is loaded with. No replica uses it.
  public static long origin(TableSpec staged) {
    return TableCopy.firstOwnOrigin(staged) - 1;
  }

  /// Returns the tables of unfinished restores, whether staged or already published.
  public static List<Table> unfinished(Catalog catalog) {
    return catalog.tables().values().stream()
        .filter(table -> !source(table.spec()).isEmpty())
        .toList();
  }

  /// Returns the staged table that will be published under a name, or null.
  public static @Nullable Table stagedFor(Catalog catalog, String name) {
    return catalog.tables().values().stream()
        .filter(table -> isStaged(table.spec()) && target(table.spec()).equals(name))
        .findFirst()
        .orElse(null);
  }

  /// Returns the error for a change that an unfinished restore of a table prevents.
  public static String isBeingRestored(String table) {
    return Text.format(
        "a restore of table '%s' is unfinished: run it again to complete it, or remove it with"
            + " `gamut restore abandon %s`",
        table, table);
  }

  /// What the catalog assigns to a staged table.
  ///
  /// @param name the hidden name
  /// @param reserved a table id below that of the staged table, which no table has
  /// @param origin an origin below those of its replicas, which no replica has
  public record Assigned(String name, TableId reserved, long origin, long millis) {}

  /// Returns the specification of the staged table for `wanted`.
  ///
  /// @param before the table before its last conversion; null if it was never converted
  public static TableSpec staged(
      TableSpec wanted, @Nullable TableSpec before, String source, Assigned assigned) {
    TableSpec copy =
        TableCopy.copyOf(assigned.reserved(), TableCopy.forNew(wanted), assigned.name());
    copy = TableCopy.inheriting(copy, assigned.origin() + 1, before);
    TableSettings settings =
        copy.settings().with(RESTORE_AS, wanted.name()).with(RESTORE_OF, source);
    return TableCopy.with(copy.with(settings), RESTORED_AT, assigned.millis());
  }

  /// Returns the specification that a staged table has once it is published.
  ///
  /// @param replaced the table that had the name until now; null for none
  public static TableSpec published(Table staged, @Nullable TableSpec replaced) {
    TableSpec spec = staged.spec();
    TableSpec named = spec.with(spec.settings().with(RESTORE_AS, "")).named(target(spec));
    return TableCopy.withoutOriginal(named, staged.isCut() ? LOADED : 0, replaced);
  }

  /// Returns the specification of a published table whose restore has finished.
  public static TableSpec finished(TableSpec table) {
    return table.with(table.settings().with(RESTORE_OF, ""));
  }
}
