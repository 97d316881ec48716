package dev.gamut.bench.ycsb;

import static dev.gamut.base.Invariant.require;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The settings of a YCSB comparison.
///
/// @param workloads what runs after the load phase, in this order
/// @param warmUpSeconds how long each run lasts before it is measured
/// @param perSecond YCSB's target rate; 0 for a closed loop
/// @param properties YCSB properties that override those of the workloads
public record YcsbPlan(
    List<Workload> workloads,
    int records,
    int threads,
    int warmUpSeconds,
    int seconds,
    int perSecond,
    Map<String, String> properties) {
  private static final int SECONDS_MAX = 86_400;
  private static final long SCANS_PER_SECOND_MAX = 100_000;

  public YcsbPlan {
    require(threads > 0, "the number of clients is not positive: %d", threads);
    require(records >= threads, "%d records are fewer than the %d clients", records, threads);
    require(
        warmUpSeconds >= 0 && warmUpSeconds <= SECONDS_MAX,
        "the warm-up lasts %d s, but must be from 0 to %d",
        warmUpSeconds,
        SECONDS_MAX);
    require(
        seconds > 0 && seconds <= SECONDS_MAX,
        "a workload is measured for %d s, but must be from 1 to %d",
        seconds,
        SECONDS_MAX);
    require(perSecond >= 0, "the rate is negative: %d", perSecond);
    workloads = List.copyOf(workloads);
    properties = new TreeMap<>(properties);
  }

  /// Returns how long a workload runs. The last second is incomplete, and is not measured.
  int runSeconds() {
    return warmUpSeconds + seconds + 1;
  }

  /// Returns the YCSB properties of one run.
  ///
  /// @param stored the number of records, including those that earlier workloads inserted
  Map<String, String> propertiesOf(Workload workload, long stored) {
    Map<String, String> all = workload.properties();
    all.putAll(properties);
    all.put("recordcount", "" + stored);
    all.put("threadcount", "" + threads);
    if (workload == Workload.LOAD) {
      all.put("dotransactions", "false");
      all.put("operationcount", "" + stored);
      all.put("core_workload_insertion_retry_limit", "60");
      all.put("core_workload_insertion_retry_interval", "1");
      return all;
    }
    all.put("maxexecutiontime", "" + runSeconds());
    // The time limit ends a run, but YCSB also requires a count. For workload E, it reserves keys
    // for that many inserts and skips them when it chooses one, so the count must be plausible.
    long count = workload == Workload.E ? runSeconds() * SCANS_PER_SECOND_MAX : Long.MAX_VALUE;
    all.put("operationcount", "" + Math.min(count, Integer.MAX_VALUE));
    if (perSecond > 0) {
      all.put("target", "" + perSecond);
      // Measures from when an operation was due, which avoids coordinated omission.
      all.put("measurement.interval", "intended");
    }
    return all;
  }
}
