package dev.gamut.cli.backup;

import dev.gamut.backup.read.BackupRun;
import dev.gamut.backup.repository.BackupText;
import dev.gamut.backup.repository.BackupWriter;
import dev.gamut.backup.repository.Backups;
import dev.gamut.backup.repository.Lineage;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.PieceWriter;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.base.Json;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.Terminal;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Replies;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.Flag;
import dev.gamut.model.LastBackup;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "backup",
    subcommands = {BackupListCommand.class, BackupCheckCommand.class, BackupPruneCommand.class},
    description = {
      "Back up tables while the cluster is online, or manage existing backups.",
      "",
      "Consensus, single-leader and local tables are saved as one consistent snapshot: each"
          + " transaction is in the backup entirely or not at all. For leaderless and"
          + " multi-leader tables, the backup contains every write acknowledged before it"
          + " started, and possibly later ones. A backup of all tables also contains the feature"
          + " flags, and the users with their token hashes.",
      "",
      "Backups in one location share unchanged data, but each can be restored on its own. Only the"
          + " owner can read the files."
    },
    footer = {
      "",
      "Examples:",
      "  gamut backup /backups/gamut                  all tables, flags and users",
      "  gamut backup s3://bucket/gamut orders stock  one snapshot of two tables",
      "  gamut backup list /backups/gamut",
      "  gamut backup check /backups/gamut",
      "  gamut backup prune /backups/gamut --keep 30",
      "  gamut restore /backups/gamut stock --as stock-yesterday",
      "",
      "Exit codes: 0 the backup is complete; 1 table not found, or the location belongs to"
          + " another cluster; 2 the location is not usable; 4 the backup failed, or is"
          + " incomplete."
    })
public final class BackupCommand extends DataCommand {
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
              + " detect corruption. Default: checksum.")
  private PieceWriter.Verify verify = PieceWriter.Verify.checksum;

  @Override
  public ExitCode run(TcpClient client) throws IOException, InterruptedException {
    if (location.isEmpty()) {
      throw CommandException.usage(
          "no backup location is specified", "Specify one: gamut backup /backups/gamut");
    }
    long begun = System.nanoTime();
    Catalog catalog = client.catalog(connection.timeoutNanos());
    try (Backups backups = Backups.open(location, BackupStorage.Access.BACKUP, output::progress);
        BackupWriter writer =
            BackupWriter.open(
                backups.storage(), history(backups, catalog), verify, InstantSource.system())) {
      if (Lineage.of(catalog).instance().isEmpty()) {
        // Only an administrator can set it. Without it, the backup is made all the same.
        Reply _ = setFlag(client, Lineage.newInstanceFlag());
      }
      Manifest saved = save(client, writer.pieces());
      String id = writer.commit(saved);
      output.endProgress();
      if (names.isEmpty() && saved.isComplete()) {
        note(client);
      }
      say(id, saved, writer.pieces(), (System.nanoTime() - begun) / 1e9);
      return saved.isComplete() ? ExitCode.DONE : ExitCode.UNAVAILABLE;
    }
  }

  private List<Manifest> history(Backups backups, Catalog catalog) throws IOException {
    Lineage lineage = Lineage.of(catalog);
    List<Manifest> history = BackupWriter.history(backups, lineage, isNewLineage);
    // Backups of 0.4.0 have no instance, but a complete one leaves a flag in its cluster.
    boolean hasNoPast =
        lineage.instance().isEmpty()
            && lineage.ancestors().isEmpty()
            && LastBackup.of(catalog) == null;
    for (Manifest each : history) {
      if (hasNoPast && !isNewLineage && each.isOfCluster() && each.isComplete()) {
        throw BackupWriter.unrelated(location, each.lineage().label(), lineage);
      }
    }
    return history;
  }

  private Reply setFlag(TcpClient client, Flag flag) throws InterruptedException {
    return client.ask(new Call.Change(new CatalogChange.SetFlag(flag), connection.timeoutNanos()));
  }

  /// Tells the cluster, so that its status and metrics show it. Whoever may not do that has a
  /// backup all the same.
  private void note(TcpClient client) throws InterruptedException {
    Reply reply = setFlag(client, LastBackup.flag(Json.write(Backups.absolute(location))));
    if (!(reply instanceof Reply.Changed)) {
      output.progress(
          "cannot record the backup for `gamut status`: " + Replies.unexpected(reply).text());
    }
  }

  private Manifest save(TcpClient client, PieceWriter pieces)
      throws IOException, InterruptedException {
    BackupRun run = new BackupRun(new CommandClient(client, connection), pieces);
    try (ScheduledExecutorService progress = Executors.newSingleThreadScheduledExecutor()) {
      if (Terminal.Stream.ERROR.isTerminal()) {
        var _ =
            progress.scheduleWithFixedDelay(
                () -> output.progressInPlace(Text.format("%,d items", run.items())),
                1,
                1,
                TimeUnit.SECONDS);
      }
      try {
        return run.run(names, output::progress);
      } finally {
        progress.shutdownNow();
      }
    }
  }

  private void say(String id, Manifest saved, PieceWriter pieces, double seconds) {
    Map<String, Object> fields = BackupText.fields(id, saved);
    fields.put("storedBytes", pieces.storedBytes());
    fields.put("damagedPieces", pieces.damaged());
    fields.put("seconds", seconds);
    output.sayDone(
        Text.format(
            "saved %,d items of %s, %s, in %.1f s; wrote %s of compressed files to %s%n%s",
            saved.items(),
            Text.count(saved.tables().size(), "table"),
            BackupText.size(saved.bytes()),
            seconds,
            BackupText.size(pieces.storedBytes()),
            location,
            id),
        fields);
    if (!pieces.damaged().isEmpty()) {
      output.progress(
          Text.format(
              "warning: found %s of earlier backups missing or damaged, and stored the items again;"
                  + " `gamut backup check %s --all` shows which backups are still affected",
              Text.count(pieces.damaged().size(), "chunk"), location));
    }
    saved.missing().forEach(each -> output.progress("missing: " + each));
  }
}
