package dev.gamut.commands.scale;

import dev.gamut.base.Text;
import dev.gamut.cli.local.LocalCluster;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.commands.faults.FaultTestCliRunner;
import dev.gamut.model.StrategyKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Runs the steps of `gamut scale-test` on a temporary three-node cluster.
///
/// @param items the size of each strategy's table
record ScaleRun(
    List<StrategyKind> strategies, Set<ScaleTestStep> steps, int items, int memoryMebibytes) {
  private static final double GROWTH_MAX = 1.5;

  /// With fewer, the JIT compilers still take most of the CPU time during the next table's load.
  private static final int WARM_UP_ITEMS_MIN = 50_000;

  private static final Duration COMMAND_TIMEOUT = Duration.ofHours(6);

  /// No command may need more, whatever the size of the table.
  private static final String COMMAND_HEAP = "-Xmx256m";

  /// The client stays in the first site. The last one is wiped, and rejects the requests of its
  /// clients until it is rebuilt.
  private static final List<String> SITES = List.of("east", "north", "west");

  /// A failed step ends the run, and is recorded in the report.
  ///
  /// @throws IOException if the cluster does not start
  void run(Path directory, ScaleTestReport report) throws IOException, InterruptedException {
    try (ScratchCluster cluster = start(directory.resolve("cluster"))) {
      LocalCluster local = cluster.cluster();
      String[] addresses =
          local.nodes().stream().map(node -> node.member().frameAddress()).toArray(String[]::new);
      FaultTestCliRunner cli =
          new FaultTestCliRunner(
              local.folder(), directory, FaultTestCliRunner.TIMEOUT, COMMAND_TIMEOUT, COMMAND_HEAP);
      try (Gamut gamut = Gamut.connect(ClientOptions.of(addresses).inSite(SITES.getFirst()))) {
        run(new ScaleTestCluster(directory, cluster, gamut, cli, new NodeUsage(local), report));
      } catch (IOException | GamutException failure) {
        report.error(Objects.toString(failure.getMessage()));
      }
    }
  }

  private ScratchCluster start(Path directory) throws IOException, InterruptedException {
    return strategies.contains(StrategyKind.MULTI_LEADER)
        ? ScratchCluster.startSites(directory, SITES, memoryMebibytes)
        : ScratchCluster.start(directory, 3, memoryMebibytes);
  }

  private void run(ScaleTestCluster testbed) throws IOException, InterruptedException {
    Map<String, StrategyKind> tables = new LinkedHashMap<>();
    for (StrategyKind strategy : strategies) {
      // The baseline directly precedes its large table, so that both share the stores with the
      // same other tables.
      int warmUpItems = Math.max(items / 100, Math.min(items, WARM_UP_ITEMS_MIN));
      runAndDrop(testbed, new ScaleTestReport(_ -> {}), strategy, warmUpItems);
      Map<ScaleTestStep, Double> baseline =
          runAndDrop(testbed, testbed.report(), strategy, items / 10);
      tables.put(runLarge(testbed, strategy, baseline), strategy);
    }
    double peakMebibytes = testbed.usage().peakMebibytes();
    if (steps.contains(ScaleTestStep.REBUILD)) {
      peakMebibytes = Math.max(peakMebibytes, rebuild(testbed, tables));
    }
    testbed
        .report()
        .require("cluster", "peak resident memory", peakMebibytes, "MiB", memoryMebibytes);
  }

  private Map<ScaleTestStep, Double> runAndDrop(
      ScaleTestCluster testbed, ScaleTestReport report, StrategyKind strategy, int count)
      throws IOException, InterruptedException {
    String table = tableName(strategy, count);
    Map<ScaleTestStep, Double> costs =
        new TableJobMeasurement(testbed, report, table, count).run(strategy, steps);
    testbed.gamut().dropTable(table);
    return costs;
  }

  private String runLarge(
      ScaleTestCluster testbed, StrategyKind strategy, Map<ScaleTestStep, Double> baseline)
      throws IOException, InterruptedException {
    String table = tableName(strategy, items);
    ScaleTestReport report = testbed.report();
    Map<ScaleTestStep, Double> costs =
        new TableJobMeasurement(testbed, report, table, items).run(strategy, steps);
    costs.forEach(
        (step, micros) -> {
          double growth = micros / Objects.requireNonNull(baseline.get(step));
          String name = Text.label(step) + ": growth of CPU per item";
          report.require(table, name, growth, "times", GROWTH_MAX);
        });
    if (steps.contains(ScaleTestStep.GET)) {
      new PointReadMeasurement(testbed, table, items).run();
    }
    if (steps.contains(ScaleTestStep.ARCHIVE)) {
      new ArchivingMeasurement(testbed, table, items).run();
    }
    if (steps.contains(ScaleTestStep.RECLAIM)) {
      new ReclamationMeasurement(testbed, strategy, items / 10).run();
    }
    return table;
  }

  /// A local table has no second replica to rebuild from, so it is dropped first.
  private double rebuild(ScaleTestCluster testbed, Map<String, StrategyKind> tables)
      throws IOException, InterruptedException {
    String local = tableName(StrategyKind.LOCAL, items);
    if (tables.remove(local) != null) {
      testbed.gamut().dropTable(local);
    }
    return tables.isEmpty() ? 0 : new RebuildMeasurement(testbed, tables, items).run();
  }

  private static String tableName(StrategyKind strategy, int count) {
    return strategy.label() + "-" + count;
  }
}
