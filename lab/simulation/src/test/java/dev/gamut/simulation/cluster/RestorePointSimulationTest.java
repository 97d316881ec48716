package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.StrategyKind;
import dev.gamut.simulation.workload.Workload;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Replays every restore point of runs with faults, beside the other workloads of each seed.
/// `-DrestorePointSeeds=N` runs more seeds, and `-DfirstSeed=N` others.
@Tag("slow")
final class RestorePointSimulationTest {
  private static final int SEEDS = Integer.getInteger("restorePointSeeds", 4);
  private static final long FIRST = Long.getLong("firstSeed", 1);

  @ParameterizedTest
  @EnumSource(names = {"ORDERED", "SINGLE_LEADER", "LEADERLESS", "MULTI_LEADER"})
  void everyRestorePointMatchesTheHistory(Strategies strategies) {
    List<String> failures = new ArrayList<>();
    for (long seed = FIRST; seed < FIRST + SEEDS; seed++) {
      Set<Workload> beside =
          EnumSet.of(
              Workload.RESTORE_POINTS,
              Workload.TRANSACTIONS,
              Workload.SETS,
              Workload.LEADERLESS_COUNTERS);
      StrategyKind strategy = new ClusterRun(seed, strategies).parameters().strategy();
      beside.addAll(Workload.drawnBy(seed, strategy));
      RunReport report = new ClusterRun(seed, strategies, Set.of(), beside).run();
      if (!report.passed()) {
        failures.add("seed " + seed + ": " + report.failure());
      }
    }
    assertTrue(failures.isEmpty(), () -> String.join("\n", failures));
  }
}
