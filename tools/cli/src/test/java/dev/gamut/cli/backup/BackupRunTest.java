package dev.gamut.cli.backup;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupPlatform;
import dev.gamut.backup.read.BackupRun;
import dev.gamut.backup.read.IncrementalTableBackup;
import dev.gamut.backup.repository.ChunkWriter;
import dev.gamut.backup.repository.Manifest;
import dev.gamut.backup.repository.Manifest.Status;
import dev.gamut.backup.repository.Manifest.TableBackup;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.cli.TcpClient;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterSnapshot;
import dev.gamut.model.Flag;
import dev.gamut.model.StrategyKind;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// Backups of a cluster in which nodes fail and tables change.
@Timeout(value = 180, unit = TimeUnit.SECONDS)
@Tag("slow")
final class BackupRunTest {
  private static final int ITEMS = 120;

  private EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3));
  private final List<String> progress = new ArrayList<>();
  private long itemsRead;

  @TempDir private Path folder = Path.of("replaced");

  @AfterEach
  void close() {
    cluster.close();
  }

  /// Runs an action before the first chunk is stored, while the backup stands still.
  private static final class InterruptedStorage implements BackupStorage {
    private Runnable action;

    InterruptedStorage(Runnable action) {
      this.action = action;
    }

    @Override
    public synchronized void write(String name, byte[] bytes) {
      action.run();
      action = () -> {};
    }

    @Override
    public String location() {
      return "nowhere";
    }

    @Override
    public byte[] read(String name) throws IOException {
      throw new NoSuchFileException(name);
    }

    @Override
    public void scan(String directory, String from, String to, Visitor visitor) {}

    @Override
    public void delete(String name) {}

    @Override
    public void sync(String directory) {}

    @Override
    public void close() {}
  }

  private ConnectionOptions connection() {
    return CommandLine.populateCommand(
        new ConnectionOptions(), "--server", cluster.addresses().getFirst());
  }

  private Manifest backup(Runnable meanwhile) throws IOException, InterruptedException {
    ChunkWriter chunks =
        new ChunkWriter(
            new InterruptedStorage(meanwhile), ChunkWriter.Verify.size, Set.of(), List.of());
    try (TcpClient client = connection().open()) {
      BackupRun run =
          new BackupRun(
              connection().calls(client),
              BackupPlatform.SYSTEM,
              chunks,
              new IncrementalTableBackup(chunks, List.of(), ChunkWriter.Verify.size),
              () -> 0);
      Manifest manifest = run.run(List.of(), progress::add);
      itemsRead = run.items();
      return manifest;
    }
  }

  private Run attempt(String command) {
    return Run.gamut((command + " --server " + cluster.addresses().getFirst()).split(" "));
  }

  private void run(String command) {
    Run run = attempt(command);
    assertEquals(0, run.exit(), run.err());
  }

  private void fill(String name, String options) {
    run("table create " + name + " " + options);
    Table table = cluster.client().table(name);
    for (int i = 0; i < ITEMS; i++) {
      table.put("k" + i, name);
    }
  }

  private static TableBackup saved(Manifest manifest, String name, Status status) {
    TableBackup table = requireNonNull(manifest.table(name), name);
    assertEquals(status, table.status(), name + ": " + table.reasons());
    return table;
  }

  @Test
  void aBackupIsCompleteAlthoughSnapshotsHaveReachedTheirLimit() throws Exception {
    fill("orders", "--strategy local --partitions 1");
    Call open = new BackupCall.OpenViews(List.of("orders"), 1, TimeUnit.SECONDS.toNanos(3));
    while (!(cluster.client().call(open) instanceof Reply.Views opened
        && opened.gaps().toString().contains("already open"))) {
      // Each call leaves a view open.
    }

    Run backup = attempt("backup " + folder.resolve("backups") + " orders");

    assertEquals(0, backup.exit(), backup.err());
  }

  @Test
  void whileANodeIsDownEverythingReachableIsSavedAndTheRestIsNamed() throws Exception {
    fill("replicated", "--partitions 3");
    fill("async", "--strategy single-leader --acknowledge async --partitions 6");
    fill("local", "--strategy local --partitions 6");
    fill("single", "--replicas 1 --partitions 6");
    fill("quorum", "--strategy leaderless --partitions 2");
    fill("hasty", "--strategy leaderless --partitions 2 -W 1");
    fill("sloppy", "--strategy leaderless --replicas 1 --partitions 6 --sloppy");
    cluster.stop(3);
    Table sloppy = cluster.client().table("sloppy");
    for (int i = 0; i < ITEMS; i++) {
      sloppy.put("k" + i, "again");
    }

    Manifest manifest = backup(() -> {});

    assertEquals(ITEMS, saved(manifest, "replicated", Status.COMPLETE).items());
    assertEquals(ITEMS, saved(manifest, "quorum", Status.COMPLETE).items());
    for (String name : List.of("local", "single")) {
      TableBackup table = saved(manifest, name, Status.PARTIAL);
      assertTrue(table.items() > 0 && table.items() < ITEMS, name + ": " + table.items());
      assertTrue(table.reasons().getFirst().contains("n3"), table.reasons().toString());
    }
    assertEquals(ITEMS, saved(manifest, "async", Status.COMPLETE).items());
    assertTrue(saved(manifest, "hasty", Status.PARTIAL).items() > 0);
    assertEquals(ITEMS, saved(manifest, "sloppy", Status.PARTIAL).items(), "with the hints");
    assertEquals(ExitCode.UNAVAILABLE.code(), attempt("export sloppy").exit());
    assertEquals(ITEMS, attempt("export sloppy --skip-missing").out().lines().count());
  }

  @Test
  void aTableThatIsDroppedOrConvertedAffectsNoOther() throws Exception {
    fill("accounts", "--partitions 8");
    fill("carts", "--strategy leaderless --conflict last-writer-wins --partitions 1");
    fill("scratch", "--strategy leaderless --partitions 1");
    run("put accounts k0 fenced --fenced-by job:7");

    Manifest manifest =
        backup(
            () -> {
              run("table drop scratch");
              run("table alter carts --strategy consensus --force");
            });

    TableBackup accounts = saved(manifest, "accounts", Status.COMPLETE);
    assertEquals(ITEMS, accounts.items());
    assertEquals(Map.of("job", 7L), accounts.fences().tokens());
    TableBackup carts = saved(manifest, "carts", Status.COMPLETE);
    assertEquals(ITEMS, carts.items());
    assertEquals(StrategyKind.CONSENSUS, carts.spec().strategy());
    assertEquals(StrategyKind.LEADERLESS, requireNonNull(carts.migration()).from().strategy());
    assertEquals(
        List.of(ClusterSnapshot.DROPPED), saved(manifest, "scratch", Status.MISSING).reasons());
  }

  @Test
  void aRestartMakesItReadOnlyWhatWasLost() throws Exception {
    fill("accounts", "--partitions 3");
    fill("local", "--strategy local --partitions 12");
    fill("quorum", "--strategy leaderless --partitions 2");

    Manifest manifest =
        backup(
            () -> {
              cluster.stop(3);
              cluster.start(3);
            });

    assertFalse(progress.isEmpty(), "no view was lost");
    assertTrue(manifest.isComplete(), manifest.missing().toString());
    assertEquals(3 * ITEMS, manifest.items());
    assertTrue(itemsRead < 4 * ITEMS, itemsRead + " items were read");
  }

  @Test
  void noBackupIsTakenDuringAClusterRestore() throws Exception {
    try (TcpClient client = connection().open()) {
      Flag flag = new Flag(Manifest.RESTORE_FLAG, Flag.ALL, "\"id\"", 0);
      client.change(new Call.Change(new CatalogChange.SetFlag(flag), connection().timeoutNanos()));
    }
    BackupException failure = assertThrows(BackupException.class, () -> backup(() -> {}));
    assertEquals(BackupException.Kind.REFUSED, failure.kind());
  }

  @Test
  void countersAreNeitherSavedAsCompleteNorImportedWithoutOneOfTheirSites() throws Exception {
    cluster.close();
    cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3).withSites("a", "b", "c"));
    run("table create likes --strategy multi-leader --conflict counter --replicas 1");
    run("update likes post --add 5 --site a");
    run("update likes post --add 300 --site c");
    String exported = attempt("export likes --site a").out();
    assertTrue(exported.contains("\"document\":305"), exported);
    Path file = Files.writeString(folder.resolve("likes.jsonl"), exported.replace(":305", ":1000"));
    cluster.stop(3);

    assertTrue(
        saved(backup(() -> {}), "likes", Status.PARTIAL).missing().toString().contains("n3"));
    assertEquals(
        ExitCode.UNAVAILABLE.code(), attempt("import likes " + file + " --timeout 1").exit());

    cluster.start(3);
    run("import likes " + file);
    assertTrue(attempt("export likes").out().contains("\"document\":1000"));
  }
}
