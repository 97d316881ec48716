package dev.gamut.simulation.backup;

import static java.util.Objects.requireNonNull;

import dev.gamut.backup.archive.BackupScheduleRun;
import dev.gamut.backup.read.BackupJob;
import dev.gamut.backup.repository.BackupRetentionPolicy;
import dev.gamut.backup.repository.ChunkWriter;
import dev.gamut.backup.repository.PruneRun;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.TestMode;
import dev.gamut.base.Text;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.io.BatonSteps;
import dev.gamut.jobs.TableJobSupervisor;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.model.BackupSchedule;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.node.Node;
import dev.gamut.simulation.backup.BackupWriteHistory.Period;
import dev.gamut.simulation.cluster.RunReport;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.cluster.Simulation;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.nemesis.DamagePolicy;
import dev.gamut.simulation.nemesis.Nemesis;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.BackupChange;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Runs backups, a backup schedule, prunes and restores concurrently with writes and faults.
///
/// The real code runs, with the clocks and threads of a simulated platform. Clients write to tables
/// of random strategies, while an operator renames, migrates, restores and replaces them. In
/// addition to cluster faults, commands are killed or paused, repository requests fail, and leases
/// expire early. The run checks that:
///
/// - every reported backup and restore point has the preceding writes, and stays readable for as
///   long as the retention policy requires;
/// - a restored table has the items, expiration times, indexes and fencing tokens of its backup;
/// - a final prune leaves no replaced backup, unused chunk or lease.
///
/// It omits clock jumps, disk corruption, directories, S3, encryption and restores into another
/// cluster.
public final class BackupSimulation implements Simulation, SimulatedServerCluster.Setup {
  private static final long SECOND = 1_000_000_000L;

  private final SimulatedWorld world;
  private final RandomSource random;
  private final int nodes;
  private final SimulatedServerCluster cluster;
  private final BackupWriteHistory history = new BackupWriteHistory();
  private final BackupWriteLoad load = new BackupWriteLoad(history);
  private final List<BackupSimulationData> datasets = new ArrayList<>();
  private final List<SimulatedMachine> background = new ArrayList<>();
  private final SimulatedRepository repository;
  private final RepositoryChecks checks;
  private final SimulatedCommandRunner commands;
  private final BackupTableOperator operator;
  private final double interruptionRate;
  private final BackupSchedule schedule;
  private final boolean isScheduled;
  private @Nullable Catalog latest;

  /// Rises when the lock of the schedule passes to the other of two machines.
  private int scheduleTerm;

  public BackupSimulation(long seed) {
    random = new SeededRandom(seed).purpose("backup");
    // The guarantees exempt the order of backups from clock jumps.
    world =
        new SimulatedWorld(
            seed, FaultMix.drawn(random).without(FaultKind.CLOCK_JUMPED, FaultKind.CLOCK_STROBED));
    nodes = random.chance(0.8) ? 3 : 4;
    cluster = new SimulatedServerCluster(world, nodes, this);
    interruptionRate = random.below(4) * 0.001;
    isScheduled = random.chance(0.7);
    long keepMillis = isScheduled && random.chance(0.6) ? random.between(1, 5_000) : 0;
    schedule =
        new BackupSchedule(
            1,
            "memory",
            BackupSchedule.EVERY_MILLIS_MIN,
            keepMillis,
            isScheduled && random.chance(0.85),
            "");
    repository = new SimulatedRepository(world, random.below(3) * 0.002);
    checks =
        new RepositoryChecks(
            repository, history, () -> keepMillis == 0 ? 0 : world.wallMillis() - keepMillis);
    commands = new SimulatedCommandRunner(world);
    operator = new BackupTableOperator(world, commands, history, this::latestCatalog);
  }

  @Override
  public SimulatedWorld world() {
    return world;
  }

  @Override
  public List<String> preferredPoints() {
    return List.of("backup.", "restore.");
  }

  @Override
  public String siteOf(NodeId node) {
    return "site" + node.value() % (nodes == 3 ? 3 : 2);
  }

  /// Runs the workers for migrations and global indexes, on one node to save time.
  @Override
  public void started(SimulatedProcess process, Node node) {
    if (node.self().value() > 1) {
      return;
    }
    ClientCore client =
        new SimulatedCommand(process, config().withSite(siteOf(node.self())), 0).core();
    new TableJobSupervisor(
            new JobContext(
                client::submit,
                process.loops().getFirst(),
                process.clock(),
                process.entropy(),
                process.machine().name(),
                3_000,
                64 << 10))
        .start();
  }

  private ClientConfig config() {
    return ClientConfig.of(cluster.addresses());
  }

  private Catalog latestCatalog() {
    for (int i = 1; i <= nodes; i++) {
      Node node = cluster.node(new NodeId(i));
      if (node != null && (latest == null || node.catalog().version() > latest.version())) {
        latest = node.catalog();
      }
    }
    return requireNonNull(latest);
  }

  @Override
  public RunReport run() {
    TestMode.require("a simulated run");
    return BatonSteps.onVirtualThread(
        () -> {
          String failure = null;
          try {
            start();
            injectFaults();
            finish();
          } catch (IOException | RuntimeException | Error e) {
            failure = RunReport.describe(e);
          }
          String description =
              Text.format("%d nodes, %s, %d restores", nodes, checks, operator.restores());
          RunReport report =
              RunReport.of(world, description, failure, load.sent(), load.acknowledged());
          world.end();
          return report;
        });
  }

  private void start() {
    world.takeChances(false);
    cluster.decodeMessages();
    cluster.start();
    world
        .addClient("operator", 1)
        .start(
            process ->
                commands.started(new SimulatedCommand(process, config(), 3 * interruptionRate)));
    operator.apply(
        isScheduled
            ? new BackupChange.SetSchedule(schedule)
            : new BackupChange.TrackChanges(random.chance(0.8)));
    Invariant.check(
        world.runUntil(() -> !Member.sites(latestCatalog().members()).containsKey(""), 60 * SECOND),
        "liveness: the nodes register their sites");
    for (int left = 2 + random.below(2); left > 0; left--) {
      datasets.add(operator.create());
    }
    commands.run(
        "fill the tables",
        command -> {
          for (int key = 0; key < BackupSimulationData.KEYS - 2; key++) {
            for (BackupSimulationData data : datasets) {
              load.write(command, data, BackupSimulationData.key(key));
            }
          }
        });
    for (int i = 0; i < 2; i++) {
      int turn = i;
      repeat("writer" + i, config().withSite("site" + i), 0, 300, this::write);
      if (isScheduled) {
        repeat(
            "schedule" + i,
            config(),
            interruptionRate / 2,
            500,
            command -> runSchedule(command, turn));
      }
    }
    repeat("backup", config(), interruptionRate, isScheduled ? 6_000 : 2_000, this::backUpAtRandom);
    if (schedule.keepMillis() == 0) {
      int keep = 1 + random.below(3);
      boolean forgets = !isScheduled && random.chance(0.5);
      repeat("prune", config(), interruptionRate, 4_000, command -> prune(command, keep, forgets));
    }
    readStatus();
    world.runFor(SECOND);
  }

  /// Adds a machine that repeats some work until the final checks.
  private void repeat(
      String name,
      ClientConfig config,
      double interruptions,
      long pauseMillisMax,
      SimulatedCommand.Work work) {
    background.add(world.addClient(name, 1));
    background
        .getLast()
        .start(
            process -> {
              SimulatedCommand command = new SimulatedCommand(process, config, interruptions);
              command
                  .platform()
                  .start(
                      () -> {
                        while (process.isAlive()) {
                          var _ = command.attempt(work);
                          command.platform().sleep(random.between(1, pauseMillisMax));
                        }
                      });
            });
  }

  private BackupSimulationData anyDataset() {
    return datasets.get(random.below(datasets.size()));
  }

  /// Prefers some tables and keys, so that others stay unchanged between backups.
  private void write(SimulatedCommand command) {
    load.write(
        command,
        random.chance(0.1) ? anyDataset() : datasets.get(random.below(2)),
        BackupSimulationData.key(random.below(random.chance(0.5) ? 3 : BackupSimulationData.KEYS)));
  }

  private void runSchedule(SimulatedCommand command, int turn) throws InterruptedException {
    int term = scheduleTerm;
    if (term % 2 == turn) {
      boolean[] hasReturned = {false};
      BackupScheduleRun.run(
          new SimulatedScheduleHost(
              command, repository, checks, () -> term == scheduleTerm && !hasReturned[0]),
          schedule,
          latestCatalog().backups());
      hasReturned[0] = true;
    }
  }

  private void readStatus() {
    checks.pointReported(latestCatalog().backups().status().pointMillis());
    world.after(SECOND / 10, this::readStatus);
  }

  private void backUpAtRandom(SimulatedCommand command) throws IOException, InterruptedException {
    backUp(
        command,
        new BackupJob.Options(
            random.chance(0.2) ? List.of(anyDataset().name) : List.of(),
            false,
            random.chance(0.1),
            random.chance(0.3) ? ChunkWriter.Verify.values()[random.below(2)] : null));
  }

  private void backUp(SimulatedCommand command, BackupJob.Options options)
      throws IOException, InterruptedException {
    long startMillis = world.wallMillis();
    BackupJob.Done done =
        new BackupJob(
                command, command.platform(), repository.open(command), options, command::progress)
            .run(BackupJob.Owner.NONE);
    command.progress("stored " + done.id());
    checks.backupReported(done.id(), new Period(startMillis, world.wallMillis()));
    if (!done.manifest().isComplete()) {
      throw new IOException("the backup is incomplete: " + done.manifest().missing());
    }
  }

  private PruneRun.Plan prune(SimulatedCommand command, int keep, boolean forgetsFormerTables)
      throws IOException {
    Set<String> former = history.names();
    former.removeIf(
        name -> !forgetsFormerTables || datasets.stream().anyMatch(data -> data.name.equals(name)));
    BackupRetentionPolicy.Policy policy = new BackupRetentionPolicy.Policy(keep, former, Set.of());
    checks.allow(policy);
    PruneRun.Plan plan =
        new PruneRun(repository.open(command), policy, command::progress).run(command.platform());
    command.progress("deleted " + plan.decision().removed());
    checks.checkRetention();
    return plan;
  }

  private void injectFaults() throws IOException {
    Nemesis nemesis =
        new Nemesis(
            world,
            new Nemesis.Targets(
                cluster.machines(),
                world.machines().subList(nodes, world.machines().size()),
                this::leader,
                DamagePolicy.nobody()));
    operate(nemesis);
    if (schedule.keepMillis() > 0) {
      // Ages the backups, so that the schedule prunes them.
      world.machines().forEach(machine -> machine.pause(30 * SECOND));
      world.runFor(30 * SECOND);
    }
    operate(nemesis);
  }

  private void operate(Nemesis nemesis) throws IOException {
    nemesis.start();
    long endNanos = world.nowNanos() + random.between(3, 7) * SECOND;
    world.at(endNanos, nemesis::heal);
    operator.expectHealingIn(endNanos - world.nowNanos());
    disturb();
    for (int i = 0; i < 2; i++) {
      world.runFor(random.below(2 * SECOND));
      switch (random.below(5)) {
        case 0 -> operator.rename(anyDataset());
        case 1 -> operator.migrate(anyDataset());
        default -> operator.restore(repository, checks);
      }
    }
    world.runUntil(endNanos);
  }

  private @Nullable SimulatedMachine leader() {
    return cluster.machines().stream()
        .filter(SimulatedMachine::isRunning)
        .max(Comparator.comparingInt(this::leading))
        .orElse(null);
  }

  private int leading(SimulatedMachine machine) {
    Node node = cluster.node(requireNonNull(machine.id()));
    return node == null ? 0 : node.leadershipWeight();
  }

  /// Fails the schedule over, and expires the leases of running commands.
  private void disturb() {
    if (world.isInjectingFaults()) {
      scheduleTerm += random.chance(0.02) ? 1 : 0;
      repository.advance(Duration.ofMinutes(random.chance(0.3) ? 6 : 0));

      world.after(SECOND / 4, this::disturb);
    }
  }

  private void finish() throws IOException {
    long healedMillis = world.wallMillis();
    boolean hasPoint =
        world.runUntil(
            () -> !schedule.isContinuous() || checks.lastReportedMillis() > healedMillis,
            world.nowNanos() + 60 * SECOND);
    Invariant.check(
        hasPoint, "liveness: the schedule archives a restore point: %s", latestCatalog().backups());
    background.forEach(SimulatedMachine::retire);
    operator.apply(new CatalogChange.SetFlag(BackupTableOperator.FLAG));
    commands.run("back up", command -> backUp(command, BackupJob.Options.DEFAULT));
    checks.checkAll();
    repository.advance(Duration.ofDays(8));
    commands.run(
        "prune",
        command -> {
          // The first run removes the abandoned leases, which protect backups from it.
          boolean hasRemovedBase = !prune(command, 1, true).floors().isEmpty();
          var _ = prune(command, 1, true);
          checks.checkFreed(hasRemovedBase);
        });
    checks.checkAll();
    if (random.chance(0.3)) {
      operator.restoreCluster(repository, checks, datasets);
    } else {
      operator.restore(repository, checks);
    }
    datasets.forEach(data -> operator.check(data.name));
  }
}
