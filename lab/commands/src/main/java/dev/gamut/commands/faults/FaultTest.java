package dev.gamut.commands.faults;

import dev.gamut.base.Text;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.commands.faults.action.AddAndRemoveNode;
import dev.gamut.commands.faults.action.BackUp;
import dev.gamut.commands.faults.action.MigrateStrategies;
import dev.gamut.commands.faults.action.NodeOutage;
import dev.gamut.commands.faults.action.Prune;
import dev.gamut.commands.faults.action.Repartition;
import dev.gamut.commands.faults.action.Restore;
import dev.gamut.commands.faults.action.WipeNode;
import dev.gamut.commands.faults.client.Clients;
import dev.gamut.commands.faults.workload.Attachments;
import dev.gamut.commands.faults.workload.Bank;
import dev.gamut.commands.faults.workload.Carts;
import dev.gamut.commands.faults.workload.Findings;
import dev.gamut.commands.faults.workload.Jobs;
import dev.gamut.commands.faults.workload.Orders;
import dev.gamut.commands.faults.workload.Prices;
import dev.gamut.commands.faults.workload.Shipments;
import dev.gamut.commands.faults.workload.Workload;
import dev.gamut.iosystem.program.Programs.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The end-to-end fault test: runs [Round]s on one cluster of real processes, until the time is up
/// or a round finds a violation. Each round has these steps:
///
///     prepare   create and load new tables for each workload
///     disturb   perform all faults and operator tasks while clients run the workloads
///     check     check the clients' histories, and then the final contents of the tables
///     recover   if nothing was violated, restore the tables and the cluster from a backup
///               ([Recovery])
///
/// A round needs nothing from earlier rounds, so a longer run uses no more memory or disk space.
/// The files of a failed round are retained. To cover a new feature, add an entry to [#ACTIONS] or
/// [#workloads].
///
/// See `lab/commands/README.md`.
final class FaultTest {
  static final List<Action> ACTIONS =
      List.of(
          NodeOutage.kill(),
          NodeOutage.pause(),
          NodeOutage.partition(),
          new WipeNode(),
          new AddAndRemoveNode(),
          new Repartition("convert-bank", Bank.TABLES, List.of("consensus", "single-leader")),
          new Repartition("convert-orders", Orders.TABLES, List.of("consensus", "single-leader")),
          new Repartition("convert-prices", List.of(Prices.TABLE), List.of("consensus")),
          new MigrateStrategies("convert-carts", Carts.TABLE),
          new BackUp(),
          new Prune(),
          new Restore());

  private static final List<String> REDIS_DATABASES =
      Stream.concat(Bank.TABLES.stream(), Stream.of(Prices.TABLE, Jobs.TABLE)).toList();

  /// @param dataMebibytes the size of the [Attachments]
  /// @param isSecure whether the cluster uses TLS and access control
  /// @param isContract whether to run [ContractRounds] instead
  record Options(List<Action> actions, int dataMebibytes, boolean isSecure, boolean isContract) {}

  private final Path directory;
  private final Options options;
  private final ResourceUse resources = new ResourceUse();
  private final Consumer<String> progress;
  private final Findings findings;
  private int rounds;

  /// @param directory must be empty
  FaultTest(Path directory, Options options, Consumer<String> progress) {
    this.directory = directory;
    this.options = options;
    this.progress = progress;
    findings = new Findings(progress);
  }

  private List<Workload> workloads(Clients clients) {
    return List.of(
        new Bank(clients, findings),
        new Orders(clients, findings),
        new Prices(clients, findings),
        new Carts(clients, findings),
        new Jobs(clients, findings),
        new Shipments(clients, findings),
        new Attachments(clients, findings, options.dataMebibytes()));
  }

  Findings findings() {
    return findings;
  }

  ResourceUse resources() {
    return resources;
  }

  int rounds() {
    return rounds;
  }

  /// Runs at least one round, and always finishes the current one.
  void run(Duration duration, long seed, int firstPort) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + duration.toNanos();
    SplittableRandom random = new SplittableRandom(seed);
    if (options.isContract()) {
      rounds =
          new ContractRounds(directory, options.isSecure(), findings, resources, progress)
              .run(duration, random, firstPort);
      return;
    }
    boolean isLong = duration.isPositive();
    Path nodes = directory.resolve("cluster");
    try (TestCluster cluster =
            new TestCluster(
                nodes, firstPort, REDIS_DATABASES, new TestCluster.Options(isLong, isLong, false));
        Clients clients =
            new Clients(
                cluster.addresses(),
                cluster::nextEndpoint,
                REDIS_DATABASES,
                options.isSecure() ? cluster.secure(directory) : null);
        ResourceSampler _ = new ResourceSampler(cluster, resources)) {
      cluster.refresh();
      do {
        runRound(cluster, clients, random.split());
      } while (findings.violationCount() == 0 && System.nanoTime() - deadline < 0);
    }
    resources.verify(findings);
  }

  private void runRound(TestCluster cluster, Clients clients, SplittableRandom random)
      throws IOException, InterruptedException {
    rounds++;
    progress.accept("round " + rounds);
    Path files = Files.createDirectory(directory.resolve("round-" + rounds));
    Duration taskTimeout = Cli.timeoutFor(options.dataMebibytes());
    try {

      new Round(cluster, clients, workloads(clients), findings, files, taskTimeout, progress)
          .run(options.actions(), random);
    } catch (IOException | HistoryFormatException | RuntimeException e) {
      findings.failure("round-failed", "round " + rounds, e);
    }
    if (findings.violationCount() == 0) {
      Folders.delete(files);

      progress.accept(
          Text.format(
              "round %d passed; %,d writes acknowledged so far; a node used up to %s",
              rounds, findings.countOf("writes acknowledged"), resources.endRound()));
    }
  }
}
