package dev.gamut.cli.backup;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Archive;
import dev.gamut.backup.repository.ArchiveCheck;
import dev.gamut.backup.repository.BackupChangeTracking;
import dev.gamut.backup.repository.BackupChunkReader;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.ParallelStorageRequests;
import dev.gamut.backup.storage.RepositoryKeyRing;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "check",
    description = {
      "Verify that a backup is intact and complete.",
      "",
      "Reads every file of the backup and compares its SHA-256 checksum. With --trial, also"
          + " restores the backup into a temporary cluster on this machine and compares every item."
          + " Without --backup-id, --at or --source, also verifies the files that `gamut restore"
          + " --cluster` would read, the last base backup and its restore points. --source selects"
          + " the latest state of that whole cluster. The location is never modified."
    },
    footer = {
      "",
      "Examples:",
      "  gamut backup check /backups/gamut  # the newest backup",
      "  gamut backup check /backups/gamut --all",
      "  gamut backup check /backups/gamut --trial",
      "  gamut backup check /backups/gamut --trial --at now  # the latest restore point",
      "",
      "Exit codes: 0 intact and complete; 1 a file is damaged or missing; 4 intact, but the backup"
          + " could not read all tables when it was made, or the location cannot be read."
    })
final class BackupCheckCommand extends RepositoryCommand {
  @Option(
      names = "--backup-id",
      paramLabel = "ID",
      description =
          "The backup's ID or a prefix of it, or the ID of a restore point."
              + " Default: the newest backup.")
  private @Nullable String id;

  @Option(names = "--all", description = "Check all backups in the location.")
  private boolean all;

  @Option(names = "--trial", description = "Also restore it, and compare every item.")
  private boolean isTried;

  @Option(
      names = "--trial-dir",
      paramLabel = "DIRECTORY",
      description =
          "Where the trial cluster stores its unencrypted data; implies --trial. Default: the"
              + " system's temporary directory.")
  private @Nullable Path trialDirectory;

  @Mixin private TimeOption at = new TimeOption();
  @Mixin private SourceOption source = new SourceOption();

  /// The fault of each region that has been read; empty for an intact one.
  private final Map<Region, String> checked = new HashMap<>();

  private final Set<Manifest.Chunk> checkedChanges = new HashSet<>();
  private final List<String> faults = new ArrayList<>();
  private final List<String> missing = new ArrayList<>();
  private final Set<String> damaged = new LinkedHashSet<>();
  private long items;
  private int points;
  private long changes;
  private long itemsRead;
  private boolean isArchiveAffected;

  @Override
  ExitCode run(BackupManifestStore backups) throws IOException, InterruptedException {
    Selection point =
        at.isGiven() || source.isGiven() || (id != null && !all && isPoint(backups, id))
            ? point(backups)
            : null;
    List<String> ids = point == null ? ids(backups) : List.of(point.id());
    BackupChunkReader chunks = new BackupChunkReader(backups.storage());
    for (String each : ids) {
      String prefix = all ? each + ": " : "";
      List<String> found = new ArrayList<>();
      try {
        Manifest manifest = point == null ? backups.read(each) : point.manifest();
        changes += manifest.changeCount();
        manifest.missing().forEach(what -> missing.add(prefix + what));
        for (TableBackup table : manifest.tables()) {
          items += check(table, chunks, found);
        }
        if ((isTried || trialDirectory != null) && found.isEmpty()) {
          found.addAll(new TrialRestore(chunks, output, trialDirectory).run(manifest));
        }
      } catch (BackupException failure) {
        found.add(failure.text());
      }
      found.forEach(fault -> faults.add(prefix + fault));
      if (!found.isEmpty()) {
        damaged.add(each);
      }
    }
    if (id == null && point == null) {
      checkRestorable(backups, chunks);
    }
    output.endProgress();
    int keyFiles = RepositoryKeyRing.files(backups.storage()).size();
    if (keyFiles > 1) {
      output.progress(
          Text.format(
              "warning: %s has %d key files, so an earlier key may still open it; complete the"
                  + " `gamut backup key rotate` that was interrupted",
              location, keyFiles));
    }
    return report(ids);
  }

  private static boolean isPoint(BackupManifestStore backups, String id) throws IOException {
    return !backups.ids().contains(id) && BackupSelector.exists(backups, id);
  }

  private Selection point(BackupManifestStore backups) throws IOException {
    if (all) {
      throw CommandException.usage(
          (at.isGiven() ? "--at" : "--source") + " and --all are mutually exclusive",
          "Specify one of them.");
    }
    // As without --source, an incomplete backup is verified and then reported.
    BackupSelector.Incomplete incomplete =
        at.isGiven() || (id != null && isPoint(backups, id))
            ? BackupSelector.Incomplete.REJECT
            : BackupSelector.Incomplete.AS_LAST_RESORT;
    Selection point =
        new BackupSelector(backups, id, at.time(), incomplete)
            .withSource(source.cluster())
            .forCluster();
    point.skipped().forEach(output::progress);
    output.progress("checking " + at.describe(point));
    return point;
  }

  /// Verifies what a restore would read. The newest backup may be of some tables only, or not be
  /// the one on which the restore points build.
  private void checkRestorable(BackupManifestStore backups, BackupChunkReader chunks)
      throws IOException {
    List<Selection> states = all ? List.of() : newestStates(backups);
    Set<String> names = new HashSet<>();
    states.forEach(each -> names.add(each.manifest().lineage().archive()));
    List<Archive> archives = Archive.of(backups, backups.outlines().readable());
    for (Archive archive : archives) {
      if (all || names.contains(archive.name()) || archive.equals(archives.getLast())) {
        checkArchive(archive, chunks);
      }
    }
    for (Selection state : states) {
      if (states.size() == 1 && !(state.skipped().isEmpty() && state.missing().isEmpty())) {
        output.progress("the default state for `gamut restore --cluster` is " + at.describe(state));
        state.skipped().forEach(each -> output.progress("  " + each));
        state.missing().forEach(each -> output.progress("  incomplete: " + each));
      }
      checkAlso(state.id(), state.manifest(), chunks);
    }
    isArchiveAffected = !archives.isEmpty() && !faults.isEmpty();
  }

  private List<Selection> newestStates(BackupManifestStore backups) throws IOException {
    try {
      List<Selection> states =
          new BackupSelector(backups, null, BackupSelector.Incomplete.AS_LAST_RESORT)
              .forEachCluster();
      if (states.size() > 1) {
        output.progress(
            "a restore needs --source, because several clusters use this location; checking "
                + String.join(" and ", states.stream().map(Selection::id).toList()));
      }
      return states;
    } catch (BackupException failure) {
      addUnlessKnown("", failure.text());
      return List.of();
    }
  }

  /// Verifies the newest base backup and its restore points, or with `--all` all usable points.
  private void checkArchive(Archive archive, BackupChunkReader chunks) throws IOException {
    BackupManifestStore.Saved base = archive.bases().getLast();
    if (all) {
      for (BackupManifestStore.Saved older : archive.bases().reversed()) {
        base = archive.has(Archive.follows(older)) ? older : base;
      }
    } else {
      checkAlso(base.id(), archive.backups().read(base.id()), chunks);
    }
    ArchiveCheck.Result result =
        ArchiveCheck.after(archive, base, count -> show(Text.format("%,d restore points", count)));
    points += result.points();
    result.faults().forEach(fault -> addUnlessKnown("", fault));
  }

  private void checkAlso(String backup, Manifest manifest, BackupChunkReader chunks)
      throws IOException {
    List<String> found = new ArrayList<>();
    for (TableBackup table : manifest.tables()) {
      var _ = check(table, chunks, found);
    }
    found.forEach(fault -> addUnlessKnown(backup + ": ", fault));
    if (!found.isEmpty()) {
      damaged.add(backup);
    }
  }

  /// A file that several of the verified backups and restore points need counts once.
  private void addUnlessKnown(String prefix, String fault) {
    if (faults.stream().noneMatch(each -> each.endsWith(fault) || fault.endsWith(each))) {
      faults.add(prefix + fault);
    }
  }

  private void show(String progress) {
    if (Terminal.Stream.ERROR.isTerminal()) {
      output.progressInPlace(progress);
    }
  }

  private List<String> ids(BackupManifestStore backups) throws IOException {
    if (id != null && all) {
      throw CommandException.usage(
          "--backup-id and --all are mutually exclusive", "Specify one of them.");
    }
    List<String> ids = id == null ? backups.ids() : List.of(backups.resolve(id));
    if (ids.isEmpty()) {
      throw BackupStorage.noBackups(location);
    }
    return all ? ids : List.of(ids.getLast());
  }

  /// Returns the number of items in the regions that had not been read before.
  private long check(TableBackup table, BackupChunkReader chunks, List<String> found)
      throws IOException {
    long before = itemsRead;
    for (Region region : table.regions()) {
      String fault = checked.get(region);
      if (fault == null) {
        try {
          itemsRead += chunks.lines(region).size();
          fault = "";
        } catch (BackupException failure) {
          fault = failure.text();
        }
        checked.put(region, fault);
        show(Text.format("%,d items", itemsRead));
      }
      if (!fault.isEmpty()) {
        found.add("table " + table.name() + ": " + fault);
      }
    }
    List<Manifest.Chunk> changes =
        table.tracking().changes().stream()
            .map(BackupChangeTracking.Changes::chunk)
            .filter(checkedChanges::add)
            .toList();
    List<Boolean> areIntact =
        ParallelStorageRequests.map(chunks.storage(), changes, chunks::isIntact);
    for (int i = 0; i < changes.size(); i++) {
      if (!areIntact.get(i)) {
        checkedChanges.remove(changes.get(i));
        found.add(
            "table " + table.name() + ": " + changes.get(i).file() + " is missing or damaged");
      }
    }
    return itemsRead - before;
  }

  private ExitCode report(List<String> ids) {
    faults.forEach(output::progress);
    if (isArchiveAffected) {
      output.progress(
          "New restore points may need these files. If the cluster is running, repeat its `gamut"
              + " backup schedule set` command with --wait: that takes a new base backup.");
    }
    missing.forEach(each -> output.progress("missing: " + each));
    String restored = isTried ? ", and were restored" : "";
    String saved =
        Text.format("%,d items", items)
            + (changes == 0 ? "" : Text.format(" and %,d later changes", changes));
    String verdict =
        !faults.isEmpty()
            ? Text.count(faults.size(), "fault")
            : missing.isEmpty()
                ? Text.format("all %s are intact%s", saved, restored)
                : Text.format("not complete; the %,d saved items are intact%s", items, restored);
    output.say(
        (all ? Text.count(ids.size(), "backup") : ids.getFirst())
            + ": "
            + verdict
            + (points > 0 && faults.isEmpty()
                ? Text.format("; %,d restore points are intact", points)
                : ""),
        JsonFields.of(
            "backups",
            ids,
            "items",
            items,
            "changes",
            changes,
            "restorePoints",
            points,
            "faults",
            faults,
            "damaged",
            List.copyOf(damaged),
            "missing",
            missing));
    return !faults.isEmpty()
        ? ExitCode.REFUSED
        : missing.isEmpty() ? ExitCode.DONE : ExitCode.UNAVAILABLE;
  }
}
