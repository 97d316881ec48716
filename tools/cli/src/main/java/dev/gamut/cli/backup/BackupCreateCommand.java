package dev.gamut.cli.backup;

import dev.gamut.backup.BackupPlatform;
import dev.gamut.backup.read.BackupJob;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.repository.BackupText;
import dev.gamut.backup.repository.ChunkWriter;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.Terminal;
import dev.gamut.cli.data.DataCommand;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "create",
    customSynopsis = "gamut backup create [OPTIONS] LOCATION [TABLE...]",
    description = {
      "Back up tables while the cluster is online.",
      "",
      "Consensus and single-leader tables are saved as one consistent snapshot: each"
          + " transaction is in the backup entirely or not at all. Each partition of a local"
          + " table is saved at its own moment. For leaderless and"
          + " multi-leader tables, the backup contains every write acknowledged before it"
          + " started, and possibly later ones. A backup of all tables also contains the feature"
          + " flags, and the users with their token hashes.",
      "",
      "Backups in one location share unchanged data, but each can be restored on its own. Only the"
          + " owner can read the files. With a key, a new location is encrypted.",
      "",
      "While changes are tracked, a backup of a large table reads only the items that have changed."
          + " `gamut backup schedule` and `gamut backup track` turn tracking on.",
      "",
      "A table is still read completely if it has fewer than 10,000 items, is new, renamed,"
          + " restored or migrated, or a third of it has changed, and at least every 7 days. A"
          + " backup of named tables needs only the privilege to read them."
    },
    footer = {
      "",
      "Examples:",
      "  gamut backup create /backups/gamut  # all tables, flags and users",
      "  gamut backup create s3://bucket/gamut orders stock  # one snapshot of two tables",
      "",
      "Exit codes: 0 the backup is complete; 1 table not found, or the location belongs to"
          + " another cluster; 2 the location is not usable; 4 the backup failed, or is"
          + " incomplete."
    })
public final class BackupCreateCommand extends DataCommand {
  private static final long LARGE_ITEMS = 1_000_000;

  @Parameters(
      index = "0",
      arity = "0..1",
      paramLabel = "LOCATION",
      description = "A directory, or s3://BUCKET/PREFIX.")
  private String location = "";

  @Parameters(
      index = "1..*",
      arity = "0..*",
      paramLabel = "TABLE",
      description =
          "Back up only these tables. Default: all tables, flags and users, including token"
              + " hashes.")
  private List<String> names = new ArrayList<>();

  @Option(
      names = "--new-lineage",
      description =
          "Allow a location that contains only backups of other clusters. Backups of this"
              + " cluster never replace them.")
  private boolean isNewLineage;

  @Option(
      names = "--verify",
      paramLabel = "checksum|size",
      description =
          "How to verify stored data before reusing it. size avoids downloading it, but does not"
              + " detect corruption. Default: size for the tables of which only"
              + " the changes are read,"
              + " otherwise checksum.")
  private ChunkWriter.@Nullable Verify verify;

  @Option(names = "--full", description = "Read all items, even if changes are tracked.")
  private boolean isFull;

  @Mixin private KeyOptions key = new KeyOptions();

  @Override
  public ExitCode run(TcpClient client) throws IOException, InterruptedException {
    if (location.isEmpty()) {
      throw CommandException.usage(
          "no backup location is specified", "Specify one: gamut backup create /backups/gamut");
    }
    long begun = System.nanoTime();
    // An unreachable cluster must not leave a new, empty repository behind.
    var _ = client.catalog(connection.timeoutNanos());
    try (BackupManifestStore backups =
        key.open(location, BackupStorage.Access.BACKUP, output::progress)) {
      var options = new BackupJob.Options(names, isNewLineage, isFull, verify);
      BackupJob.Done done =
          run(
              new BackupJob(
                  connection.calls(client),
                  BackupPlatform.SYSTEM,
                  backups,
                  options,
                  output::progress));
      output.endProgress();
      say(done, (System.nanoTime() - begun) / 1e9);
      return done.manifest().isComplete() ? ExitCode.DONE : ExitCode.UNAVAILABLE;
    }
  }

  private BackupJob.Done run(BackupJob job) throws IOException, InterruptedException {
    try (ScheduledExecutorService progress = Executors.newSingleThreadScheduledExecutor()) {
      if (Terminal.Stream.ERROR.isTerminal()) {
        var _ =
            progress.scheduleWithFixedDelay(
                () -> output.progressInPlace(Text.format("%,d items", job.items())),
                1,
                1,
                TimeUnit.SECONDS);
      }
      try {
        return job.run(BackupJob.Owner.NONE);
      } finally {
        progress.shutdownNow();
      }
    }
  }

  private void say(BackupJob.Done done, double seconds) {
    Manifest saved = done.manifest();
    String id = done.id();
    Map<String, Object> fields = BackupText.fields(id, saved);
    fields.put("storedBytes", done.storedBytes());
    fields.put("damagedPieces", done.damaged());
    fields.put("readItems", done.readItems());
    fields.put("seconds", seconds);
    output.sayDone(
        Text.format(
            "saved %s of %s, %s, in %.1f s; wrote %s of compressed files to %s%n%s",
            BackupText.items(saved),
            Text.count(saved.tables().size(), "table"),
            BackupText.size(saved.bytes()),
            seconds,
            BackupText.size(done.storedBytes()),
            location,
            id),
        fields);
    if (!done.damaged().isEmpty()) {
      output.progress(
          Text.format(
              "warning: found %s of earlier backups missing or damaged, and stored the items again;"
                  + " `gamut backup check %s --all` shows which backups are still affected",
              Text.count(done.damaged().size(), "chunk"), location));
    }
    if (saved.tables().stream()
        .anyMatch(table -> table.items() > LARGE_ITEMS && table.tracking().positions().isEmpty())) {
      output.progress(
          "(later backups read only what has changed if you run `gamut backup track on`)");
    }
    saved.missing().forEach(each -> output.progress("missing: " + each));
  }
}
