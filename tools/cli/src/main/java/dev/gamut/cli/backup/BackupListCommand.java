package dev.gamut.cli.backup;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.repository.Archive;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupManifestStore.Saved;
import dev.gamut.backup.repository.BackupText;
import dev.gamut.backup.repository.ClusterLineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.repository.RestorableTimeRanges;
import dev.gamut.backup.repository.RestorableTimeRanges.Window;
import dev.gamut.backup.repository.RestoreTimeFormat;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.ExitCode;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

@Command(
    name = "list",
    description = {
      "List the backups in a location, the oldest first, and the recoverable time ranges.",
      "",
      "Tables that a backup does not contain completely are marked as partial or missing. Only the"
          + " manifests are read; `gamut backup check` verifies the data."
          + " Any time within a range can be used with `gamut restore --at`."
    },
    footer = {
      "",
      "Example:",
      "  gamut backup list /backups/gamut",
      "",
      "Exit codes: 0 listed; 1 no repository exists; 2 unsupported location; 4 it cannot be read."
    })
final class BackupListCommand extends RepositoryCommand {
  @Override
  ExitCode run(BackupManifestStore backups) throws IOException {
    BackupManifestStore.Inventory inventory = backups.outlines();
    List<ClusterLineage> all =
        inventory.readable().stream().map(each -> each.manifest().lineage()).toList();
    boolean showsCluster = all.stream().anyMatch(each -> !all.getLast().continues(each));
    Map<String, String> lines = new TreeMap<>();
    Map<String, Map<String, Object>> fields = new TreeMap<>();
    for (Saved each : inventory.readable()) {
      lines.put(each.id(), line(each.id(), each.manifest(), showsCluster));
      fields.put(each.id(), BackupText.fields(each.id(), each.manifest()));
    }
    inventory
        .unreadable()
        .forEach(
            (id, why) -> {
              lines.put(id, id + "  " + why.text());
              fields.put(id, JsonFields.of("backup", id, "damaged", why.text()));
            });
    List<String> text = new ArrayList<>(lines.values());
    List<Map<String, Object>> ranges = new ArrayList<>();
    for (Archive archive : Archive.of(backups, inventory.readable())) {
      text.add(
          "recoverable time ranges"
              + (showsCluster ? " of cluster " + archive.lineage().label() : "")
              + ":");
      try {
        addRanges(archive, text, ranges);
      } catch (BackupException damaged) {
        text.add("  " + damaged.text());
        ranges.add(
            JsonFields.of("cluster", archive.lineage().cluster(), "damaged", damaged.text()));
      }
    }
    output.say(
        text.isEmpty() ? "no backups yet" : String.join("\n", text),
        JsonFields.of("backups", fields.values(), "ranges", ranges));
    return ExitCode.DONE;
  }

  /// Adds the ranges of all tables together, and then those of the tables that have other ones.
  private static void addRanges(
      Archive archive, List<String> text, List<Map<String, Object>> ranges) throws IOException {
    RestorableTimeRanges windows = RestorableTimeRanges.of(archive);
    Map<Window, List<String>> tables =
        new TreeMap<>(
            Comparator.comparingLong(Window::fromMillis).thenComparingLong(Window::toMillis));
    windows.ofCluster().forEach(window -> tables.put(window, new ArrayList<>()));
    windows
        .byTable()
        .forEach(
            (name, own) ->
                own.forEach(
                    window -> tables.computeIfAbsent(window, _ -> new ArrayList<>()).add(name)));
    ZoneId zone = ZoneId.systemDefault();
    tables.forEach(
        (window, names) -> {
          boolean isOfCluster = windows.ofCluster().contains(window);
          text.add(
              Text.format(
                  "  %s to %s  %s",
                  RestoreTimeFormat.selecting(window.fromMillis(), zone),
                  RestoreTimeFormat.selecting(window.toMillis(), zone),
                  String.join(
                      ", ",
                      isOfCluster
                          ? Stream.concat(Stream.of("whole cluster"), names.stream()).toList()
                          : names)));
          ranges.add(
              JsonFields.of(
                  "cluster",
                  archive.lineage().cluster(),
                  "instance",
                  archive.lineage().instance(),
                  "from",
                  Instant.ofEpochMilli(window.fromMillis()).toString(),
                  "to",
                  Instant.ofEpochMilli(window.toMillis()).toString(),
                  "all",
                  isOfCluster,
                  "tables",
                  names));
        });
    if (tables.isEmpty()) {
      text.add("  none yet");
    }
  }

  private static String line(String id, Manifest manifest, boolean showsCluster) {
    List<String> tables = manifest.tables().stream().map(BackupListCommand::label).toList();
    return Text.format(
        "%s  %s  %s%s, %s, of %s%s",
        id,
        Instant.ofEpochMilli(manifest.timeMillis()).truncatedTo(ChronoUnit.SECONDS),
        showsCluster ? "cluster " + manifest.lineage().label() + "  " : "",
        BackupText.items(manifest),
        BackupText.size(manifest.bytes()),
        tables.isEmpty() ? "no tables" : String.join(", ", tables),
        manifest.isComplete() ? "" : "; not complete: " + String.join("; ", manifest.missing()));
  }

  private static String label(TableBackup table) {
    return table.isComplete() ? table.name() : table.name() + " (" + table.status().text() + ")";
  }
}
