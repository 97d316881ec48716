package dev.gamut.cli.backup;

import dev.gamut.backup.repository.Manifest.SavedIndex;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.Text;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// Describes the options and indexes that a table loses when a restore replaces it.
final class RevertedSettings {
  private static final Set<String> COMMON_OPTIONS =
      Set.of(
          "strategy",
          "replicas",
          "partitionBy",
          "partitions",
          "ttl",
          "changes",
          "maxValueSize",
          "defaultLevel",
          "whenOverloaded");

  /// Comparable only between tables with the same strategy.
  private static final Set<String> STRATEGY_OPTIONS =
      Set.of("acknowledge", "conflict", "readQuorum", "writeQuorum");

  private RevertedSettings() {}

  /// @param previous with its global indexes
  static List<String> describe(Table previous, TableBackup saved) {
    String name = previous.name();
    List<String> notes = new ArrayList<>();
    String options = differences(saved.spec().named(name), previous.spec());
    if (!options.isEmpty()) {
      notes.add(Text.format("table %s gets the options of the backup: %s", name, options));
    }
    List<SavedIndex> indexes = saved.indexes();
    for (IndexSpec index : previous.indexes()) {
      boolean isGlobal = index.scope() == IndexSpec.Scope.GLOBAL;
      if (!indexes.contains(new SavedIndex(index.name(), index.fields(), isGlobal))) {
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

  private static String differences(TableSpec saved, TableSpec previous) {
    boolean isSameStrategy = saved.strategy() == previous.strategy();
    var options = new TreeMap<>(TableAlteration.between(saved, previous).options());
    options
        .keySet()
        .removeIf(
            option ->
                !COMMON_OPTIONS.contains(option)
                    && !(isSameStrategy && STRATEGY_OPTIONS.contains(option)));
    return new TableAlteration(options).differences(saved);
  }
}
