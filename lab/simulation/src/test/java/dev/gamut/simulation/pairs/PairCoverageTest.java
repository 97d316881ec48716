package dev.gamut.simulation.pairs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.simulation.cluster.ClusterRun;
import dev.gamut.simulation.cluster.RunKind;
import dev.gamut.simulation.cluster.RunOptions;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.failure.RecordedCampaign;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.Workload;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fails if an operation, option, fault or interface meets no other feature in simulated runs,
/// unless `pairs.txt` excludes it.
///
/// A code change gives each seed a different run, so the test continues until every feature is
/// covered. Some features occur in only one run of a hundred. After the first seeds, it therefore
/// prefers seeds with many workloads, and injects the missing faults as `--fault` does.
@Tag("slow")
final class PairCoverageTest {
  private static final int UNCHANGED_SEEDS = 10;
  private static final int RUNS_MAX = 200;

  /// Some seeds run whatever their workloads, for the features that only focused runs have.
  private static final int ANY_SEED_ONE_IN = 47;

  /// The runs in which the rarest features occur. This only shortens the test.
  private static final Map<String, Predicate<RunParameters>> RARE =
      Map.of(
          "option sloppy",
          run -> run.quorums().sloppy(),
          "fault switch_disturbed",
          run -> run.beside().contains(Workload.CONVERTED_TABLES),
          "operation remove_member",
          run -> run.beside().contains(Workload.NODES_THAT_JOIN),
          "operation get_conflicts",
          run ->
              run.quorums().conflict().hasLedger()
                  && run.beside().contains(Workload.CHANGING_TABLES));

  @Test
  void everyFeatureMeetsAnotherInSomeRun() throws InterruptedException {
    ExpectedFeaturePairs expected = ExpectedFeaturePairs.read();
    Map<String, Integer> counts = new HashMap<>();
    List<CoverageFeature> missing = new FeaturePairCounts().isolated(expected);
    long seed = 0;
    for (int runs = 0; !missing.isEmpty() && runs < RUNS_MAX; runs++) {
      boolean isUnchanged = runs < UNCHANGED_SEEDS;
      seed = isUnchanged ? seed + 1 : nextPreferred(seed, missing);
      RunOptions options = clusterRuns(isUnchanged ? Set.of() : faultsAmong(missing));
      RecordedCampaign.assertPasses(seed, 1, options, true)
          .pairs()
          .forEachCount((name, count) -> counts.merge(name, count, Integer::sum));
      missing = FeaturePairCounts.ofCounts(name -> counts.getOrDefault(name, 0)).isolated(expected);
      IO.println("missing after seed " + seed + ": " + (isUnchanged ? missing.size() : missing));
    }
    assertEquals(
        List.of(), missing, "use each in a workload or fault mix, or exclude it in pairs.txt");
  }

  /// Other kinds of runs do not record pairs.
  private static RunOptions clusterRuns(Set<FaultKind> faults) {
    return new RunOptions(RunOptions.ALL_STRATEGIES, faults, RunKind.CLUSTER, List.of());
  }

  /// Returns the next seed that has many workloads, or is suited to a rare missing feature.
  private static long nextPreferred(long previous, List<CoverageFeature> missing) {
    RunOptions options = clusterRuns(Set.of());
    List<Predicate<RunParameters>> needs =
        missing.stream()
            .map(CoverageFeature::toString)
            .map(RARE::get)
            .filter(Objects::nonNull)
            .toList();
    Predicate<RunParameters> isPreferred =
        needs.isEmpty() ? PairCoverageTest::hasManyWorkloads : needs.getFirst();
    long seed = previous + 1;
    while (seed % ANY_SEED_ONE_IN != 0
        && !(options.newRun(seed) instanceof ClusterRun run
            && isPreferred.test(run.parameters()))) {
      seed++;
    }
    return seed;
  }

  private static boolean hasManyWorkloads(RunParameters run) {
    return run.beside().size() >= 0.25 * Workload.values().length;
  }

  private static Set<FaultKind> faultsAmong(List<CoverageFeature> features) {
    return Arrays.stream(FaultKind.values())
        .filter(kind -> kind.isDrawn() && features.contains(CoverageFeature.of(kind)))
        .collect(Collectors.toSet());
  }
}
