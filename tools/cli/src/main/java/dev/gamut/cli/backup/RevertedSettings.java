package dev.gamut.cli.backup;

import dev.gamut.backup.read.BackupSnapshotDescriber;
import dev.gamut.backup.repository.Manifest.SavedIndex;
import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/// Describes the options and indexes that a table loses when a restore replaces it.
final class RevertedSettings {
  private RevertedSettings() {}

  /// @param restored the options of the backup, as adapted to this cluster
  static List<String> describe(
      Catalog catalog, Table previous, TableSpec restored, List<SavedIndex> indexes) {
    String name = previous.name();
    List<String> notes = new ArrayList<>();
    String options = differences(restored.named(name), previous.spec());
    if (!options.isEmpty()) {
      notes.add(Text.format("the restore changes options of table %s: %s", name, options));
    }
    for (SavedIndex index : BackupSnapshotDescriber.indexes(catalog, catalog, previous)) {
      // A unique index is missing only if the operator has skipped it.
      if (!index.isUnique() && indexes.stream().noneMatch(index::hasDefinitionOf)) {
        boolean isNameTaken = indexes.stream().anyMatch(each -> each.name().equals(index.name()));
        notes.add(
            Text.format(
                isNameTaken
                    ? "the index %s of table %s is defined differently in the backup: drop it and"
                        + " create it again"
                    : "the index %s of table %s is not in the backup: create it again",
                index.name(),
                name));
      }
    }
    return notes;
  }

  private static String differences(TableSpec restored, TableSpec previous) {
    var options = new TreeMap<>(TableAlteration.between(restored, previous).options());
    // Split points are usually chosen automatically, and can be hundreds of binary keys.
    options.remove("splitAt");
    if (restored.strategy() != previous.strategy()) {
      options.keySet().removeIf(option -> !TableOptions.named(option).only().isEmpty());
    }
    return new TableAlteration(options).differences(restored);
  }
}
