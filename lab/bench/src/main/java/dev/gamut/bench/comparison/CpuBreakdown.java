package dev.gamut.bench.comparison;

import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.Text;
import dev.gamut.bench.host.ThreadCpu.Role;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;

/// The CPU time that the threads of a system's nodes used for a number of operations.
public record CpuBreakdown(Map<Role, Double> seconds, long operations) {
  static final CpuBreakdown NONE = new CpuBreakdown(Map.of(), 0);

  private static final double JIT_PERCENT_MAX = 5;

  CpuBreakdown plus(CpuBreakdown other) {
    Map<Role, Double> sum = new EnumMap<>(Role.class);
    sum.putAll(seconds);
    other.seconds.forEach((role, used) -> sum.merge(role, used, Double::sum));
    return new CpuBreakdown(sum, operations + other.operations);
  }

  /// Returns whether these are the threads of Gamut nodes, whose roles are known.
  boolean isOfGamut() {
    return seconds.containsKey(Role.EVENT_LOOPS);
  }

  /// Returns a role's share of the CPU time, rounded to one decimal.
  public double percent(Role role) {
    double total = seconds.values().stream().mapToDouble(Double::doubleValue).sum();
    return total == 0 ? 0 : rounded(100 * seconds.getOrDefault(role, 0.0) / total, 10);
  }

  /// Returns a warning if the nodes were still compiling.
  public Optional<String> warning(String measurement) {
    if (percent(Role.JIT) <= JIT_PERCENT_MAX) {
      return Optional.empty();
    }
    return Optional.of(
        Text.format(
            "warning: %s: the warm-up was too short, JIT compilers used %.1f %% of the nodes' CPU"
                + " time; raise --warm-up-seconds",
            measurement, percent(Role.JIT)));
  }

  String toText() {
    return seconds.keySet().stream()
        .filter(role -> percent(role) >= 0.5)
        .map(role -> Text.format("%s %.0f %%", role.label(), percent(role)))
        .collect(Collectors.joining(", "));
  }

  Map<String, Double> microsByThread() {
    return micros(Role::field);
  }

  /// Returns the coarser groups of the JSON field `CpuMicrosByLayer`.
  Map<String, Double> microsByLayer() {
    return micros(
        role ->
            switch (role) {
              case EVENT_LOOPS, GATEWAY -> "requests";
              case JOURNAL -> "journal";
              case STORE, COMPACTION -> "store";
              case JIT, GC, OTHER -> "JVM";
            });
  }

  private Map<String, Double> micros(Function<Role, String> group) {
    Map<String, Double> micros = new LinkedHashMap<>();
    seconds.forEach((role, used) -> micros.merge(group.apply(role), used, Double::sum));
    micros.replaceAll((_, used) -> rounded(used * 1e6 / Math.max(1, operations), 10));
    return micros;
  }
}
