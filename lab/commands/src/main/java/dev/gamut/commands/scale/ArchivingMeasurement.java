package dev.gamut.commands.scale;

import dev.gamut.backup.repository.Archive;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.RestorePoint;
import dev.gamut.backup.storage.BackupStorage.Access;
import dev.gamut.backup.storage.BackupStorage.Stored;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.base.Text;
import dev.gamut.client.ReadOptions;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;

/// Measures incremental backups and continuous archiving of a loaded table.
///
/// Some items have wrong values in the full backup. They are corrected before the incremental one
/// and during archiving, so the restored table is correct only if it has the changes of both.
final class ArchivingMeasurement {
  private static final double LOSS_SECONDS_MAX = 30;
  private static final Duration POINT_TIMEOUT = Duration.ofMinutes(10);

  private static final int ROUND_ITEMS = 1_000_000;
  private static final int PACED_ITEMS = 2_000;

  private final ScaleTestCluster testbed;
  private final ScaleTestReport report;
  private final String table;
  private final int items;
  private final Path location;

  private interface Load {
    void run() throws IOException, InterruptedException;
  }

  ArchivingMeasurement(ScaleTestCluster testbed, String table, int items) {
    this.testbed = testbed;
    this.report = testbed.report();
    this.table = table;
    this.items = items;
    this.location = testbed.directory().resolve("archive-" + table);
  }

  void run() throws IOException, InterruptedException {
    ScaleTestWriter writer = testbed.writer(table);
    int round = Math.min(items / 2, ROUND_ITEMS);
    int end = round + items / 100;
    writer.putWrongValues(round, end);
    double before = seconds(() -> writer.putWrongValues(0, round));

    testbed.run("backup", "track", "on");
    JsonNode full = command("full backup", "backup", location.toString(), table);
    writer.put(round, end);
    JsonNode incremental = command("incremental backup", "backup", location.toString(), table);
    for (String field : List.of("seconds", "readItems")) {
      double share = 100 * incremental.path(field).asDouble() / full.path(field).asDouble();
      String name = field.equals("seconds") ? "duration" : "items read";
      report.add(table, "incremental backup: " + name, share, "% of full");
    }

    testbed.run("backup", "schedule", "set", "--to", location.toString(), "--continuous", "--wait");
    double loss = lossSeconds(() -> writeAtRate(writer, round / 2, round / before / 2));
    report.require(table, "archive: at risk, at half the load", loss, "s", LOSS_SECONDS_MAX);
    testbed.usage().awaitIdle();
    double[] archived = {0};
    loss = lossSeconds(() -> archived[0] = seconds(() -> writer.put(0, round)));
    report.add(table, "archive: at risk, at full load", loss, "s");
    testbed.run("backup", "schedule", "remove");
    testbed.run("backup", "track", "off");
    double after = seconds(() -> writer.put(0, round));
    report.add(table, "archive: write throughput", (before + after) / 2 / archived[0], "times");

    String copy = table + "-restored";
    command("restore of a point", "restore", location.toString(), table, "--as", copy);
    testbed.verify(copy, items, ReadOptions.DEFAULT);
    testbed.gamut().dropTable(copy);
    Folders.delete(location);
  }

  private double seconds(Load load) throws IOException, InterruptedException {
    testbed.usage().awaitIdle();
    long began = System.nanoTime();
    load.run();
    double seconds = (System.nanoTime() - began) / 1e9;
    report.progress(Text.format("%s: a round of writes took %.1f s", table, seconds));
    return seconds;
  }

  private static void writeAtRate(ScaleTestWriter writer, int count, double perSecond)
      throws IOException, InterruptedException {
    long began = System.nanoTime();
    for (int next = 0; next < count; next += PACED_ITEMS) {
      TimeUnit.NANOSECONDS.sleep(began + (long) (next / perSecond * 1e9) - System.nanoTime());
      writer.put(next, Math.min(count, next + PACED_ITEMS));
    }
  }

  /// Runs a command, and reports its duration.
  private JsonNode command(String name, String... arguments)
      throws IOException, InterruptedException {
    testbed.usage().awaitIdle();
    report.progress(table + ": " + name);
    long began = System.nanoTime();
    JsonNode result = testbed.run(arguments);
    report.add(table, name + ": duration", (System.nanoTime() - began) / 1e9, "s");
    return result;
  }

  /// Runs a load, and waits for a restore point with all its writes. Returns the longest time from
  /// the start of a complete point until the next one was stored: what a total loss can destroy.
  private double lossSeconds(Load load) throws IOException, InterruptedException {
    long fromMillis = System.currentTimeMillis();
    load.run();
    long written = System.currentTimeMillis();
    long longest = 0;
    try (BackupManifestStore backups =
        BackupManifestStore.open(location.toString(), Access.READ, null, _ -> {})) {
      long safe = fromMillis;
      while (safe < written) {
        if (System.currentTimeMillis() - written > POINT_TIMEOUT.toMillis()) {
          throw new IOException("no complete restore point was archived after the writes");
        }
        Thread.sleep(Duration.ofSeconds(1));
        Archive archive = Archive.of(backups, backups.outlines().readable()).getLast();
        for (Stored file : archive.files(safe + 1, Long.MAX_VALUE)) {
          String id = RepositoryLayout.pointId(file.name());
          RestorePoint point = id == null ? null : archive.read(id);
          if (point != null && point.startedMillis() > safe && archive.isComplete(point)) {
            longest = Math.max(longest, file.millis() - safe);
            safe = point.startedMillis();
          }
        }
      }
    }
    return longest / 1e3;
  }
}
