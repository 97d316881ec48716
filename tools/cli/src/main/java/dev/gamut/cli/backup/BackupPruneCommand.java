package dev.gamut.cli.backup;

import dev.gamut.backup.repository.ArchiveFileTotals;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupRetentionPolicy;
import dev.gamut.backup.repository.BackupText;
import dev.gamut.backup.repository.PruneRun;
import dev.gamut.backup.repository.RestoreTimeFormat;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import java.io.IOException;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "prune",
    description = {
      "Delete old backups, and the files that no remaining backup needs.",
      "",
      "A backup is deleted only if N newer backups of the same cluster, or of one restored from it,"
          + " contain all its tables completely and are intact. Files that Gamut did not write are"
          + " never deleted.",
      "",
      "Restore points before all remaining scheduled backups are deleted too. Pruning works"
          + " in a full location. It does not start during a backup. In a directory, it also"
          + " excludes all other commands; in S3, a command fails if its backup is pruned."
    },
    footer = {
      "",
      "Examples:",
      "  gamut backup prune /backups/gamut --keep 30 --dry-run",
      "  gamut backup prune /backups/gamut --keep 30",
      "  gamut backup prune /backups/gamut --keep 30 --forget-table old-orders",
      "",
      "Exit codes: 0 done; 1 nothing was deleted, because another command is using the location, a"
          + " manifest is unreadable or there are no backups; 4 stopped early, or found damage."
    })
final class BackupPruneCommand extends RepositoryCommand {
  @Option(
      names = "--keep",
      paramLabel = "N",
      required = true,
      description = "The number of complete backups to keep for each table.")
  private int keep;

  @Option(names = "--dry-run", description = "Show what would be deleted, and change nothing.")
  private boolean isDryRun;

  @Option(
      names = "--forget-table",
      paramLabel = "TABLE",
      description =
          "Do not retain backups just because they contain this dropped or renamed table."
              + " Repeatable.")
  private List<String> forgottenTables = new ArrayList<>();

  @Option(
      names = "--forget-cluster",
      paramLabel = "ID",
      description =
          "Let later backups of other clusters replace those of the cluster with this UUID or"
              + " instance, as `gamut backup list` shows them. Repeatable.")
  private List<String> forgottenClusters = new ArrayList<>();

  @Override
  BackupStorage.Access access() {
    return isDryRun ? BackupStorage.Access.READ : BackupStorage.Access.PRUNE;
  }

  @Override
  ExitCode run(BackupManifestStore backups) throws IOException {
    if (keep < 1) {
      throw CommandException.usage("--keep is " + keep, "Keep at least one backup.");
    }
    BackupRetentionPolicy.Policy policy =
        new BackupRetentionPolicy.Policy(
            keep, Set.copyOf(forgottenTables), Set.copyOf(forgottenClusters));
    PruneRun prune = new PruneRun(backups, policy, output::progress);
    PruneRun.Plan plan = isDryRun ? prune.dryRun() : prune.run(InstantSource.system());
    BackupRetentionPolicy.Decision decision = plan.decision();
    ArchiveFileTotals archived = plan.archived();
    output.sayDone(
        describe(plan),
        JsonFields.of(
            "removed",
            decision.removed(),
            "removedPoints",
            archived.points(),
            "freedBytes",
            plan.freedBytes(),
            "left",
            decision.kept().size(),
            "dryRun",
            isDryRun,
            "retained",
            decision.reasons(),
            "damagedPieces",
            decision.damaged()));
    if (decision.damaged().isEmpty()) {
      return ExitCode.DONE;
    }
    decision.damaged().forEach(file -> output.progress(file + " is missing or damaged"));
    output.progress("Make a new backup, and run `gamut backup check " + location + " --all`.");
    return ExitCode.UNAVAILABLE;
  }

  private String describe(PruneRun.Plan plan) {
    BackupRetentionPolicy.Decision decision = plan.decision();
    String verb = isDryRun ? "would remove" : "removed";
    List<String> lines = new ArrayList<>();
    lines.add(
        Text.format(
            "%s %s, %s; %d left",
            verb,
            Text.count(decision.removed().size(), "backup"),
            BackupText.size(plan.freedBytes()),
            decision.kept().size()));
    decision.removed().forEach(id -> lines.add("  " + verb + " " + id));
    ArchiveFileTotals archived = plan.archived();
    if (archived.points() > 0) {
      lines.add(
          Text.format(
              "  %s %s, from %s to %s",
              verb,
              Text.count(archived.points(), "restore point"),
              time(archived.firstPoint()),
              time(archived.lastPoint())));
    }
    decision.reasons().forEach((id, why) -> lines.add("  keeping " + id + ": " + why));
    if (!decision.reasons().isEmpty()) {
      lines.add(
          "To release the backups of a dropped or renamed table, add --forget-table TABLE. To"
              + " release those of a cluster that you have replaced, add --forget-cluster with its"
              + " instance. A retained scheduled backup also retains all later restore points.");
    }
    return String.join("\n", lines);
  }

  private static String time(String point) {
    return RestoreTimeFormat.selecting(RepositoryLayout.millis(point), ZoneId.systemDefault());
  }
}
