package dev.gamut.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.archive.BackupScheduleHost;
import dev.gamut.backup.archive.BackupScheduleRun;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.RepositoryLayout;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Table;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.BackupState;
import dev.gamut.model.Priority;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Backup schedules and point-in-time recovery on embedded clusters.
@Tag("slow")
final class ScheduleTest {
  @TempDir private Path directory;

  private String path(String name) {
    return directory.resolve(name).toString();
  }

  private static JsonNode json(RestoreFixture fixture, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--output", "json"));
    return JsonMapper.shared().readTree(fixture.run(all.toArray(String[]::new)).out());
  }

  private static JsonNode await(RestoreFixture fixture, Predicate<JsonNode> isReached)
      throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(2);
    while (true) {
      JsonNode schedule = json(fixture, "backup", "schedule", "show").path("schedule");
      if (isReached.test(schedule)) {
        return schedule;
      }
      assertTrue(System.nanoTime() - deadline < 0, schedule::toString);
      Thread.sleep(200);
    }
  }

  /// Waits for a restore point that contains all earlier writes, and returns its time.
  private static String awaitPoint(RestoreFixture fixture) throws InterruptedException {
    long now = System.currentTimeMillis();
    return await(
            fixture,
            schedule ->
                schedule.has("lastRestorePoint")
                    && Instant.parse(schedule.path("lastRestorePoint").asString()).toEpochMilli()
                        > now + 2_000)
        .path("lastRestorePoint")
        .asString();
  }

  @Test
  void aManifestThatDoesNotFitInTheHeapFailsTheScheduleUntilItIsDeleted() throws Exception {
    String location = path("backups");
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory().withNodes(1))) {
      fixture.client().openTable(TableSpec.consensus("a")).put("key", "1");
      fixture.run("backup", "schedule", "set", "--to", location, "--every", "1h", "--wait");
      Path manifest = Path.of(location, "backups", "2020-01-01T00-00-00.000Z-000000000000.json");
      try (RandomAccessFile sparse = new RandomAccessFile(manifest.toFile(), "rw")) {
        sparse.setLength(Runtime.getRuntime().maxMemory());
      }
      var _ =
          await(fixture, schedule -> schedule.path("error").asString("").contains("MiB of heap"));
      Files.delete(manifest);
      var _ = await(fixture, schedule -> schedule.path("state").asString().equals("ok"));
    }
  }

  @Test
  void aMassDeleteIsUndoneForEveryStrategyAfterTheArchivingNodeWasLost() throws Exception {
    String location = path("backups");
    String key = path("key");
    assertEquals(0, Run.gamut("backup", "key", "create", key).exit());
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory().withNodes(3))) {
      List<Table> tables =
          Stream.of(
                  TableSpec.consensus("a"),
                  TableSpec.singleLeader("b"),
                  TableSpec.leaderless("c").lastWriterWins())
              .map(spec -> fixture.client().openTable(spec.withPartitions(2)))
              .toList();
      tables.forEach(table -> List.of("kept", "deleted").forEach(each -> table.put(each, "1")));
      fixture.run(
          "backup",
          "schedule",
          "set",
          "--to",
          location,
          "--continuous",
          "--key-file",
          key,
          "--wait");
      String large = "x".repeat(700_000);
      Map<String, String> expected = new TreeMap<>(Map.of("kept", "1"));
      IntStream.range(0, 8).forEach(i -> expected.put("large" + i, large + i));
      for (Table table : tables) {
        table.delete("deleted");
        expected.forEach(table::put);
      }
      String runner = await(fixture, _ -> true).path("node").asString();
      int lost = Integer.parseInt(runner.substring(1));
      fixture.cluster.stop(lost);
      String before = awaitPoint(fixture);
      fixture.cluster.start(lost);

      tables.forEach(table -> expected.keySet().forEach(table::delete));
      var _ = awaitPoint(fixture);
      assertEquals(1, fixture.attempt("restore", location, "a", "--replace").exit(), "no key");
      assertEquals(
          2,
          fixture.attempt("restore", location, "a", "--replace", "--key-file", key).exit(),
          "no time");
      fixture.run(
          "restore", location, "a", "b", "c", "--at", before, "--replace", "--key-file", key);
      long seconds = Duration.between(Instant.parse(before), Instant.now()).toSeconds();
      for (String time : List.of(before, seconds + "s ago")) {
        Run repeat =
            fixture.attempt("restore", location, "a", "--at", time, "--replace", "--key-file", key);
        assertTrue(repeat.err().contains("table a was already replaced"), repeat.err());
      }
      for (String table : List.of("a", "b", "c")) {
        assertTrue(expected.equals(fixture.items(table)), table);
        assertEquals(Map.of(), fixture.items(table + "-before-restore"));
      }
    }
  }

  @Test
  void writesDuringAnOutageOfTheStorageAreArchivedAfterwards() throws Exception {
    String location = path("backups");
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory())) {
      Table table = fixture.client().openTable(TableSpec.consensus("t"));
      fixture.run("backup", "schedule", "set", "--to", location, "--continuous", "--wait");
      Path mount = Path.of(location);
      Path moved = Files.move(mount, directory.resolve("unmounted"));
      Files.createDirectory(mount);
      table.put("during", "1");
      var _ = await(fixture, schedule -> schedule.path("state").asString().equals("failing"));
      assertTrue(fixture.attempt("status").out().contains("cannot archive a restore point"));

      // Fails unless the mount point has stayed empty.
      Files.delete(mount);
      Files.move(moved, mount);
      var _ = awaitPoint(fixture);
      fixture.run("restore", location, "t", "--as", "copy");
      assertEquals(Map.of("during", "1"), fixture.items("copy"));
    }
  }

  @Test
  void aDamagedBaseIsBypassedAndSettingTheScheduleAgainReplacesIt() throws Exception {
    String location = path("backups");
    String[] set = {"backup", "schedule", "set", "--to", location, "--continuous", "--wait"};
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory())) {
      Table table = fixture.client().openTable(TableSpec.consensus("t").withPartitions(1));
      table.put("a", "1");
      fixture.run(set);
      table.put("b", "2");
      fixture.client().openTable(TableSpec.consensus("only-in-new-base")).put("c", "3");
      fixture.run(set);
      assertEquals(1, fixture.attempt("locks", "release", BackupSchedule.LOCK).exit());
      RestoreFixture.withoutLastChunk(
          location,
          "t",
          () -> {
            assertEquals(1, Run.gamut("backup", "check", location).exit());
            try (RestoreFixture other = new RestoreFixture(EmbeddedConfig.inMemory())) {
              Run run = other.run("restore", location, "--cluster");
              assertTrue(run.err().contains("from an older backup"), run.err());
              assertEquals(Map.of("a", "1", "b", "2"), other.items("t"));
              assertEquals(Map.of("c", "3"), other.items("only-in-new-base"));
            }
            table.put("d", "4");
            fixture.run(set);
            assertEquals(0, Run.gamut("backup", "check", location).exit());
          });

      fixture.run("backup", location);
      assertEquals(2, fixture.attempt("restore", location, "t", "--replace").exit(), "no time");
    }
  }

  @Test
  void aRerunContinuesFromTheOlderBaseThatAFailedRestoreUsed() throws Exception {
    String location = path("backups");
    String[] set = {"backup", "schedule", "set", "--to", location, "--continuous", "--wait"};
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory());
        RestoreFixture other = new RestoreFixture(EmbeddedConfig.inMemory())) {
      Table table = fixture.client().openTable(TableSpec.consensus("t").withPartitions(1));
      table.put("a", "1");
      fixture.run(set);
      table.put("b", "2");
      fixture.client().openTable(TableSpec.consensus("u")).put("c", "3");
      fixture.run(set);
      assertEquals(1, fixture.attempt("locks", "release", BackupSchedule.LOCK).exit());

      // Only t has an older base, so the restore loads t and then fails.
      Runnable failing =
          () -> {
            Run run = other.attempt("restore", location, "t", "u");
            assertTrue(run.exit() != 0 && run.err().contains("from an older backup"), run.err());
          };
      RestoreFixture.withoutLastChunk(
          location, "t", () -> RestoreFixture.withoutLastChunk(location, "u", failing));

      Run rerun = other.run("restore", location, "t", "u");
      assertFalse((rerun.out() + rerun.err()).contains("removed the unfinished"), rerun.err());
      assertEquals(Map.of("a", "1", "b", "2"), other.items("t"));
      assertEquals(Map.of("c", "3"), other.items("u"));
    }
  }

  @Test
  void aNodeThatRunsOutOfMemoryReportsItAndYieldsTheSchedule() throws Exception {
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory())) {
      ConnectionOptions connection =
          CommandLine.populateCommand(
              new ConnectionOptions(), "--server", fixture.cluster.addresses().getFirst());
      LongSupplier exhausted =
          () -> {
            throw new OutOfMemoryError();
          };
      var host = new TestHost(connection.calls(connection.open()), exhausted, new ArrayList<>());
      var schedule = new BackupSchedule(1, path("backups"), 10_000, 0, false, "");
      BackupScheduleRun.run(host, schedule, BackupState.NONE);
      assertTrue(host.warnings().toString().contains("OutOfMemoryError"), host::toString);
    }
  }

  @Test
  void aScheduleThatCannotWriteToItsLocationDeletesTheExpiredBackups() throws Exception {
    String location = path("backups");
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory())) {
      fixture.client().openTable(TableSpec.consensus("t").withPartitions(1)).put("a", "1");
      fixture.run("backup", location);
      String newest = json(fixture, "backup", location).path("backup").asString();
      Path leases = Path.of(location, "leases");
      Files.delete(leases);
      Files.createSymbolicLink(leases, directory.resolve("nowhere"));

      ConnectionOptions connection =
          CommandLine.populateCommand(
              new ConnectionOptions(), "--server", fixture.cluster.addresses().getFirst());
      var host =
          new TestHost(
              connection.calls(connection.open()),
              () -> System.currentTimeMillis() + 60_000,
              new ArrayList<>());
      BackupScheduleRun.run(
          host, new BackupSchedule(1, location, 10_000, 10_000, false, ""), BackupState.NONE);
      try (BackupManifestStore backups =
          BackupManifestStore.open(location, BackupStorage.Access.READ, null, _ -> {})) {
        assertEquals(List.of(newest), backups.ids(), host.warnings()::toString);
      }
    }
  }

  @Test
  void aScheduleDeletesTheChunksThatAnInterruptedPruneHasLeft() throws Exception {
    String location = path("backups");
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory())) {
      Table table = fixture.client().openTable(TableSpec.consensus("t").withPartitions(1));
      table.put("a", "1");
      String old = json(fixture, "backup", location).path("backup").asString();
      table.put("a", "2");
      fixture.run("backup", location);
      Path chunk;
      try (BackupManifestStore backups =
          BackupManifestStore.open(location, BackupStorage.Access.READ, null, _ -> {})) {
        chunk = Path.of(location, backups.read(old).chunks().iterator().next().file());
      }
      Files.delete(Path.of(location, RepositoryLayout.manifest(old)));
      assertTrue(Files.exists(chunk));

      ConnectionOptions connection =
          CommandLine.populateCommand(
              new ConnectionOptions(), "--server", fixture.cluster.addresses().getFirst());
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
      var host =
          new TestHost(
              connection.calls(connection.open()),
              () -> System.currentTimeMillis() + 60_000,
              new ArrayList<>(),
              () ->
                  (Files.exists(chunk) || hasLease(location)) && System.nanoTime() - deadline < 0);
      BackupScheduleRun.run(
          host, new BackupSchedule(1, location, 3_600_000, 10_000, false, ""), BackupState.NONE);
      assertFalse(Files.exists(chunk), host.warnings()::toString);
    }
  }

  private static boolean hasLease(String location) {
    String[] leases = Path.of(location, RepositoryLayout.LEASES).toFile().list();
    return leases != null && leases.length > 0;
  }

  private record TestHost(
      ClusterClient client, LongSupplier clock, List<String> warnings, BooleanSupplier runs)
      implements BackupScheduleHost {
    TestHost(ClusterClient client, LongSupplier clock, List<String> warnings) {
      this(client, clock, warnings, () -> true);
    }

    @Override
    public String name() {
      return "n1";
    }

    @Override
    public ClusterClient connect(Priority priority) {
      return client;
    }

    @Override
    public boolean isCurrent() {
      return runs.getAsBoolean();
    }

    @Override
    public long millis() {
      return clock.getAsLong();
    }

    @Override
    public void info(String line) {}

    @Override
    public void warn(String line) {
      warnings.add(line);
    }
  }

  @Test
  void aScheduleThatTheNodesCannotRunIsNotLeftInPlace() {
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory())) {
      Run run =
          fixture.attempt(
              "backup", "schedule", "set", "--to", path("b"), "--key-file", path("key"));
      assertEquals(1, run.exit(), run.err());
      assertTrue(run.err().contains("does not exist"), run.err());
      assertTrue(fixture.run("backup", "schedule", "show").out().contains("no backup schedule"));
    }
  }

  @Test
  void aRetentionPeriodShorterThanTheIntervalIsRejected() {
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory())) {
      Run run = fixture.attempt("backup", "schedule", "set", "--to", path("b"), "--keep", "6m");
      assertEquals(2, run.exit(), run.err());
      assertTrue(run.err().contains("minutes"), run.err());
    }
  }

  @Test
  void aRejectedScheduleReportsThatThePreviousOneStartsANewBaseBackup() {
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory())) {
      fixture.run("backup", "schedule", "set", "--to", path("a"), "--continuous");
      Run run =
          fixture.attempt(
              "backup", "schedule", "set", "--to", path("b"), "--key-file", path("key"));
      assertEquals(1, run.exit(), run.err());
      assertTrue(run.err().contains("starts a new base backup"), run.err());
    }
  }

  @Test
  void anIncrementalBackupReadsOnlyTheChangedItemsAndRestoresAll() throws IOException {
    String location = path("backups");
    Path file = directory.resolve("items.jsonl");
    Files.write(file, IntStream.range(0, 10_000).mapToObj(i -> "{\"id\":\"k" + i + "\"}").toList());
    try (RestoreFixture fixture = new RestoreFixture(EmbeddedConfig.inMemory())) {
      fixture.run("backup", "track", "on");
      List<Table> tables =
          Stream.of(TableSpec.consensus("a"), TableSpec.leaderless("b").lastWriterWins())
              .map(fixture.client()::openTable)
              .toList();
      List<String> names = List.of("a", "b");
      names.forEach(name -> fixture.run("import", name, file.toString(), "--key", "id"));
      assertEquals(20_000, json(fixture, "backup", location).path("readItems").asInt());
      for (Table table : tables) {
        table.put("k1", "changed");
        table.delete("k2");
        table.put("new", "added");
      }
      assertEquals(6, json(fixture, "backup", location).path("readItems").asInt());
      for (String name : names) {
        fixture.run("restore", location, name, "--as", name + "-copy");
        assertEquals(fixture.items(name), fixture.items(name + "-copy"));
      }
      JsonNode full = json(fixture, "backup", location, "a", "--full");
      assertEquals(10_000, full.path("readItems").asInt());
    }
  }
}
