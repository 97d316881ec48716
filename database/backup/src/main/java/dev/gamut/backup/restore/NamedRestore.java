package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.read.BackupSnapshotDescriber;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Table;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Restores tables by name into a cluster that is in use.
///
/// @param replaces whether existing tables are renamed; otherwise they are an error
/// @param skipsFences whether to replace a table even if its fencing tokens cannot be read
public record NamedRestore(
    RestoreCalls calls, RestoreRun run, boolean replaces, boolean skipsFences) {
  /// Loads and publishes the tables. A rerun recognizes them until [RestoreRun#finish].
  ///
  /// @param fenced the targets whose saved fencing tokens are restored
  /// @param loaded receives the catalog before the publication, and can throw to prevent it
  /// @return the new names of the tables that this run has replaced, by their previous names
  public Map<String, String> publish(
      Selection backup, Map<String, TableBackup> fenced, Consumer<Catalog> loaded)
      throws IOException, InterruptedException {
    new ClusterRestore(calls, run, backup.id(), backup.manifest()).avoidTableIds(calls.catalog());
    run.prepare();
    for (Map.Entry<String, TableBackup> target : fenced.entrySet()) {
      run.fence(target.getKey(), RestoredFences.of(target.getValue()));
    }
    Catalog before = calls.catalog();
    loaded.accept(before);
    List<Table> replaced = replaces ? run.existingTables(before) : List.of();
    for (Table table : replaced) {
      run.fence(table.name(), currentFences(table.name()));
    }
    run.publish(replaces);
    Catalog after = calls.catalog();
    Map<String, String> kept = new LinkedHashMap<>();
    for (Table previous : replaced) {
      Table table = after.table(previous.id());
      if (table != null && !table.name().equals(previous.name())) {
        kept.put(previous.name(), table.name());
      }
    }
    return kept;
  }

  private FencingTokens currentFences(String name) throws InterruptedException {
    try {
      FencingTokens current = BackupSnapshotDescriber.fences(calls.client(), name);
      return skipsFences ? RestoredFences.withoutForeign(current) : current;
    } catch (BackupException failure) {
      if (!skipsFences) {
        throw BackupException.unavailable(
            failure.text(),
            "Start the nodes that are down. If a partition is lost, add --skip-fences.");
      }
      run.note("table " + name + " keeps only the fencing tokens of the backup: " + failure.text());
      return FencingTokens.NONE;
    }
  }
}
