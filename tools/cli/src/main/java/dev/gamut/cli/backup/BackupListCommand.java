package dev.gamut.cli.backup;

import dev.gamut.backup.repository.BackupText;
import dev.gamut.backup.repository.Backups;
import dev.gamut.backup.repository.Backups.Saved;
import dev.gamut.backup.repository.Lineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.cli.ExitCode;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;

@Command(
    name = "list",
    description = {
      "List the backups in a location, the oldest first.",
      "",
      "Tables that a backup does not contain completely are marked as partial or missing. Only the"
          + " manifests are read; `gamut backup check` verifies the data."
    },
    footer = {
      "",
      "Example:",
      "  gamut backup list /backups/gamut",
      "",
      "Exit codes: 0 listed; 1 there are no backups; 2 unsupported location; 4 it cannot be read."
    })
final class BackupListCommand extends RepositoryCommand {
  @Override
  ExitCode run(Backups backups) throws IOException {
    Backups.Inventory inventory = backups.outlines();
    List<Lineage> all =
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
    output.say(
        lines.isEmpty() ? "no backups yet" : String.join("\n", lines.values()),
        Map.of("backups", fields.values()));
    return ExitCode.DONE;
  }

  private static String line(String id, Manifest manifest, boolean showsCluster) {
    List<String> tables = manifest.tables().stream().map(BackupListCommand::label).toList();
    return Text.format(
        "%s  %s  %s%,d items, %s, of %s%s",
        id,
        Instant.ofEpochMilli(manifest.cut()).truncatedTo(ChronoUnit.SECONDS),
        showsCluster ? "cluster " + manifest.lineage().label() + "  " : "",
        manifest.items(),
        BackupText.size(manifest.bytes()),
        tables.isEmpty() ? "no tables" : String.join(", ", tables),
        manifest.isComplete() ? "" : "; not complete: " + String.join("; ", manifest.missing()));
  }

  private static String label(TableBackup table) {
    return table.isComplete() ? table.name() : table.name() + " (" + table.status().text() + ")";
  }
}
