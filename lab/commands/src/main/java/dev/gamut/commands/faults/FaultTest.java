package dev.gamut.commands.faults;

import dev.gamut.base.Text;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.commands.faults.action.AddAndRemoveNode;
import dev.gamut.commands.faults.action.BackupAction;
import dev.gamut.commands.faults.action.MigrateStrategies;
import dev.gamut.commands.faults.action.NodeOutage;
import dev.gamut.commands.faults.action.PruneAction;
import dev.gamut.commands.faults.action.RepartitionAction;
import dev.gamut.commands.faults.action.RestoreAction;
import dev.gamut.commands.faults.action.WipeNode;
import dev.gamut.commands.faults.client.FaultTestClients;
import dev.gamut.commands.faults.workload.BankWorkload;
import dev.gamut.commands.faults.workload.BulkDataWorkload;
import dev.gamut.commands.faults.workload.CartWorkload;
import dev.gamut.commands.faults.workload.CheckoutWorkload;
import dev.gamut.commands.faults.workload.FaultTestFindings;
import dev.gamut.commands.faults.workload.JobQueueWorkload;
import dev.gamut.commands.faults.workload.PriceListWorkload;
import dev.gamut.commands.faults.workload.ShipmentWorkload;
import dev.gamut.commands.faults.workload.Workload;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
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
///               ([FaultTestFinalRestore])
///
/// A round needs nothing from earlier rounds, so a longer run uses no more memory or disk space.
/// The files of a failed round are retained. To cover a new feature, add an entry to [#ACTIONS] or
/// [#workloads].
///
/// See `lab/commands/README.md`.
final class FaultTest {
  static final List<FaultTestAction> ACTIONS =
      List.of(
          NodeOutage.kill(),
          NodeOutage.pause(),
          NodeOutage.partition(),
          new WipeNode(),
          new AddAndRemoveNode(),
          new RepartitionAction(
              "convert-bank", BankWorkload.TABLES, List.of("consensus", "single-leader")),
          new RepartitionAction(
              "convert-orders", CheckoutWorkload.TABLES, List.of("consensus", "single-leader")),
          new RepartitionAction(
              "convert-prices", List.of(PriceListWorkload.TABLE), List.of("consensus")),
          new MigrateStrategies("convert-carts", CartWorkload.TABLE),
          new BackupAction(),
          new PruneAction(),
          new RestoreAction());

  private static final List<String> REDIS_DATABASES =
      Stream.concat(
              BankWorkload.TABLES.stream(),
              Stream.of(PriceListWorkload.TABLE, JobQueueWorkload.TABLE))
          .toList();

  /// @param dataMebibytes the size of the [BulkDataWorkload]
  /// @param isSecure whether the cluster uses TLS and access control
  /// @param isContract whether to run [ContractRounds] instead
  record Options(
      List<FaultTestAction> actions, int dataMebibytes, boolean isSecure, boolean isContract) {}

  private final Path directory;
  private final Options options;
  private final ResourceUse resources = new ResourceUse();
  private final Consumer<String> progress;
  private final FaultTestFindings findings;
  private int rounds;

  /// @param directory must be empty
  FaultTest(Path directory, Options options, Consumer<String> progress) {
    this.directory = directory;
    this.options = options;
    this.progress = progress;
    findings = new FaultTestFindings(progress);
  }

  private List<Workload> workloads(FaultTestClients clients) {
    return List.of(
        new BankWorkload(clients, findings),
        new CheckoutWorkload(clients, findings),
        new PriceListWorkload(clients, findings),
        new CartWorkload(clients, findings),
        new JobQueueWorkload(clients, findings),
        new ShipmentWorkload(clients, findings),
        new BulkDataWorkload(clients, findings, options.dataMebibytes()));
  }

  FaultTestFindings findings() {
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
    try (FaultTestCluster cluster =
            new FaultTestCluster(
                nodes,
                firstPort,
                REDIS_DATABASES,
                new FaultTestCluster.Options(isLong, isLong, false));
        FaultTestClients clients =
            new FaultTestClients(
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

  private void runRound(FaultTestCluster cluster, FaultTestClients clients, SplittableRandom random)
      throws IOException, InterruptedException {
    rounds++;
    progress.accept("round " + rounds);
    Path files = Files.createDirectory(directory.resolve("round-" + rounds));
    Duration taskTimeout = FaultTestCliRunner.timeoutFor(options.dataMebibytes());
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
