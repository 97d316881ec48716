package dev.gamut.cli.backup;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.BackupSelector.Incomplete;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.BaseBackupFallback;
import dev.gamut.backup.repository.ChunkCache;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.restore.ClusterRestore;
import dev.gamut.backup.restore.NamedRestore;
import dev.gamut.backup.restore.RestoreCalls;
import dev.gamut.backup.restore.RestoreRun;
import dev.gamut.backup.restore.RestoredFences;
import dev.gamut.backup.restore.RestoredIndexes;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.NodeReleases;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.model.Catalog;
import dev.gamut.model.Refusal;
import dev.gamut.model.Table;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `gamut restore`.
@Command(
    name = "restore",
    customSynopsis = {
      "gamut restore [OPTIONS] LOCATION [TABLE...]",
      "       gamut restore list [OPTIONS]",
      "       gamut restore undo [OPTIONS] TABLE...",
      "       gamut restore abandon [OPTIONS] [TABLE...]"
    },
    description = {
      "Restore tables, or a whole cluster, from a backup or to a point in time.",
      "",
      "The tables stay hidden until all of them are loaded, and then appear together. If a restore"
          + " is interrupted, run the same command again: it continues where it stopped. Expired"
          + " items are not restored, and restored items are not change events.",
      "",
      "list: list the restores that are running or were interrupted.",
      "",
      "undo: undo the last --replace of a table, atomically for all tables of that restore. Keeps"
          + " each restored table as NAME-before-undo. Safe to repeat.",
      "",
      "abandon: remove the unfinished restores of the specified tables, or of all tables."
    },
    footer = {
      "",
      "Examples:",
      "  gamut restore /backups/gamut stock --as stock-yesterday",
      "  gamut restore /backups/gamut orders payments --replace --backup-id 2026-12-22",
      "  gamut restore s3://bucket/gamut orders payments --replace --at '2026-12-26 14:02'",
      "  gamut restore /backups/gamut orders --replace --at '10 minutes ago' --dry-run",
      "  gamut restore undo orders",
      "  gamut restore /backups/gamut --cluster",
      "  gamut restore list",
      "  gamut restore abandon orders",
      "",
      "Exit codes: 0 restored completely; 1 the table exists, the replacement is a repeat or"
          + " cannot be undone, the items violate a unique index, or there is no suitable"
          + " backup; 3 the outcome is unknown: run it"
          + " again; 4 the restore is unfinished, the backup or a count is incomplete, or a"
          + " newer backup or restore point was skipped because it is incomplete."
    })
public final class RestoreCommand extends DataCommand {

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "LOCATION",
      description = "A directory, or s3://BUCKET/PREFIX.")
  private @Nullable String location;

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "TABLE",
      description = "The tables to restore.")
  private List<String> names = new ArrayList<>();

  @Option(names = "--as", paramLabel = "NAME", description = "Restore one table under this name.")
  private @Nullable String newName;

  @Option(
      names = "--backup-id",
      paramLabel = "ID",
      description =
          "The backup's ID or a prefix of it, or the ID of a restore point."
              + " Default: the backup of an"
              + " interrupted restore of these tables, otherwise the newest complete one."
              + " With continuous archiving, --replace has none.")
  private @Nullable String id;

  @Mixin private TimeOption at = new TimeOption();
  @Mixin private SourceOption source = new SourceOption();
  @Mixin private KeyOptions key = new KeyOptions();

  @Option(
      names = "--cluster",
      description =
          "Restore all tables, flags and users, including token hashes, into a cluster that"
              + " has no tables.")
  private boolean isOfCluster;

  @Option(
      names = "--replace",
      description = "Replace existing tables, and keep each of them as NAME-before-restore.")
  private boolean replaces;

  @Option(
      names = "--dry-run",
      description =
          "Show the backup or restore point, its age, and the item counts then and now. Reads the"
              + " tables in full, and changes nothing.")
  private boolean isDryRun;

  @Option(names = "--undo", arity = "0..*", paramLabel = "TABLE", hidden = true)
  private @Nullable List<String> undone;

  @Option(
      names = "--again",
      description =
          "Confirm a repeated --replace from the same point. With undo, revert the replacement"
              + " before the one that is already undone.")
  private boolean again;

  @Option(
      names = "--allow-incomplete",
      description = "Restore a backup even if some requested data is missing; exits with 4.")
  private boolean allowsIncomplete;

  @Option(
      names = "--skip-fences",
      description =
          "Restore named tables even if fencing tokens cannot be carried over, so that the tables"
              + " may accept writes of earlier lock holders. Also omits tokens that no cluster has"
              + " issued.")
  private boolean skipsFences;

  @Option(
      names = "--skip-index",
      paramLabel = "TABLE.INDEX",
      description =
          "Restore the table without this unique or synchronous index, for example because its"
              + " items have duplicate values. Can be repeated.")
  private List<String> skippedIndexes = new ArrayList<>();

  @Option(names = "--list", hidden = true)
  private boolean lists;

  @Option(names = "--abandon", arity = "0..*", paramLabel = "TABLE", hidden = true)
  private @Nullable List<String> abandoned;

  @Option(
      names = "--force",
      description =
          "Replace or undo even if unreachable nodes could continue to serve the previous tables.")
  private boolean force;

  @Override
  public ExitCode run(TcpClient client) throws IOException, InterruptedException {
    client.forceNameChanges(force);

    checkUsage();
    RestoreCalls calls = new RestoreCalls(connection.calls(client));
    if (undone != null) {
      return new RestoreUndo(calls, undone, again, output).run(isDryRun, skipsFences);
    }
    if (abandoned != null) {
      UnfinishedRestores.abandon(calls, abandoned, output);
      return ExitCode.DONE;
    }
    if (location == null) {
      UnfinishedRestores.list(calls.catalog(), output);
      return ExitCode.DONE;
    }
    try (BackupManifestStore backups =
            key.open(location, BackupStorage.Access.READ, output::progress);
        ChunkCache cache = new ChunkCache()) {
      BackupChunkReader chunks =
          new BackupChunkReader(backups.storage(), names.size() == 1 ? null : cache);
      Catalog catalog = calls.catalog();
      Selection backup = select(backups, catalog);
      backup.skipped().forEach(output::progress);
      if (backup.isPoint()) {
        output.progress("using " + at.describe(backup));
      }
      BaseBackupFallback bases = new BaseBackupFallback(backups, output::progress);
      Selection resumed = RestoreRun.resumed(backup, bases, catalog);
      ExitCode exit = bases.run(resumed, selected -> restore(calls, selected, chunks));
      if (!isDryRun) {
        ScheduleCommand.warnOfGap(client, output, "a restored table");
      }
      return exit;
    } finally {
      output.endProgress();
    }
  }

  /// A relative time would select another restore point in the next run.
  private String resume(Selection backup) {
    return (at.isGiven()
            ? "To continue, run the command again with --backup-id "
                + backup.id()
                + " instead of --at."
            : "Run the same command again to continue.")
        + " `gamut restore list` shows the progress, and `gamut restore abandon`"
        + " removes what was loaded.";
  }

  private void checkUsage() {
    var _ = at.time();
    boolean hasSource = location != null || id != null || at.isGiven() || source.isGiven();
    boolean hasOptions =
        hasSource
            || allowsIncomplete
            || isOfCluster
            || newName != null
            || replaces
            || !skippedIndexes.isEmpty();
    if (undone != null) {
      if (undone.isEmpty()) {
        throw CommandException.usage(
            "`gamut restore undo` requires a table name", "For example: gamut restore undo orders");
      }
      if (hasOptions || lists || abandoned != null) {
        throw CommandException.usage(
            "`gamut restore undo` takes only table names, --dry-run, --again, --force and"
                + " --skip-fences",
            "For example: gamut restore undo orders");
      }
    } else if ((again || force) && !replaces) {
      throw CommandException.usage(
          (again ? "--again" : "--force") + " applies to --replace and `gamut restore undo`",
          "Omit it.");
    } else if (lists || abandoned != null) {
      if (hasOptions || skipsFences || isDryRun || (lists && abandoned != null)) {
        throw CommandException.usage(
            (lists ? "`gamut restore list`" : "`gamut restore abandon`")
                + " takes no backup location or other restore option",
            "See `gamut restore --help`.");
      }
    } else if (location == null) {
      throw CommandException.usage("the backup location is missing", "See `gamut restore --help`.");
    } else if (isOfCluster != names.isEmpty()) {
      throw CommandException.usage(
          isOfCluster ? "--cluster restores all tables" : "nothing to restore was specified",
          "Specify either tables or --cluster.");
    } else if (isOfCluster && replaces) {
      throw CommandException.usage(
          "--cluster needs a cluster without tables", "To replace tables, list them by name.");
    } else if (newName != null) {
      checkNewName(newName);
    }
  }

  private void checkNewName(String name) {
    if (names.size() != 1) {
      throw CommandException.usage("--as applies to one table", "Restore one table at a time.");
    }
    try {
      var _ = TableSpec.local(name);
    } catch (IllegalArgumentException e) {
      throw CommandException.usage(String.valueOf(e.getMessage()), "Choose another name for --as.");
    }
  }

  private ExitCode restore(RestoreCalls calls, Selection backup, BackupChunkReader chunks)
      throws IOException, InterruptedException {
    Catalog catalog = calls.catalog();
    List<String> notes = new ArrayList<>();
    Map<String, TableBackup> targets =
        indexes().select(targets(backup.manifest()), catalog, notes::add);
    RestoreRun run = new RestoreRun(calls, chunks, backup.id(), targets, output);
    ClusterRestore cluster = new ClusterRestore(calls, run, backup.id(), backup.manifest());
    RestoreConflicts conflicts = new RestoreConflicts(run, backup, at);
    if (isOfCluster) {
      cluster.requireEmpty(catalog);
    } else {
      conflicts.requireAvailable(catalog, replaces);
      if (!again) {
        conflicts.requireNoRepeat(catalog);
      }
    }
    NodeReleases.requireSupported(calls.client().members());
    notes.forEach(run::note);
    RestoreReport report = new RestoreReport(backup, targets, at, output);
    return isDryRun
        ? report.preview(calls.client(), chunks, run)
        : report.restored(run, load(calls, backup, run, cluster));
  }

  /// Returns the new names of the replaced tables, by their previous names.
  private Map<String, String> load(
      RestoreCalls calls, Selection backup, RestoreRun run, ClusterRestore cluster)
      throws IOException, InterruptedException {
    // Before anything is staged: building a global index creates the lock table.
    Map<String, TableBackup> fenced = withRestorableFences(calls, run, backup, run.targets());
    backup.manifest().tables().stream()
        .filter(table -> isOfCluster || names.contains(table.name()))
        .filter(table -> fenced.containsKey(nameFor(table.name())))
        .map(table -> RestoredFences.noteOnForeign(table, skipsFences))
        .filter(Objects::nonNull)
        .forEach(run::note);
    Map<String, String> kept = Map.of();
    try {
      if (isOfCluster) {
        cluster.restore();
        if (backup.isPoint() || backup.manifest().link() != null) {
          run.note(
              "a restore does not include the backup schedule: check `gamut backup schedule show`");
        }
      } else {
        kept =
            new NamedRestore(calls, run, replaces, skipsFences)
                .publish(backup, fenced, catalog -> reviewReplacement(run, backup, catalog));
        run.finish();
      }
    } catch (BackupException failure) {
      if (failure.file() != null) {
        throw failure.adding(
            "The restore is unfinished, and continues only if the file is repaired. `gamut restore"
                + " abandon` removes what was loaded.");
      }
      if (failure.isPermanent()) {
        throw failure.adding("Otherwise, `gamut restore abandon` removes what was loaded.");
      }
      throw failure.refusal() == Refusal.FORBIDDEN ? failure : failure.adding(resume(backup));
    } catch (IOException failure) {
      output.progress("The restore is unfinished. " + resume(backup));
      throw failure;
    }
    return kept;
  }

  private Selection select(BackupManifestStore backups, Catalog catalog) throws IOException {
    String chosen = id == null && !at.isGiven() ? unfinishedBackup(backups, catalog) : id;
    BackupSelector selector =
        new BackupSelector(
                backups, chosen, at.time(), allowsIncomplete ? Incomplete.ALLOW : Incomplete.REJECT)
            .withSource(source.cluster());
    Selection selected =
        isOfCluster ? selector.forCluster() : selector.forTables(names, ClusterLineage.of(catalog));
    if (replaces && chosen == null && !at.isGiven() && selector.isArchived(selected)) {
      throw CommandException.usage(
          "--replace needs a time, because the newest backup or restore point has the current data",
          "Add --at TIME with a time before the mistake, or --backup-id ID. The newest is "
              + selected.id());
    }
    ClusterLineage writer = selected.manifest().lineage();
    if (!writer.ancestors().isEmpty() && !ClusterLineage.of(catalog).continues(writer)) {
      output.progress("the data is that of cluster " + writer.describe());
    }
    return selected;
  }

  /// Returns the backup that an interrupted run of this restore was reading, or null. A rerun must
  /// not switch to a newer backup, which may contain the damage that the restore is to undo.
  private @Nullable String unfinishedBackup(BackupManifestStore backups, Catalog catalog)
      throws IOException {
    List<String> ids = backups.ids();
    for (Table table : TableRestore.unfinished(catalog)) {
      String backup = RestoreRun.backupOf(table);
      if (isOurs(table, catalog) && BackupSelector.exists(backups, backup)) {
        if (!backup.equals(ids.getLast())) {
          output.progress(
              Text.format(
                  "resuming the unfinished restore from %s; to restore a newer backup instead,"
                      + " specify it with --backup-id",
                  backup));
        }
        return backup;
      }
    }
    return null;
  }

  private boolean isOurs(Table unfinished, Catalog catalog) {
    if (isOfCluster) {
      return TableRestore.isRestoringCluster(catalog) || !TableRestore.isStaged(unfinished.spec());
    }
    String saved = RestoreRun.savedNameOf(unfinished);
    return names.contains(saved) && nameFor(saved).equals(TableRestore.target(unfinished.spec()));
  }

  private RestoredIndexes indexes() {
    return new RestoredIndexes(replaces, Set.copyOf(skippedIndexes));
  }

  private String nameFor(String saved) {
    return newName == null ? saved : newName;
  }

  private Map<String, TableBackup> targets(Manifest manifest) {
    Map<String, TableBackup> targets = new LinkedHashMap<>();
    Manifest restorable = manifest.with(manifest.restorableTables());
    for (String name : isOfCluster ? restorable.tableNames() : names) {
      TableBackup table = restorable.table(name);
      if (table == null) {
        throw CommandException.refused(name + " is an index", "Restore its table instead.");
      }
      // A table of which nothing was read is not an empty table.
      if (table.status() != Manifest.Status.MISSING) {
        targets.put(nameFor(name), skipsFences ? RestoredFences.withoutForeign(table) : table);
      }
    }
    return targets;
  }

  /// Returns the targets whose fencing tokens can be restored into this cluster. A convergent table
  /// does not enforce its tokens, so they never prevent a restore.
  private Map<String, TableBackup> withRestorableFences(
      RestoreCalls calls, RestoreRun run, Selection backup, Map<String, TableBackup> targets)
      throws InterruptedException {
    if (isOfCluster || RestoredFences.makeComparable(calls, backup, targets.values())) {
      return targets;
    }
    Map<String, TableBackup> restorable = new LinkedHashMap<>(targets);
    restorable.values().removeIf(table -> !table.spec().strategy().ordersWrites());
    if (!RestoredFences.makeComparable(calls, backup, restorable.values())) {
      String omitted = RestoredFences.noteOnOmitted(restorable.values());
      if (omitted != null && !skipsFences) {
        throw CommandException.refused(
            omitted, "If no lock holder of that cluster can reach this one, add --skip-fences.");
      }
      restorable.clear();
    }
    Map<String, TableBackup> others = new LinkedHashMap<>(targets);
    others.keySet().removeAll(restorable.keySet());
    String note = RestoredFences.noteOnOmitted(others.values());
    if (note != null) {
      run.note(note);
    }
    return restorable;
  }

  /// Rejects a repeated replacement, and reports the settings that the replacement reverts.
  private void reviewReplacement(RestoreRun run, Selection backup, Catalog catalog) {
    if (!replaces) {
      return;
    }
    if (!again) {
      // A concurrent run may have finished between the first check and the staging.
      new RestoreConflicts(run, backup, at).requireNoRepeat(catalog);
    }
    for (Table table : run.existingTables(catalog)) {
      // Without a staged table, the publication fails.
      Table staged = TableRestore.stagedFor(catalog, table.name());
      if (staged != null) {
        TableBackup saved = Objects.requireNonNull(run.targets().get(table.name()));
        indexes().requireKept(table, saved, catalog);
        RevertedSettings.describe(catalog, table, staged.spec(), saved.indexes())
            .forEach(run::note);
      }
    }
  }
}
