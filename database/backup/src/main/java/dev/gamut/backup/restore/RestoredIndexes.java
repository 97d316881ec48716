package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.read.BackupSnapshotDescriber;
import dev.gamut.backup.repository.Manifest.SavedIndex;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.GlobalIndex;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Selects the indexes that restored tables get. They are those of the backup, but a replacement
/// also keeps the unique indexes of the table that it replaces: applications continue to write, and
/// would add duplicates before an operator could create the indexes again.
///
/// @param replaces whether the restored tables replace the existing ones
/// @param skipped the synchronous indexes to omit, each as `TABLE.INDEX` under the table's new name
public record RestoredIndexes(boolean replaces, Set<String> skipped) {
  /// Returns the targets with the indexes to build.
  ///
  /// @param saved the tables of the backup, by the names that they will have
  /// @param notes receives how the result differs from the backup
  /// @throws BackupException if a skipped index is unknown, or another one cannot be restored
  public Map<String, TableBackup> select(
      Map<String, TableBackup> saved, Catalog catalog, Consumer<String> notes) {
    Set<String> unknown = new TreeSet<>(skipped);
    Map<String, TableBackup> targets = new LinkedHashMap<>();
    for (Map.Entry<String, TableBackup> each : saved.entrySet()) {
      String table = each.getKey();
      List<SavedIndex> indexes = new ArrayList<>();
      for (SavedIndex index : candidates(table, each.getValue(), catalog)) {
        String name = GlobalIndex.tableName(table, index.name());
        if (index.isSynchronous() && unknown.remove(name)) {
          notes.accept("the index " + name + " is not restored");
          continue;
        }
        requireSupported(each.getValue().spec().named(table), index, catalog);
        if (each.getValue().indexes().stream().noneMatch(index::hasDefinitionOf)) {
          notes.accept(describeKept(table, index, each.getValue()));
        }
        indexes.add(index);
      }
      targets.put(table, each.getValue().withIndexes(indexes));
    }
    if (!unknown.isEmpty()) {
      throw BackupException.usage(
          "no unique or synchronous index of this restore is named " + String.join(", ", unknown),
          "Specify --skip-index TABLE.INDEX, with the name that the table will have.");
    }
    return targets;
  }

  /// Describes a unique index of the current table that the backup lacks.
  ///
  /// @throws BackupException if it would displace another unique index of the backup
  private static String describeKept(String table, SavedIndex kept, TableBackup saved) {
    String name = GlobalIndex.tableName(table, kept.name());
    for (SavedIndex other : saved.indexes()) {
      if (!other.name().equals(kept.name())) {
        continue;
      }
      if (other.isUnique()) {
        throw BackupException.refused(
            Text.format(
                "the unique index %s has the fields %s in the backup, but %s in the current table",
                name, other.fields(), kept.fields()),
            Text.format(
                "To restore that of the backup, run `gamut index drop %s %s` first. %s",
                table, kept.name(), howToSkip(table, kept)));
      }
      return Text.format(
          "the unique index %s is kept instead of the backup's index of that name, on %s",
          name, other.fields());
    }
    return "the unique index " + name + " is not in the backup, but is kept";
  }

  /// Fails if a table that is about to be replaced has gained a unique index since [#select].
  public void requireKept(Table previous, TableBackup target, Catalog catalog) {
    for (SavedIndex index : uniqueIndexes(catalog, previous)) {
      String name = GlobalIndex.tableName(previous.name(), index.name());
      if (!skipped.contains(name) && target.indexes().stream().noneMatch(index::hasDefinitionOf)) {
        throw BackupException.unavailable(
            "the unique index " + name + " was created during the restore", "");
      }
    }
  }

  private Collection<SavedIndex> candidates(String name, TableBackup saved, Catalog catalog) {
    Map<String, SavedIndex> byName = new LinkedHashMap<>();
    saved.indexes().forEach(index -> byName.put(index.name(), index));
    Table previous = replaces ? catalog.table(name) : null;
    if (previous != null) {
      for (SavedIndex current : uniqueIndexes(catalog, previous)) {
        byName.merge(
            current.name(),
            current,
            (old, now) -> old.isEnforced() && old.hasDefinitionOf(now) ? old : now);
      }
    }
    return byName.values();
  }

  /// Returns the unique indexes that a table has in a catalog.
  public static List<SavedIndex> uniqueIndexes(Catalog catalog, Table table) {
    return BackupSnapshotDescriber.indexes(catalog, catalog, table).stream()
        .filter(SavedIndex::isUnique)
        .toList();
  }

  private static void requireSupported(TableSpec table, SavedIndex index, Catalog catalog) {
    String fault =
        catalog.clusterVersion().isAtLeast(ClusterVersion.V0_6)
            ? SynchronousIndex.fault(table)
            : "it requires release 0.6.0 on every node";
    if (index.isSynchronous() && fault != null) {
      throw BackupException.refused(
          Text.format("cannot restore the %s: %s", describe(table.name(), index), fault),
          howToSkip(table.name(), index));
    }
  }

  /// Names a synchronous index in a message.
  static String describe(String table, SavedIndex index) {
    return (index.isUnique() ? "unique index " : "synchronous index ")
        + GlobalIndex.tableName(table, index.name());
  }

  static String howToSkip(String table, SavedIndex index) {
    return "To restore the table without it, add --skip-index "
        + GlobalIndex.tableName(table, index.name())
        + ".";
  }
}
