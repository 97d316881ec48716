package dev.gamut.cli.backup;

import dev.gamut.base.Text;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import java.util.ArrayList;
import java.util.List;

/// Describes the options and indexes that a table lost when a restore replaced it.
final class RevertedSettings {
  private RevertedSettings() {}

  /// @param catalog after the replacement
  /// @param name of the restored table
  static List<String> describe(Catalog catalog, String name, Table previous) {
    Table restored = catalog.table(name);
    if (restored == null) {
      return List.of();
    }
    List<String> notes = new ArrayList<>();
    String options =
        TableAlteration.between(restored.spec(), previous.spec().named(name))
            .differences(restored.spec());
    if (!options.isEmpty()) {
      notes.add(Text.format("table %s now has the options of the backup: %s", name, options));
    }
    List<IndexSpec> indexes = catalog.withGlobalIndexes(restored).indexes();
    for (IndexSpec index : catalog.withGlobalIndexes(previous).indexes()) {
      if (indexes.stream().noneMatch(index::isSameAs)) {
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
}
