package dev.gamut.commands.scale;

import dev.gamut.base.Text;
import dev.gamut.client.ReadOptions;
import dev.gamut.iosystem.program.Programs.Folders;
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
final class TableJobs {
  private static final Duration INDEX_TIMEOUT = Duration.ofHours(1);

  private final Testbed testbed;
  private final Report report;
  private final String table;
  private final int items;
  private final Map<Step, Double> microsPerItem = new EnumMap<>(Step.class);

  private interface Job {
    void run() throws IOException, InterruptedException;
  }

  TableJobs(Testbed testbed, Report report, String table, int items) {
    this.testbed = testbed;
    this.report = report;
    this.table = table;
    this.items = items;
  }

  /// Creates the table and leaves it loaded, without an index.
  ///
  /// @return the cost of each job in microseconds per item
  Map<Step, Double> run(StrategyKind strategy, Set<Step> steps)
      throws IOException, InterruptedException {
    testbed.createTable(table, strategy);
    load();
    if (steps.contains(Step.COUNT)) {
      measure(Step.COUNT, () -> requireCount(table));
    }
    if (steps.contains(Step.BACKUP) || steps.contains(Step.RESTORE)) {
      backUp(steps.contains(Step.RESTORE));
    }
    if (steps.contains(Step.INDEX)) {
      index();
    }
    if (steps.contains(Step.CONVERT)) {
      measure(Step.CONVERT, () -> testbed.run("table", "alter", table, "--partitions", "12"));
      testbed.verify(table, items, ReadOptions.DEFAULT);
    }
    return microsPerItem;
  }

  private void load() throws IOException, InterruptedException {
    Writer writer = testbed.writer(table);
    measure(Step.LOAD, () -> writer.put(0, items));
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
    measure(Step.BACKUP, () -> testbed.run("backup", location, table));
    if (isRestored) {
      String copy = table + "-restored";
      measure(Step.RESTORE, () -> testbed.run("restore", location, table, "--as", copy));
      testbed.verify(copy, items, ReadOptions.DEFAULT);
      testbed.gamut().dropTable(copy);
    }
    Folders.delete(backups);
  }

  private void index() throws IOException, InterruptedException {
    String index = Dataset.GROUP_FIELD;
    measure(Step.INDEX, () -> buildIndex(index));
    long found = testbed.gamut().table(table).query(index).equalTo(7).stream().count();
    long expected = IntStream.range(0, items).filter(item -> item % Dataset.GROUPS == 7).count();
    if (found != expected) {
      throw new IOException(Text.format("the index found %,d of %,d items", found, expected));
    }
    testbed.gamut().table(table).dropIndex(index);
  }

  private void buildIndex(String index) throws IOException, InterruptedException {
    testbed.gamut().table(table).createIndex(index, Dataset.GROUP_FIELD);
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

  private void measure(Step step, Job job) throws IOException, InterruptedException {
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
