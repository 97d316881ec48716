package dev.gamut.commands.scale;

import dev.gamut.base.Text;
import dev.gamut.client.ReadOptions;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.model.StrategyKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/// Loads one table, runs the whole-table jobs on it, and verifies their results. The cost of a job
/// is the CPU time of the nodes and the command, including the compaction that follows it.
final class TableJobMeasurement {
  private static final Duration INDEX_TIMEOUT = Duration.ofHours(1);

  private final ScaleTestCluster testbed;
  private final ScaleTestReport report;
  private final String table;
  private final int items;
  private final Map<ScaleTestStep, Double> microsPerItem = new EnumMap<>(ScaleTestStep.class);

  private interface Job {
    void run() throws IOException, InterruptedException;
  }

  TableJobMeasurement(ScaleTestCluster testbed, ScaleTestReport report, String table, int items) {
    this.testbed = testbed;
    this.report = report;
    this.table = table;
    this.items = items;
  }

  /// Creates the table and leaves it loaded, without an index.
  ///
  /// @return the cost of each job in microseconds per item
  Map<ScaleTestStep, Double> run(StrategyKind strategy, Set<ScaleTestStep> steps)
      throws IOException, InterruptedException {
    testbed.createTable(table, strategy);
    load();
    if (steps.contains(ScaleTestStep.COUNT)) {
      measure(ScaleTestStep.COUNT, () -> requireCount(table));
    }
    if (steps.contains(ScaleTestStep.BACKUP) || steps.contains(ScaleTestStep.RESTORE)) {
      backUp(steps.contains(ScaleTestStep.RESTORE));
    }
    if (steps.contains(ScaleTestStep.INDEX)) {
      index();
    }
    if (steps.contains(ScaleTestStep.CONVERT)) {
      measure(
          ScaleTestStep.CONVERT, () -> testbed.run("table", "alter", table, "--partitions", "12"));
      testbed.verify(table, items, ReadOptions.DEFAULT);
    }
    // Last, because it overwrites a larger share of the small table than of the large one.
    if (steps.contains(ScaleTestStep.STEADY)) {
      new SteadyStateMeasurement(testbed, report, table, items).run();
    }
    return microsPerItem;
  }

  private void load() throws IOException, InterruptedException {
    ScaleTestWriter writer = testbed.writer(table);
    measure(ScaleTestStep.LOAD, () -> writer.put(0, items));
    writer.check(report, "load");
  }

  private void requireCount(String name) throws IOException, InterruptedException {
    long count = testbed.run("count", name).path("items").asLong();
    if (count != items) {
      throw new IOException(Text.format("%s has %,d items instead of %,d", name, count, items));
    }
  }

  private void backUp(boolean isRestored) throws IOException, InterruptedException {
    Path backups = testbed.directory().resolve("backups-" + table);
    String location = backups.toString();
    measure(ScaleTestStep.BACKUP, () -> testbed.run("backup", location, table));
    if (isRestored) {
      String copy = table + "-restored";
      measure(ScaleTestStep.RESTORE, () -> testbed.run("restore", location, table, "--as", copy));
      testbed.verify(copy, items, ReadOptions.DEFAULT);
      testbed.gamut().dropTable(copy);
    }
    Folders.delete(backups);
  }

  private void index() throws IOException, InterruptedException {
    String index = ScaleTestDataset.GROUP_FIELD;
    measure(ScaleTestStep.INDEX, () -> buildIndex(index));
    long found = testbed.gamut().table(table).query(index).equalTo(7).stream().count();
    long expected =
        IntStream.range(0, items).filter(item -> item % ScaleTestDataset.GROUPS == 7).count();
    if (found != expected) {
      throw new IOException(Text.format("the index found %,d of %,d items", found, expected));
    }
    testbed.gamut().table(table).dropIndex(index);
  }

  private void buildIndex(String index) throws IOException, InterruptedException {
    testbed.gamut().table(table).createIndex(index, ScaleTestDataset.GROUP_FIELD);
    long deadline = System.nanoTime() + INDEX_TIMEOUT.toNanos();
    while (System.nanoTime() - deadline < 0) {
      testbed.usage().awaitIdle();
      JsonNode listed = testbed.run("index", "list", table).path("indexes").path(0);
      if (listed.path("state").asString().equals("ready")) {
        return;
      }
    }
    throw new IOException("the index of " + table + " was not built within an hour");
  }

  private void measure(ScaleTestStep step, Job job) throws IOException, InterruptedException {
    String name = Text.label(step);
    NodeUsage usage = testbed.usage();
    usage.awaitIdle();
    testbed.report().progress(table + ": " + name);
    double cpuBefore = usage.cpuSeconds() + NodeUsage.commandCpuSeconds();
    long began = System.nanoTime();
    job.run();
    report.add(table, name + ": duration", (System.nanoTime() - began) / 1e9, "s");
    usage.awaitIdle();
    double cpuSeconds = usage.cpuSeconds() + NodeUsage.commandCpuSeconds() - cpuBefore;
    microsPerItem.put(step, cpuSeconds * 1e6 / items);
    report.add(table, name + ": CPU per item", cpuSeconds * 1e6 / items, "µs");
    report.add(table, name + ": peak resident memory so far", usage.peakMebibytes(), "MiB");
  }
}
