package dev.gamut.simulation.backup;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.read.Snapshots;
import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Backups;
import dev.gamut.backup.repository.BaseFallback;
import dev.gamut.backup.repository.Lineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.Pieces;
import dev.gamut.backup.restore.RestoreCalls;
import dev.gamut.backup.restore.RestoreRun;
import dev.gamut.backup.restore.RestoredFences;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSwap;
import dev.gamut.wire.RestoreStep;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The steps of `gamut restore` and `gamut restore --undo`. Like them, each invocation starts from
/// the state in the cluster.
final class RestoreCommands {
  private final SimulatedRepository repository;
  private final Selection backup;
  private final Map<String, String> savedNames;
  private final boolean replaces;
  private Runnable repair = () -> {};
  private boolean isPublished;

  /// @param repository a copy that nothing prunes
  /// @param savedNames the names in the backup, by the names of the restored tables
  RestoreCommands(
      SimulatedRepository repository,
      Selection backup,
      Map<String, String> savedNames,
      boolean replaces) {
    this.repository = repository;
    this.backup = backup;
    this.savedNames = savedNames;
    this.replaces = replaces;
  }

  /// Removes a chunk until a restore reports that it cannot do without.
  void loseChunk(RandomSource random) {
    List<Manifest.Piece> chunks =
        List.copyOf(backup.manifest().with(List.copyOf(targets(backup).values())).pieces());
    if (!chunks.isEmpty()) {
      repair = repository.lose(chunks.get(random.below(chunks.size())).file());
    }
  }

  private Map<String, TableBackup> targets(Selection selection) {
    Map<String, TableBackup> targets = new TreeMap<>();
    savedNames.forEach(
        (name, saved) -> targets.put(name, requireNonNull(selection.manifest().table(saved))));
    return targets;
  }

  void restore(SimulatedCommand command, Runnable beforeSwap)
      throws IOException, InterruptedException {
    Backups backups = repository.open(command);
    Selection selected =
        new BackupSelector(backups, backup.id(), BackupSelector.Incomplete.REJECT)
            .forTables(savedNames.values(), Lineage.of(command.catalog()));
    try {
      restoreFrom(selected, command, beforeSwap);
    } catch (BackupException failure) {
      if (failure.file() != null) {
        repair.run();
      }
      restoreFrom(
          new BaseFallback(backups, command::progress).after(failure, selected),
          command,
          beforeSwap);
    }
  }

  private void restoreFrom(Selection selected, SimulatedCommand command, Runnable beforeSwap)
      throws IOException, InterruptedException {
    RestoreCalls calls = new RestoreCalls(command);
    if (isPublished) {
      // The last step may still take effect, after which the command would reject a repeat.
      calls.take(
          new RestoreStep.End(
              TableRestore.unfinished(calls.catalog()).stream().map(Table::id).toList()));
      return;
    }
    Map<String, TableBackup> targets = targets(selected);
    RestoreRun run =
        new RestoreRun(
            calls, new Pieces(repository.open(command).storage()), selected.id(), targets, command);
    Invariant.check(
        RestoredFences.makeComparable(calls, selected, targets.values()),
        "a cluster can restore its own fencing tokens");
    run.prepare();
    run.restoreFences();
    beforeSwap.run();
    Catalog catalog = calls.catalog();
    for (String name : targets.keySet()) {
      Table previous = catalog.table(name);
      if (replaces && previous != null && !run.hasPublished(previous)) {
        run.fence(name, Snapshots.fences(command, name));
      }
    }
    run.publish(replaces);
    isPublished = true;
    run.finish();
  }

  void undo(SimulatedCommand command, long number) throws InterruptedException {
    RestoreCalls calls = new RestoreCalls(command);
    Catalog catalog = calls.catalog();
    List<TableSwap> pending =
        TableSwap.numbered(catalog, number).stream()
            .filter(swap -> !swap.isUndone(catalog))
            .toList();
    for (TableSwap swap : pending) {
      RestoredFences.transfer(calls, swap.name(), requireNonNull(catalog.table(swap.kept())));
    }
    calls.take(new RestoreStep.Undo(number, List.copyOf(savedNames.keySet())));
  }
}
