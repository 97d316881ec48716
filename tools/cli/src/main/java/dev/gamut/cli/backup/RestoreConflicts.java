package dev.gamut.cli.backup;

import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.restore.RestoreRun;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.model.Catalog;
import dev.gamut.model.CopyRules;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.internal.RestoredTableSwap;
import dev.gamut.model.internal.TableState;
import java.util.List;

/// Checks whether a restore of named tables may publish them.
record RestoreConflicts(RestoreRun run, Selection backup, TimeOption at) {
  /// Fails if a name is taken, and its table cannot or must not be replaced.
  void requireAvailable(Catalog catalog, boolean replaces) {
    if (TableRestore.isRestoringCluster(catalog)) {
      throw CommandException.refused(
          "a restore of the whole cluster is unfinished",
          "Run it again to complete it, or remove it: gamut restore abandon");
    }
    for (Table table : run.existingTables(catalog)) {
      if (!replaces) {
        throw CommandException.refused(
            "table " + table.name() + " already exists",
            "Restore under another name with --as, or replace the table with --replace.");
      }
      if (TableState.of(table).isMigrating()) {
        throw CommandException.refused(CopyRules.isBeingCopied(table.name()), "");
      }
    }
  }

  /// Fails if a table would be rolled back to the same point for a second time.
  void requireNoRepeat(Catalog catalog) {
    List<String> replaced = run.existingTables(catalog).stream().map(Table::name).toList();
    for (RestoredTableSwap swap : RestoredTableSwap.all(catalog).toList().reversed()) {
      // The same command with a relative time selects a later point in each run.
      boolean mayRepeat = at.isRelative() && backup.manifest().timeMillis() < swap.millis();
      if (replaced.contains(swap.name()) && (run.repeats(swap) || mayRepeat)) {
        throw CommandException.refused(
            Text.format(
                "table %s was already replaced%s at %s%s",
                swap.name(),
                run.repeats(swap) ? " from " + backup.id() : "",
                at.withAge(swap.millis()),
                swap.isUndone(catalog) ? ", and that was undone" : ""),
            "Another replacement would roll back the writes made since then. To confirm it, add"
                + " --again.");
      }
    }
  }
}
