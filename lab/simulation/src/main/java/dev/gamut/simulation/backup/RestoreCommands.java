package dev.gamut.simulation.backup;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.BaseBackupFallback;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.restore.ClusterRestore;
import dev.gamut.backup.restore.NamedRestore;
import dev.gamut.backup.restore.RestoreCalls;
import dev.gamut.backup.restore.RestoreRun;
import dev.gamut.backup.restore.RestoredFences;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Catalog;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.internal.RestoredTableSwap;
import dev.gamut.wire.RestoreStep;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Runs a restore, and checks what it reports. As with `gamut restore`, each invocation starts from
/// the state in the cluster.
final class RestoreCommands {
  private final SimulatedRepository repository;
  private final Selection backup;
  private final Map<String, String> savedNames;
  private final boolean replaces;
  private Runnable repair = () -> {};
  private boolean isFinishing;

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
    List<Manifest.Chunk> chunks =
        List.copyOf(backup.manifest().with(List.copyOf(targets(backup).values())).chunks());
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
    BackupManifestStore backups = repository.open(command);
    BackupSelector selector =
        new BackupSelector(backups, backup.id(), BackupSelector.Incomplete.REJECT);
    Catalog catalog = command.catalog();
    Selection selected = selector.forTables(savedNames.values(), ClusterLineage.of(catalog));
    RestoreCalls calls = command.restoreCalls();
    if (isFinishing) {
      // The last step may still take effect, after which the command would reject a repeat.
      calls.take(
          new RestoreStep.End(
              TableRestore.unfinished(calls.catalog()).stream().map(Table::id).toList()));
      return;
    }
    RestoreRun run;
    try {
      BaseBackupFallback bases = new BaseBackupFallback(backups, command::progress);
      Selection resumed = RestoreRun.resumed(selected, bases, catalog);
      run = bases.run(resumed, each -> publish(each, command, beforeSwap));
    } catch (BackupException failure) {
      if (failure.file() != null) {
        repair.run();
      }
      throw failure;
    }
    if (command.random().chance(0.2)) {
      throw new IOException("the command is interrupted after the publication");
    }
    isFinishing = true;
    run.finish();
    Invariant.check(
        TableRestore.unfinished(calls.catalog()).stream().noneMatch(run::hasPublished),
        "a restore finishes its tables");
  }

  void restoreCluster(SimulatedCommand command) throws IOException, InterruptedException {
    RestoreCalls calls = command.restoreCalls();
    RestoreRun run = newRun(backup, command);
    ClusterRestore cluster = new ClusterRestore(calls, run, backup.id(), backup.manifest());
    cluster.requireEmpty(calls.catalog());
    cluster.restore();
    Catalog catalog = calls.catalog();
    Invariant.check(
        catalog.flags().containsKey(BackupTableOperator.FLAG.name())
            && !TableRestore.isRestoringCluster(catalog)
            && TableRestore.unfinished(catalog).isEmpty()
            && catalog.counters().table() > backup.manifest().numbers().table() + 1_000,
        "a restored cluster has its flags, unused table IDs and no markers: %s",
        catalog.flags());
  }

  private RestoreRun newRun(Selection selected, SimulatedCommand command) {
    return new RestoreRun(
        command.restoreCalls(),
        new BackupChunkReader(repository.open(command).storage()),
        selected.id(),
        targets(selected),
        command);
  }

  private RestoreRun publish(Selection selected, SimulatedCommand command, Runnable beforeSwap)
      throws IOException, InterruptedException {
    RestoreCalls calls = command.restoreCalls();
    Map<String, TableBackup> targets = targets(selected);
    RestoreRun run = newRun(selected, command);
    Invariant.check(
        RestoredFences.makeComparable(calls, selected, targets.values()),
        "a cluster can restore its own fencing tokens");
    Map<String, String> expected = new TreeMap<>();
    Map<String, String> kept =
        new NamedRestore(calls, run, replaces, false)
            .publish(
                selected,
                targets,
                catalog -> {
                  beforeSwap.run();
                  targets.keySet().stream()
                      .filter(name -> replaces && TableRestore.stagedFor(catalog, name) != null)
                      .forEach(name -> expected.put(name, name + BackupTableOperator.KEPT));
                });
    Invariant.check(kept.equals(expected), "a restore reports the replaced tables: %s", kept);
    Invariant.check(
        run.notes().stream().noneMatch(note -> note.contains("0.5.0")),
        "an upgraded cluster can undo a replacement");
    checkRepeats(run, calls.catalog());
    return run;
  }

  private void checkRepeats(RestoreRun run, Catalog catalog) {
    List<RestoredTableSwap> swaps = RestoredTableSwap.all(catalog).toList();
    for (RestoredTableSwap swap : swaps) {
      boolean isOwn = replaces && swap.number() == swaps.getLast().number();
      boolean mayRepeat =
          savedNames.containsKey(swap.name()) && swap.source().startsWith(backup.id());
      Invariant.check(
          run.repeats(swap) ? mayRepeat : !isOwn, "a repeated replacement is recognized: %s", swap);
    }
  }
}
