package dev.gamut.bench.ycsb;

import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.JsonFields;
import dev.gamut.bench.comparison.CpuBreakdown;
import dev.gamut.bench.host.StealTime;
import dev.gamut.bench.host.ThreadCpu.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.HdrHistogram.Histogram;

/// The measured part of one YCSB run.
///
/// @param perSecond successful operations per second
/// @param clientCpuMicros the CPU time of the YCSB process per operation
/// @param serverCpuMicros the CPU time of all nodes per operation
/// @param threads the CPU time of the nodes' threads after the warm-up
record YcsbResult(
    double perSecond,
    long failures,
    double clientCpuMicros,
    double serverCpuMicros,
    CpuBreakdown threads,
    StealTime steal,
    List<Latency> latencies) {

  /// The latency percentiles of one kind of operation.
  record Latency(String operation, double p50Millis, double p99Millis, double p999Millis) {
    static List<Latency> of(Map<String, Histogram> microsByOperation) {
      List<Latency> latencies = new ArrayList<>();
      microsByOperation.forEach(
          (operation, micros) ->
              latencies.add(
                  new Latency(
                      operation,
                      micros.getValueAtPercentile(50) / 1e3,
                      micros.getValueAtPercentile(99) / 1e3,
                      micros.getValueAtPercentile(99.9) / 1e3)));
      return latencies;
    }

    Map<String, Object> toMap() {
      return JsonFields.of(
          "operation", operation,
          "p50Millis", p50Millis,
          "p99Millis", p99Millis,
          "p999Millis", p999Millis);
    }
  }

  Map<String, Object> toMap() {
    return JsonFields.of(
        "perSecond", rounded(perSecond, 1),
        "failures", failures,
        "clientCpuMicros", rounded(clientCpuMicros, 10),
        "serverCpuMicros", rounded(serverCpuMicros, 10),
        "jitPercent", threads.percent(Role.JIT),
        "stealPercent", steal.percent(),
        "latencies", latencies.stream().map(Latency::toMap).toList());
  }
}
