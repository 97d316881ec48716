package dev.gamut.cli.backup;

import dev.gamut.backup.restore.RestoreCalls;
import dev.gamut.backup.restore.RestoreRun;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.OutputOptions;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RestoreStep;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `gamut restore --list` and `abandon`: restores that are running or were interrupted.
final class UnfinishedRestores {
  private UnfinishedRestores() {}

  static void list(Catalog catalog, OutputOptions output) {
    List<String> lines = new ArrayList<>();
    List<Map<String, Object>> tables = new ArrayList<>();
    boolean isOfCluster = TableRestore.isRestoringCluster(catalog);
    if (isOfCluster) {
      lines.add("a restore of the whole cluster is unfinished");
    }
    for (Table table : TableRestore.unfinished(catalog)) {
      String state = TableRestore.isStaged(table.spec()) ? "hidden" : "published";
      String started = Instant.ofEpochMilli(TableRestore.restoredMillis(table.spec())).toString();
      String backup = RestoreRun.backupOf(table);
      lines.add(Text.format("%s  %s, from %s, started %s", name(table), state, backup, started));
      tables.add(
          JsonFields.of(
              "table", name(table), "state", state, "backup", backup, "started", started));
    }
    output.say(
        lines.isEmpty() ? "no unfinished restores" : String.join("\n", lines),
        JsonFields.of("cluster", isOfCluster, "tables", tables));
  }

  /// Drops hidden tables. Published tables are kept.
  ///
  /// @param names empty for all
  static void abandon(RestoreCalls calls, List<String> names, OutputOptions output)
      throws InterruptedException {
    Catalog catalog = calls.catalog();
    List<Table> tables =
        TableRestore.unfinished(catalog).stream()
            .filter(table -> names.isEmpty() || names.contains(name(table)))
            .toList();
    List<String> found = tables.stream().map(UnfinishedRestores::name).distinct().toList();
    for (String name : names) {
      if (!found.contains(name)) {
        throw CommandException.refused(
            "there is no unfinished restore of table " + name,
            "`gamut restore list` shows the unfinished restores.");
      }
    }
    if (!tables.isEmpty()) {
      calls.take(new RestoreStep.End(tables.stream().map(Table::id).toList()));
    }
    boolean isOfCluster = names.isEmpty() && TableRestore.isRestoringCluster(catalog);
    if (isOfCluster) {
      calls.change(new CatalogChange.RemoveFlag(TableRestore.CLUSTER_FLAG));
    }
    String what = isOfCluster ? "the cluster" : String.join(", ", found);
    output.sayDone(
        what.isEmpty() ? "no unfinished restores" : "abandoned the restore of " + what,
        JsonFields.of("cluster", isOfCluster, "tables", found));
    tables.stream()
        .filter(table -> !TableRestore.isStaged(table.spec()))
        .forEach(table -> output.progress(table.name() + " was already published, and is kept"));
  }

  private static String name(Table table) {
    return TableRestore.target(table.spec());
  }
}
