package dev.gamut.bench.ycsb;

import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.bench.comparison.Comparison;
import dev.gamut.bench.comparison.ComparisonReport.Contestant;
import dev.gamut.bench.comparison.SystemUnderTest;
import dev.gamut.bench.comparison.SystemUnderTest.SystemUnavailableException;
import dev.gamut.bench.host.BenchmarkHost;
import dev.gamut.bench.host.ThreadCpu.Role;
import dev.gamut.bench.ycsb.YcsbResult.Latency;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Loads each system and runs each workload on them in turn, and reports the results. A run starts
/// when all systems are idle, so that the compaction after one run does not slow down the next.
public final class YcsbComparison {
  private static final Duration REST = Duration.ofSeconds(1);
  private static final int RESTS_PER_REPORT = 15;

  /// Compaction after a large load can take many minutes.
  private static final int RESTS_MAX = 1800;

  private static final String COLUMNS = "%-8s %-10s %8s %6s %15s %6s %7s  %-17s %8s %8s %8s";

  private final YcsbPlan plan;
  private final String pageCache;
  private final Map<String, Object> host = BenchmarkHost.describe();
  private final List<Contestant> systems;
  private final List<Row> rows;

  /// The results of one workload, by system in the order of the runs.
  private record Row(Workload workload, Map<String, YcsbResult> results) {
    /// Returns the throughput of the first system relative to the second, unless an operation
    /// failed.
    Optional<Double> ratio() {
      List<YcsbResult> all = List.copyOf(results.values());
      return all.size() == 2 && all.getLast().perSecond() > 0 && !hasFailures()
          ? Optional.of(rounded(all.getFirst().perSecond() / all.getLast().perSecond(), 100))
          : Optional.empty();
    }

    /// Failed inserts of the load do not count, because they are retried.
    boolean hasFailures() {
      return workload != Workload.LOAD
          && results.values().stream().anyMatch(result -> result.failures() > 0);
    }
  }

  private YcsbComparison(
      YcsbPlan plan, String pageCache, List<Contestant> systems, List<Row> rows) {
    this.plan = plan;
    this.pageCache = pageCache;
    this.systems = systems;
    this.rows = rows;
  }

  /// Runs the plan.
  ///
  /// @param pageCache how the operating system's page cache is limited, for the report
  /// @param progress also receives each result, which a later failure would otherwise lose
  public static YcsbComparison run(
      YcsbPlan plan, List<YcsbClient> clients, String pageCache, Consumer<String> progress)
      throws IOException, InterruptedException {
    List<SystemUnderTest> systems = clients.stream().map(YcsbClient::system).toList();
    List<Workload> workloads = new ArrayList<>(plan.workloads());
    workloads.addFirst(Workload.LOAD);
    List<Row> rows = new ArrayList<>();
    for (Workload workload : workloads) {
      Row row = new Row(workload, new LinkedHashMap<>());
      for (YcsbClient client : clients) {
        awaitIdle(systems, progress);
        progress.accept("running " + workload.label() + " on " + client.system().name());
        row.results().put(client.system().name(), client.run(plan, workload, progress));
      }
      lines(row).forEach(progress);
      rows.add(row);
    }
    return new YcsbComparison(plan, pageCache, systems.stream().map(Contestant::of).toList(), rows);
  }

  /// Fails if the systems stay busy, because one would then slow down the run of the other.
  private static void awaitIdle(List<SystemUnderTest> systems, Consumer<String> progress)
      throws IOException, InterruptedException {
    for (int rests = RESTS_PER_REPORT; rests <= RESTS_MAX; rests += RESTS_PER_REPORT) {
      if (Comparison.awaitRest(systems, REST, RESTS_PER_REPORT)) {
        return;
      }
      for (SystemUnderTest system : systems) {
        system.requireRunning();
      }
      progress.accept("  " + REST.toSeconds() * rests + " sec: waiting for compaction to finish");
    }
    throw new SystemUnavailableException(
        "the nodes are still busy "
            + REST.multipliedBy(RESTS_MAX).toMinutes()
            + " minutes after the last request");
  }

  /// Returns whether an operation of a workload failed.
  public boolean hasFailures() {
    return rows.stream().anyMatch(Row::hasFailures);
  }

  public Map<String, Object> toMap() {
    return JsonFields.of(
        "rows", rows.stream().map(YcsbComparison::toMap).toList(),
        "records", plan.records(),
        "clients", plan.threads(),
        "warmUpSeconds", plan.warmUpSeconds(),
        "seconds", plan.seconds(),
        "rate", plan.perSecond(),
        "properties", plan.properties(),
        "pageCache", pageCache,
        "host", host,
        "systems", systems.stream().map(Contestant::toMap).toList());
  }

  private static Map<String, Object> toMap(Row row) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("workload", row.workload().label());
    row.ratio().ifPresent(ratio -> fields.put("ratio", ratio));
    row.results().forEach((system, result) -> fields.put(system, result.toMap()));
    return fields;
  }

  public String toText() {
    List<String> lines = new ArrayList<>();
    lines.add("host: " + BenchmarkHost.toText(host));
    lines.add("page cache: " + pageCache);
    systems.forEach(system -> lines.add(system.toText()));
    lines.add(
        Text.format(
            "YCSB: %,d records, %d threads%s%s; %d s measured after %d s of warm-up%n",
            plan.records(),
            plan.threads(),
            plan.perSecond() > 0 ? " at " + plan.perSecond() + " op/s" : "",
            plan.properties().isEmpty() ? "" : ", " + plan.properties(),
            plan.seconds(),
            plan.warmUpSeconds()));
    Object[] heading =
        "workload,system,op/s,ratio,CPU µs/op,JIT %,steal %,operation,p50 ms,p99 ms,p99.9 ms"
            .split(",", -1);
    lines.add(Text.format(COLUMNS, heading));
    rows.forEach(row -> lines.addAll(lines(row)));
    lines.add(Text.format("%nCPU time is that of the client + all nodes."));
    for (Row row : rows) {
      for (Map.Entry<String, YcsbResult> entry : row.results().entrySet()) {
        String measurement = entry.getKey() + " workload " + row.workload().label();
        if (row.workload() != Workload.LOAD) {
          entry.getValue().threads().warning(measurement).ifPresent(lines::add);
        }
        entry.getValue().steal().warning(measurement).ifPresent(lines::add);
      }
    }
    return String.join(System.lineSeparator(), lines);
  }

  private static List<String> lines(Row row) {
    List<String> lines = new ArrayList<>();
    row.results()
        .forEach(
            (system, result) -> {
              Optional<Double> ratio = row.ratio().filter(_ -> lines.isEmpty());
              String cpu =
                  Text.format("%.0f + %.0f", result.clientCpuMicros(), result.serverCpuMicros());
              for (Latency latency : result.latencies()) {
                boolean isFirst = latency.equals(result.latencies().getFirst());
                lines.add(
                    Text.format(
                        COLUMNS,
                        isFirst ? row.workload().label() : "",
                        isFirst ? system : "",
                        isFirst ? Text.format("%.0f", result.perSecond()) : "",
                        isFirst ? ratio.map(YcsbComparison::decimal).orElse("") : "",
                        isFirst ? cpu : "",
                        isFirst ? Text.format("%.0f", result.threads().percent(Role.JIT)) : "",
                        isFirst ? Text.format("%.0f", result.steal().percent()) : "",
                        latency.operation(),
                        decimal(latency.p50Millis()),
                        decimal(latency.p99Millis()),
                        decimal(latency.p999Millis())));
              }
              if (result.failures() > 0) {
                lines.add(Text.format("  %d operations FAILED on %s", result.failures(), system));
              }
            });
    return lines;
  }

  private static String decimal(double value) {
    return Text.format("%.2f", value);
  }
}
