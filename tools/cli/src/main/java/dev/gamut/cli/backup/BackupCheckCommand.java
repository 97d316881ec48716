package dev.gamut.cli.backup;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Backups;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.Pieces;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Terminal;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "check",
    description = {
      "Verify that a backup is intact and complete.",
      "",
      "Reads every file of the backup and compares its SHA-256 checksum. With --trial, also"
          + " restores the backup into a temporary cluster on this machine and compares every item."
          + " The location is never modified."
    },
    footer = {
      "",
      "Examples:",
      "  gamut backup check /backups/gamut            the newest backup",
      "  gamut backup check /backups/gamut --all",
      "  gamut backup check /backups/gamut --trial",
      "",
      "Exit codes: 0 intact and complete; 1 a file is damaged or missing; 4 intact, but the backup"
          + " could not read all tables when it was made, or the location cannot be read."
    })
final class BackupCheckCommand extends RepositoryCommand {
  @Option(
      names = "--backup",
      paramLabel = "ID",
      description = "The backup to check: its id, or a prefix of it. Default: the newest.")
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

  /// The fault of each region that has been read; empty for an intact one.
  private final Map<Region, String> checked = new HashMap<>();

  private final List<String> faults = new ArrayList<>();
  private final List<String> missing = new ArrayList<>();
  private final List<String> damaged = new ArrayList<>();
  private long items;

  @Override
  ExitCode run(Backups backups) throws IOException, InterruptedException {
    List<String> ids = ids(backups);
    Pieces pieces = new Pieces(backups.storage());
    for (String each : ids) {
      String prefix = all ? each + ": " : "";
      List<String> found = new ArrayList<>();
      try {
        Manifest manifest = backups.read(each);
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
    output.endProgress();
    return report(ids);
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
        if (Terminal.Stream.ERROR.isTerminal()) {
          output.progressInPlace(Text.format("%,d items", items));
        }
      }
      if (!fault.isEmpty()) {
        found.add("table " + table.name() + ": " + fault);
      }
    }
  }

  private ExitCode report(List<String> ids) {
    faults.forEach(output::progress);
    missing.forEach(each -> output.progress("missing: " + each));
    String restored = isTried ? ", and were restored" : "";
    String verdict =
        !faults.isEmpty()
            ? Text.count(faults.size(), "fault")
            : missing.isEmpty()
                ? Text.format("all %,d items are intact%s", items, restored)
                : Text.format("not complete; the %,d saved items are intact%s", items, restored);
    output.say(
        (all ? Text.count(ids.size(), "backup") : ids.getFirst()) + ": " + verdict,
        JsonFields.of(
            "backups", ids,
            "items", items,
            "faults", faults,
            "damaged", damaged,
            "missing", missing));
    return !faults.isEmpty()
        ? ExitCode.REFUSED
        : missing.isEmpty() ? ExitCode.DONE : ExitCode.UNAVAILABLE;
  }
}
