package dev.gamut.cli.backup;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Archive;
import dev.gamut.backup.repository.ArchiveCheck;
import dev.gamut.backup.repository.BackupSelector;
import dev.gamut.backup.repository.BackupSelector.Selection;
import dev.gamut.backup.repository.Backups;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.Pieces;
import dev.gamut.backup.repository.Tracking;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.Concurrently;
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
          + " The restore points after the backup are verified too. The location is never modified."
    },
    footer = {
      "",
      "Examples:",
      "  gamut backup check /backups/gamut            the newest backup",
      "  gamut backup check /backups/gamut --all",
      "  gamut backup check /backups/gamut --trial",
      "  gamut backup check /backups/gamut --trial --at now     the latest restore point",
      "",
      "Exit codes: 0 intact and complete; 1 a file is damaged or missing; 4 intact, but the backup"
          + " could not read all tables when it was made, or the location cannot be read."
    })
final class BackupCheckCommand extends RepositoryCommand {
  @Option(
      names = "--backup",
      paramLabel = "ID",
      description = "The backup to check: its ID, or a prefix of it. Default: the newest.")
  private @Nullable String id;

  @Option(names = "--all", description = "Check all backups in the location.")
  private boolean all;

  @Option(names = "--trial", description = "Also restore it, and compare every item.")
  private boolean isTried;

  @Option(
      names = "--trial-dir",
      paramLabel = "DIRECTORY",
      description =
          "Where the trial cluster stores its data; implies --trial. Default: the system's"
              + " temporary directory.")
  private @Nullable Path trialDirectory;

  @Mixin private TimeOption at = new TimeOption();

  /// The fault of each region that has been read; empty for an intact one.
  private final Map<Region, String> checked = new HashMap<>();

  private final Set<Manifest.Piece> checkedChanges = new HashSet<>();
  private final List<String> faults = new ArrayList<>();
  private final List<String> missing = new ArrayList<>();
  private final List<String> damaged = new ArrayList<>();
  private long items;
  private int points;
  private long changes;

  @Override
  ExitCode run(Backups backups) throws IOException, InterruptedException {
    Selection point = at.isGiven() ? point(backups) : null;
    List<String> ids = point == null ? ids(backups) : List.of(point.id());
    Pieces pieces = new Pieces(backups.storage());
    for (String each : ids) {
      String prefix = all ? each + ": " : "";
      List<String> found = new ArrayList<>();
      try {
        Manifest manifest = point == null ? backups.read(each) : point.manifest();
        changes += manifest.changeCount();
        manifest.missing().forEach(what -> missing.add(prefix + what));
        for (TableBackup table : manifest.tables()) {
          check(table, pieces, found);
        }
        if ((isTried || trialDirectory != null) && found.isEmpty()) {
          found.addAll(new TrialRestore(pieces, output, trialDirectory).run(manifest));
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
      checkArchives(backups);
    }
    output.endProgress();
    return report(ids);
  }

  private Selection point(Backups backups) throws IOException {
    if (all) {
      throw CommandException.usage("--at and --all are mutually exclusive", "Specify one of them.");
    }
    Selection point =
        new BackupSelector(backups, id, at.time(), BackupSelector.Incomplete.REJECT).forCluster();
    point.skipped().forEach(output::progress);
    output.progress("checking " + at.describe(point));
    return point;
  }

  /// Verifies the restore points after the newest base backup, or with `--all` all that are usable.
  private void checkArchives(Backups backups) throws IOException {
    List<Archive> archives = Archive.of(backups, backups.outlines().readable());
    for (Archive archive : all || archives.isEmpty() ? archives : List.of(archives.getLast())) {
      Backups.Saved base = archive.bases().getLast();
      for (Backups.Saved older : all ? archive.bases().reversed() : List.<Backups.Saved>of()) {
        base = archive.has(Archive.follows(older)) ? older : base;
      }
      ArchiveCheck.Result result =
          ArchiveCheck.after(
              archive, base, count -> show(Text.format("%,d restore points", count)));
      points += result.points();
      faults.addAll(result.faults());
    }
  }

  private void show(String progress) {
    if (Terminal.Stream.ERROR.isTerminal()) {
      output.progressInPlace(progress);
    }
  }

  private List<String> ids(Backups backups) throws IOException {
    if (id != null && all) {
      throw CommandException.usage(
          "--backup and --all are mutually exclusive", "Specify one of them.");
    }
    List<String> ids = id == null ? backups.ids() : List.of(backups.resolve(id));
    if (ids.isEmpty()) {
      throw BackupStorage.noBackups(location);
    }
    return all ? ids : List.of(ids.getLast());
  }

  private void check(TableBackup table, Pieces pieces, List<String> found) throws IOException {
    for (Region region : table.regions()) {
      String fault = checked.get(region);
      if (fault == null) {
        try {
          items += pieces.lines(region).size();
          fault = "";
        } catch (BackupException failure) {
          fault = failure.text();
        }
        checked.put(region, fault);
        show(Text.format("%,d items", items));
      }
      if (!fault.isEmpty()) {
        found.add("table " + table.name() + ": " + fault);
      }
    }
    List<Manifest.Piece> chunks =
        table.tracking().changes().stream()
            .map(Tracking.Changes::piece)
            .filter(checkedChanges::add)
            .toList();
    List<Boolean> areIntact = Concurrently.map(chunks, pieces::isIntact);
    for (int i = 0; i < chunks.size(); i++) {
      if (!areIntact.get(i)) {
        checkedChanges.remove(chunks.get(i));
        found.add("table " + table.name() + ": " + chunks.get(i).file() + " is missing or damaged");
      }
    }
  }

  private ExitCode report(List<String> ids) {
    faults.forEach(output::progress);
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
            damaged,
            "missing",
            missing));
    return !faults.isEmpty()
        ? ExitCode.REFUSED
        : missing.isEmpty() ? ExitCode.DONE : ExitCode.UNAVAILABLE;
  }
}
