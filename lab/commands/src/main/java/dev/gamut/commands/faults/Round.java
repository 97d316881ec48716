package dev.gamut.commands.faults;

import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.commands.faults.client.FaultTestClients;
import dev.gamut.commands.faults.workload.FaultTestFindings;
import dev.gamut.commands.faults.workload.FaultTestTableContents;
import dev.gamut.commands.faults.workload.Workload;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;

/// One pass through all actions, on new tables, followed by all checks. Nothing of a round is
/// needed afterwards, so the length of a run affects neither memory nor disk use.
public final class Round {
  private static final Duration PROGRESS_TIMEOUT = Duration.ofMinutes(2);

  /// Some operator tasks need all nodes. The pause before a fault grows by this much with each
  /// fault of a round, so that they finish on a slow machine too.
  private static final int CALM_STEP_MILLIS = 1_000;

  private static final int CALM_JITTER_MILLIS = 3_000;

  private final FaultTestCluster cluster;
  private final FaultTestClients clients;
  private final FaultTestFindings findings;
  private final Path directory;
  private final Consumer<String> progress;
  private final List<Workload> workloads;
  private final FaultTestTables tables;
  private final FaultTestCliRunner cli;
  private final FaultTestBackups backups;
  private final Lock unreplicatedWrites = new ReentrantLock(true);

  /// Only the thread that injects faults uses this.
  private long faults;

  /// @param directory receives the histories, the backups and the output of commands
  Round(
      FaultTestCluster cluster,
      FaultTestClients clients,
      List<Workload> workloads,
      FaultTestFindings findings,
      Path directory,
      Duration taskTimeout,
      Consumer<String> progress) {
    this.cluster = cluster;
    this.clients = clients;
    this.findings = findings;
    this.directory = directory;
    this.progress = progress;
    this.workloads = workloads;
    tables = new FaultTestTables(clients.gamut());
    cli = new FaultTestCliRunner(cluster.local().folder(), directory, taskTimeout, taskTimeout);
    backups = new FaultTestBackups(cli, directory.resolve("backups"));
  }

  public FaultTestCluster cluster() {
    return cluster;
  }

  public List<Workload> workloads() {
    return workloads;
  }

  public FaultTestTables tables() {
    return tables;
  }

  public FaultTestCliRunner cli() {
    return cli;
  }

  public FaultTestBackups backups() {
    return backups;
  }

  /// Held while a table acknowledges writes that only one node has, and while a disk is wiped. The
  /// two together would lose data by design.
  public Lock unreplicatedWrites() {
    return unreplicatedWrites;
  }

  /// Waits until the replicas of a node that was wiped earlier are complete again. A cluster of
  /// three nodes does not survive the loss of two disks.
  public void awaitRebuilt() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + cli.taskTimeout().toNanos();
    while (true) {
      JsonNode health = cli.succeed("status").json().path("health");
      // The summary lists the backup schedule last, and it has no bearing on the replicas.
      if (health.path("state").asString().equals("healthy")
          || health
              .path("what")
              .asString()
              .matches("(the backup schedule|a scheduled backup) .*")) {
        cli.awaitLongTasks(); // A task may have become long during this wait.
        return;
      }
      if (System.nanoTime() - deadline >= 0) {
        throw new IOException("the cluster does not become healthy: " + health);
      }
      Thread.sleep(Duration.ofSeconds(2));
    }
  }

  public void report(String message) {
    progress.accept(message);
  }

  void verify(FaultTestTableContents contents) {
    workloads.forEach(workload -> workload.verify(contents));
  }

  void run(List<FaultTestAction> actions, SplittableRandom random)
      throws IOException, InterruptedException, HistoryFormatException {
    prepare();
    FaultTestArchive archive = new FaultTestArchive(this, findings, directory);
    archive.start();
    List<Workload.User> users = workloads.stream().flatMap(each -> each.users().stream()).toList();
    try (FaultTestLoad load = new FaultTestLoad(users, findings, random)) {
      load.requireProgress(PROGRESS_TIMEOUT);
      new FaultTestSchedule(this::perform, findings).run(actions, random);
      cluster.requireNodesRunning();
      load.requireProgress(PROGRESS_TIMEOUT);
      load.stop();
    } finally {
      report("checking the histories");
      for (Workload workload : workloads) {
        workload.checkHistory(directory);
      }
    }
    FaultTestTableContents contents = settledContents();
    verify(contents);
    // After a violation the tables are evidence, and must not be replaced.
    if (findings.violationCount() == 0) {
      archive.stop();
      new FaultTestFinalRestore(this, findings).run(contents);
      archive.verify(contents, random);
    }
  }

  private void prepare() throws IOException, InterruptedException {
    tables.dropAll();
    clients.renewClientId();
    for (Workload workload : workloads) {
      for (TableSpec spec : workload.tables()) {
        tables.create(spec);
      }
      workload.load();
    }
  }

  private void perform(FaultTestAction action, RandomGenerator random)
      throws IOException, InterruptedException {
    if (action.isFault()) {
      faults++;
      Thread.sleep(faults * CALM_STEP_MILLIS + random.nextInt(CALM_JITTER_MILLIS));
      cli.awaitLongTasks();
      cluster.requireNodesRunning();
    }
    action.perform(this, random);
  }

  /// Scans are not snapshots, and a write with an unknown outcome can still be applied during one.
  /// No write restores an earlier state, so two equal scans in a row are a snapshot.
  private FaultTestTableContents settledContents() throws IOException, InterruptedException {
    long now = System.nanoTime();
    Map<String, Map<String, List<String>>> items = tables.scanAll();
    while (System.nanoTime() - now < PROGRESS_TIMEOUT.toNanos()) {
      Map<String, Map<String, List<String>>> again = tables.scanAll();
      if (again.equals(items)) {
        return new FaultTestTableContents("the cluster", items, now, now);
      }
      items = again;
    }
    throw new IOException("the tables keep changing although all clients have stopped");
  }
}
