package dev.gamut.bench.comparison;

import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.ComparisonReport.Measured.Round;
import dev.gamut.bench.host.ThreadCpu.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/// The latencies of one workload in an open loop, at half the measured throughput of the system
/// that Gamut is compared with. All systems receive the same rate, in one uninterrupted round each.
///
/// @param load the rate and duration of the rounds
public record HalfRate(OperationType work, LoadPlan load, Map<String, Round> byName) {
  /// A p99.9 needs 10,000 requests. The rest is a margin, because arrivals are random.
  private static final int REQUESTS_MIN = 10_500;

  /// Bounds the extension for a very slow system.
  private static final Duration EXTENDED_MAX = Duration.ofMinutes(1);

  /// Returns the load for a system of this throughput, extended to enough requests for a p99.9.
  static LoadPlan load(LoadPlan closedLoop, double peerPerSecond, Duration duration) {
    int rate = (int) Math.max(1, Math.round(peerPerSecond / 2));
    long neededMillis = Math.min(EXTENDED_MAX.toMillis(), Math.ceilDiv(REQUESTS_MIN * 1000, rate));
    return closedLoop
        .atRate(rate)
        .lasting(Duration.ofMillis(Math.max(duration.toMillis(), neededMillis)));
  }

  boolean isRight() {
    return byName.values().stream().allMatch(round -> round.load().failures() == 0);
  }

  Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("work", work.label());
    fields.put("rate", load.perSecond());
    fields.put("seconds", load.duration().toMillis() / 1e3);
    byName.forEach((name, round) -> fields.put(name + "Detail", toMap(round)));
    return fields;
  }

  private static Map<String, Object> toMap(Round round) {
    LoadResult result = round.load();
    Map<String, Object> fields =
        new LinkedHashMap<>(
            JsonFields.of(
                "requests", result.operations(),
                "perSecond", rounded(result.perSecond(), 1),
                "p50Millis", rounded(result.p50Micros() / 1e3, 1000),
                "p99Millis", rounded(result.p99Micros() / 1e3, 1000),
                "p999Millis", rounded(result.p999Micros() / 1e3, 1000),
                "maxMillis", rounded(result.maxMicros() / 1e3, 1000),
                "jitPercent", round.threads().percent(Role.JIT),
                "stealPercent", round.steal().percent(),
                "failures", result.failures()));
    result.firstFailure().ifPresent(text -> fields.put("firstFailure", text));
    return fields;
  }

  /// Returns the heading of [#lines].
  ///
  /// @param padded pads a system's name to the width of its column
  static String heading(UnaryOperator<String> padded) {
    return Text.format(
        "%-18s %s %8s %8s %8s %8s %8s %8s %8s %6s %7s",
        "work",
        padded.apply("system"),
        "rate",
        "op/s",
        "requests",
        "p50 ms",
        "p99 ms",
        "p99.9 ms",
        "max ms",
        "JIT %",
        "steal %");
  }

  List<String> lines(UnaryOperator<String> padded) {
    List<String> lines = new ArrayList<>();
    byName.forEach(
        (name, round) -> {
          LoadResult result = round.load();
          lines.add(
              Text.format(
                  "%-18s %s %8d %8.0f %8d %8.2f %8.2f %8.2f %8.0f %6.0f %7.0f",
                  work.label(),
                  padded.apply(name),
                  load.perSecond(),
                  result.perSecond(),
                  result.operations(),
                  result.p50Micros() / 1e3,
                  result.p99Micros() / 1e3,
                  result.p999Micros() / 1e3,
                  result.maxMicros() / 1e3,
                  round.threads().percent(Role.JIT),
                  round.steal().percent()));
          if (result.failures() > 0) {
            lines.add(
                Text.format(
                    "  %d FAILED: %s", result.failures(), result.firstFailure().orElse("")));
          }
        });
    return lines;
  }
}
