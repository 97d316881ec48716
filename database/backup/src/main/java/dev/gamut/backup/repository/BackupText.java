package dev.gamut.backup.repository;

import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;

/// Describes backups in the output of commands.
public final class BackupText {
  private BackupText() {}

  public static String size(long bytes) {
    return bytes < 10_000
        ? bytes + " bytes"
        : bytes < 10_000_000 ? bytes / 1_000 + " kB" : Text.format("%,d MB", bytes / 1_000_000);
  }

  /// Returns the number of items, and of the changes that an incremental backup stores on top.
  public static String items(Manifest manifest) {
    long changes = manifest.changeCount();
    return Text.format("%,d items", manifest.items())
        + (changes == 0 ? "" : Text.format(" and %,d later changes", changes));
  }

  /// Returns the fields of a backup for `--output json`, in a map that can be extended.
  public static Map<String, Object> fields(String id, Manifest manifest) {
    Map<String, Object> statuses = new LinkedHashMap<>();
    for (TableBackup table : manifest.tables()) {
      statuses.put(
          table.name(),
          JsonFields.of(
              "status", table.status().text(), "items", table.items(), "reasons", table.reasons()));
    }
    return JsonFields.of(
        "backup",
        id,
        "time",
        Instant.ofEpochMilli(manifest.timeMillis()).toString(),
        "cluster",
        manifest.cluster(),
        "instance",
        manifest.lineage().instance(),
        "lineage",
        manifest.lineage().id(),
        "all",
        manifest.isOfCluster(),
        "complete",
        manifest.isComplete(),
        "tables",
        manifest.tableNames(),
        "tableStatus",
        statuses,
        "items",
        manifest.items(),
        "changes",
        manifest.changeCount(),
        "bytes",
        manifest.bytes(),
        "missing",
        manifest.missing());
  }
}
