package dev.gamut.bench.comparison;

import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.Comparison.ComparisonPlan;
import dev.gamut.bench.comparison.Comparison.Takeover;
import dev.gamut.bench.host.BenchmarkHost;
import dev.gamut.bench.host.StealTime;
import dev.gamut.bench.host.ThreadCpu.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a comparison found: a row a work, in it each system.
///
/// @param host see [BenchmarkHost#describe()]
/// @param rows the results after the warm-up
/// @param cold null if new clusters were not measured
public record ComparisonReport(
    ComparisonPlan plan,
    Map<String, Object> host,
    List<Contestant> systems,
    List<Row> rows,
    List<HalfRate> halfRates,
    @Nullable ColdStart cold) {
  /// A system that took part.
  ///
  /// @param peakResidentMebibytes of its largest node; 0 if unknown
  public record Contestant(
      String name, String version, String setting, long peakResidentMebibytes) {
    /// Describes a system that is still running.
    public static Contestant of(SystemUnderTest system) {
      long peak = BenchmarkHost.peakResidentMebibytes(system.cluster().processes());
      return new Contestant(system.name(), system.version(), system.setting(), peak);
    }

    public Map<String, Object> toMap() {
      return JsonFields.of(
          "name", name,
          "version", version,
          "setting", setting,
          "peakResidentMebibytes", peakResidentMebibytes);
    }

    public String toText() {
      return Text.format(
          "%s %s: %s; peak resident memory of a node: %d MiB",
          name, version, setting, peakResidentMebibytes);
    }
  }

  /// One work; each system's figures by its name, in the order they took their turns.
  ///
  /// @param takeovers of locks, by system; empty for other works
  public record Row(
      OperationType work, Map<String, Measured> byName, Map<String, Takeover> takeovers) {}

  public ComparisonReport with(ColdStart measured) {
    return new ComparisonReport(plan, host, systems, rows, halfRates, measured);
  }

  public boolean isRight() {
    return halfRates.stream().allMatch(HalfRate::isRight)
        && Stream.concat(rows.stream(), cold == null ? Stream.empty() : Stream.of(cold.row()))
            .flatMap(row -> row.byName().values().stream())
            .allMatch(measured -> measured.failures() == 0);
  }

  /// Rows of `work`, `gamut`, `peer` (right answers a second) and `ratio`; the rest in detail.
  public Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("rows", rows.stream().map(ComparisonReport::toMap).toList());
    if (!halfRates.isEmpty()) {
      fields.put("halfRate", halfRates.stream().map(HalfRate::toMap).toList());
    }
    if (cold != null) {
      Map<String, Object> row = toMap(cold.row());
      row.put("rounds", cold.rounds());
      row.put("seconds", cold.seconds());
      row.put("startSeconds", cold.startSeconds());
      fields.put("cold", row);
    }
    LoadPlan load = plan.load();
    fields.put("clients", load.clients());
    fields.put("keys", load.keys());
    fields.put("keySize", LoadPlan.KEY_SIZE);
    fields.put("valueSize", load.valueSize());
    fields.put("rounds", plan.rounds());
    fields.put("roundSeconds", load.duration().toMillis() / 1e3);
    fields.put("processors", Runtime.getRuntime().availableProcessors());
    fields.put("rate", load.perSecond());
    fields.put("pageCache", plan.pageCache());
    fields.put("host", host);
    fields.put("systems", systems.stream().map(Contestant::toMap).toList());
    return fields;
  }

  private static Map<String, Object> toMap(Row row) {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("work", row.work().label());
    Measured gamut = first(row, true);
    Measured peer = first(row, false);
    if (gamut != null) {
      fields.put("gamut", rounded(gamut.perSecond(), 1));
    }
    if (peer != null) {
      fields.put("peer", rounded(peer.perSecond(), 1));
    }
    Map<String, Double> ratios = ratios(row);
    if (!ratios.isEmpty()) {
      fields.put("ratio", ratios.values().iterator().next());
      fields.put("ratios", ratios);
    }
    row.byName()
        .forEach(
            (name, measured) -> {
              fields.put(name + "Detail", measured.toMap());
              if (measured.threads().isOfGamut()) {
                fields.put(name + "CpuMicrosByLayer", measured.threads().microsByLayer());
              }
            });
    row.takeovers().forEach((name, takeover) -> fields.put(name + "Takeover", takeover.toMap()));
    return fields;
  }

  /// Returns the results of the first Gamut client, or of the system that it is compared with.
  static @Nullable Measured first(Row row, boolean ofGamut) {
    for (Map.Entry<String, Measured> entry : row.byName().entrySet()) {
      if (isGamut(entry.getKey()) == ofGamut) {
        return entry.getValue();
      }
    }
    return null;
  }

  private static boolean isGamut(String name) {
    return name.startsWith("gamut");
  }

  /// Returns the throughput of each Gamut client relative to the other system. Results with failed
  /// operations are not comparable, and get no ratio.
  private static Map<String, Double> ratios(Row row) {
    Measured peer = first(row, false);
    Map<String, Double> ratios = new LinkedHashMap<>();
    for (Map.Entry<String, Measured> entry : row.byName().entrySet()) {
      if (isGamut(entry.getKey())
          && peer != null
          && peer.perSecond() > 0
          && peer.failures() + entry.getValue().failures() == 0) {
        ratios.put(entry.getKey(), rounded(entry.getValue().perSecond() / peer.perSecond(), 100));
      }
    }
    return ratios;
  }

  public String toText() {
    StringBuilder text = new StringBuilder();
    text.append(
        Text.format("host: %s%npage cache: %s%n", BenchmarkHost.toText(host), plan.pageCache()));
    systems.forEach(system -> text.append(Text.format("%s%n", system.toText())));
    LoadPlan load = plan.load();
    text.append(
        Text.format(
            "%s, %d-byte keys (%d of them), %d-byte values; medians of %d rounds of %.1f s%n%n",
            load.perSecond() > 0
                ? "open loop at " + load.perSecond() + " op/s"
                : load.clients() + " clients",
            LoadPlan.KEY_SIZE,
            load.keys(),
            load.valueSize(),
            plan.rounds(),
            load.duration().toMillis() / 1e3));
    appendHeading(text);
    rows.forEach(row -> append(text, row));
    if (!halfRates.isEmpty()) {
      text.append(
          Text.format(
              "%nLatency in an open loop at half the other system's throughput, from when each"
                  + " request was due:%n%s%n",
              HalfRate.heading(this::padded)));
      halfRates.stream()
          .flatMap(rate -> rate.lines(this::padded).stream())
          .forEach(line -> text.append(Text.format("%s%n", line)));
    }
    if (cold != null) {
      text.append(
          Text.format(
              "%nCold: the first %.0f s of a new cluster, with a warm client; medians of %d"
                  + " clusters:%n",
              cold.seconds(), cold.rounds()));
      appendHeading(text);
      append(text, cold.row());
      text.append(Text.format("seconds until a cluster served: %s%n", cold.startSeconds()));
    }
    text.append(Text.format("%nCPU time is that of the client + all nodes."));
    notes().forEach(note -> text.append(Text.format("%n%s", note)));
    return text.toString();
  }

  /// Pads a name to the width of the longest system name.
  private String padded(String name) {
    int width = systems.stream().mapToInt(each -> each.name().length()).reduce(10, Math::max);
    return name + " ".repeat(Math.max(0, width - name.length()));
  }

  private void appendHeading(StringBuilder text) {
    text.append(
        Text.format(
            "%-18s %s %8s %17s %8s %8s %8s %8s %15s %6s %6s %7s%n",
            "work",
            padded("system"),
            "op/s",
            "lowest–highest",
            "p50 ms",
            "p99 ms",
            "p99.9 ms",
            "max ms",
            "CPU µs/op",
            "ratio",
            "JIT %",
            "steal %"));
  }

  /// Returns the lines below the table, which end with the warnings.
  private List<String> notes() {
    List<String> notes = new ArrayList<>();
    List<String> warnings = new ArrayList<>();
    for (Row row : rows) {
      for (Map.Entry<String, Measured> entry : row.byName().entrySet()) {
        String measurement = entry.getKey() + " " + row.work().label();
        CpuBreakdown threads = entry.getValue().threads();
        if (threads.isOfGamut()) {
          notes.add(
              Text.format(
                  "%s, after %d s of warm-up; CPU time of the nodes: %s",
                  measurement, entry.getValue().warmUp().toSeconds(), threads.toText()));
        }
        threads.warning(measurement).ifPresent(warnings::add);
        entry.getValue().steal().warning(measurement).ifPresent(warnings::add);
      }
      row.takeovers().forEach((name, takeover) -> notes.add(name + " " + takeover));
    }
    notes.addAll(warnings);
    return notes;
  }

  private void append(StringBuilder text, Row row) {
    Map<String, Double> ratios = ratios(row);
    for (Map.Entry<String, Measured> entry : row.byName().entrySet()) {
      Measured m = entry.getValue();
      Double ratio = ratios.get(entry.getKey());
      String line =
          Text.format(
              "%-18s %s %8.0f %8.0f–%-8.0f %8.2f %8.2f %8s %8.0f %6.0f + %-6.0f %6s %6.0f %7.0f",
              row.work().label(),
              padded(entry.getKey()),
              m.perSecond(),
              m.lowest(),
              m.highest(),
              m.p50Millis(),
              m.p99Millis(),
              Double.isNaN(m.p999Millis()) ? "–" : Text.format("%.2f", m.p999Millis()),
              m.maxMillis(),
              m.clientCpuMicros(),
              m.serverCpuMicros(),
              ratio == null ? "" : Text.format("%.2f", ratio),
              m.threads().percent(Role.JIT),
              m.steal().percent());
      text.append(Text.format("%s%n", line));
      if (m.failures() > 0) {
        text.append(Text.format("  %d FAILED: %s%n", m.failures(), m.firstFailure().orElse("")));
      }
    }
  }

  /// The medians of one system's rounds at one work.
  ///
  /// @param perSecond right answers a second
  /// @param lowest and `highest`: the slowest and the fastest round
  /// @param maxMillis the longest operation of all rounds, which shows a stall that medians hide
  /// @param failures answers that were wrong or missing, in all rounds
  /// @param threads and `steal`: the sums of all rounds
  public record Measured(
      double perSecond,
      double lowest,
      double highest,
      double p50Millis,
      double p99Millis,
      double p999Millis,
      double maxMillis,
      double clientCpuMicros,
      double serverCpuMicros,
      long failures,
      Optional<String> firstFailure,
      CpuBreakdown threads,
      StealTime steal,
      Duration warmUp) {
    static Measured of(List<Round> rounds, Duration warmUp) {
      return new Measured(
          Round.median(rounds, round -> round.load().perSecond()),
          rounds.stream().mapToDouble(round -> round.load().perSecond()).min().orElseThrow(),
          rounds.stream().mapToDouble(round -> round.load().perSecond()).max().orElseThrow(),
          Round.median(rounds, round -> round.load().p50Micros()) / 1e3,
          Round.median(rounds, round -> round.load().p99Micros()) / 1e3,
          Round.median(rounds, round -> round.load().p999Micros()) / 1e3,
          rounds.stream().mapToDouble(round -> round.load().maxMicros()).max().orElseThrow() / 1e3,
          Round.median(rounds, Round::clientCpuMicros),
          Round.median(rounds, Round::serverCpuMicros),
          rounds.stream().mapToLong(round -> round.load().failures()).sum(),
          rounds.stream().flatMap(round -> round.load().firstFailure().stream()).findFirst(),
          rounds.stream().map(Round::threads).reduce(CpuBreakdown.NONE, CpuBreakdown::plus),
          rounds.stream().map(Round::steal).reduce(StealTime.NONE, StealTime::plus),
          warmUp);
    }

    /// Returns a copy with one more failure, which the verification after the rounds found.
    Measured failing(String violation) {
      return new Measured(
          perSecond,
          lowest,
          highest,
          p50Millis,
          p99Millis,
          p999Millis,
          maxMillis,
          clientCpuMicros,
          serverCpuMicros,
          failures + 1,
          firstFailure.or(() -> Optional.of(violation)),
          threads,
          steal,
          warmUp);
    }

    Map<String, Object> toMap() {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("perSecond", rounded(perSecond, 1));
      fields.put("lowest", rounded(lowest, 1));
      fields.put("highest", rounded(highest, 1));
      fields.put("p50Millis", rounded(p50Millis, 1000));
      fields.put("p99Millis", rounded(p99Millis, 1000));
      if (!Double.isNaN(p999Millis)) {
        fields.put("p999Millis", rounded(p999Millis, 1000));
      }
      fields.put("maxMillis", rounded(maxMillis, 1000));
      fields.put("clientCpuMicros", rounded(clientCpuMicros, 10));
      fields.put("serverCpuMicros", rounded(serverCpuMicros, 10));
      if (threads.isOfGamut()) {
        fields.put("serverCpuMicrosByThread", threads.microsByThread());
      }
      fields.put("warmUpSeconds", warmUp.toMillis() / 1e3);
      fields.put("jitPercent", threads.percent(Role.JIT));
      fields.put("stealPercent", steal.percent());
      fields.put("failures", failures);
      firstFailure.ifPresent(text -> fields.put("firstFailure", text));
      return fields;
    }

    /// One measured round of one system.
    ///
    /// @param clientCpuMicros processor time of this process an operation
    /// @param serverCpuMicros processor time of all its nodes an operation
    /// @param othersCores what the other systems used meanwhile, in cores
    public record Round(
        LoadResult load,
        double clientCpuMicros,
        double serverCpuMicros,
        double othersCores,
        CpuBreakdown threads,
        StealTime steal) {
      static <T> double median(List<T> rounds, ToDoubleFunction<T> of) {
        double[] sorted = rounds.stream().mapToDouble(of).sorted().toArray();
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
      }
    }
  }
}
