package dev.gamut.bench.comparison;

import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.ComparisonReport.Measured;
import dev.gamut.bench.comparison.ComparisonReport.Measured.Round;
import dev.gamut.bench.comparison.ComparisonReport.Row;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// The put throughput of new clusters. Each round starts an empty cluster of each system in turn,
/// puts load on it as soon as it serves, and deletes it. The caller warms up the clients' code
/// beforehand, so that only the nodes are cold.
///
/// @param row the medians of the rounds' mean throughput
/// @param seconds how long each cluster was under load
/// @param startSeconds the median time until a cluster served, which the throughput excludes
public record ColdStart(Row row, int rounds, double seconds, Map<String, Double> startSeconds) {
  /// The part of a new cluster's life that is measured.
  public static final Duration DURATION = Duration.ofSeconds(10);

  /// Measures each system `rounds` times.
  ///
  /// @param systems each returns a new system that has not been started and shares no cluster
  public static ColdStart measure(
      List<Supplier<SystemUnderTest>> systems, LoadPlan load, int rounds, Consumer<String> progress)
      throws IOException, InterruptedException {
    Map<String, List<Attempt>> attempts = new LinkedHashMap<>();
    for (int i = 1; i <= rounds; i++) {
      for (Supplier<SystemUnderTest> factory : systems) {
        SystemUnderTest system = factory.get();
        Attempt attempt = attempt(system, load.seeded(load.seed() + i));
        attempts.computeIfAbsent(system.name(), _ -> new ArrayList<>()).add(attempt);
        progress.accept(
            Text.format(
                "new cluster of %s, round %d of %d: %.0f/s",
                system.name(), i, rounds, attempt.round().load().perSecond()));
      }
    }
    Map<String, Measured> measured = new LinkedHashMap<>();
    Map<String, Double> startSeconds = new LinkedHashMap<>();
    for (Map.Entry<String, List<Attempt>> entry : attempts.entrySet()) {
      List<Attempt> all = entry.getValue();
      Measured result = Measured.of(all.stream().map(Attempt::round).toList(), Duration.ZERO);
      for (Attempt attempt : all) {
        result = attempt.violation().map(result::failing).orElse(result);
      }
      measured.put(entry.getKey(), result);
      startSeconds.put(entry.getKey(), rounded(Round.median(all, Attempt::startSeconds), 10));
    }
    Row row = new Row(OperationType.PUT, measured, Map.of());
    return new ColdStart(row, rounds, load.duration().toMillis() / 1e3, startSeconds);
  }

  private record Attempt(double startSeconds, Round round, Optional<String> violation) {}

  private static Attempt attempt(SystemUnderTest system, LoadPlan load)
      throws IOException, InterruptedException {
    List<SystemUnderTest> parts = SystemUnderTest.inStartOrder(List.of(system));
    try {
      long begun = System.nanoTime();
      for (SystemUnderTest part : parts) {
        part.start();
      }
      double startSeconds = (System.nanoTime() - begun) / 1e9;
      Round round = Comparison.round(system, () -> system.load(OperationType.PUT, load), List.of());
      return new Attempt(startSeconds, round, system.verify(OperationType.PUT, load));
    } finally {
      parts.reversed().forEach(SystemUnderTest::close);
    }
  }
}
