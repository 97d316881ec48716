package dev.gamut.simulation.pairs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.simulation.cluster.RunOptions;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.failure.RecordedCampaign;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fails if an operation, option, fault or interface meets no other feature in simulated runs,
/// unless `pairs.txt` excludes it.
///
/// A code change gives each seed a different run, so the test continues until every feature is
/// covered. Some faults take effect in only one run of a hundred. After the first seeds, the runs
/// therefore include the missing faults, as with `--fault`.
@Tag("slow")
final class PairCoverageTest {
  private static final int BATCH = 10;
  private static final int UNCHANGED_SEEDS = 20;
  private static final int SEEDS_MAX = 400;

  @Test
  void everyFeatureMeetsAnotherInSomeRun() throws InterruptedException {
    ExpectedPairs expected = ExpectedPairs.read();
    Map<String, Integer> counts = new HashMap<>();
    List<Feature> missing = new Pairs().isolated(expected);
    for (int seeds = 0; !missing.isEmpty() && seeds < SEEDS_MAX; seeds += BATCH) {
      Set<FaultKind> faults = seeds < UNCHANGED_SEEDS ? Set.of() : faultsAmong(missing);
      RunOptions options = new RunOptions(RunOptions.ALL_STRATEGIES, faults);
      RecordedCampaign.assertPasses(1 + seeds, BATCH, options, true)
          .pairs()
          .forEachCount((name, count) -> counts.merge(name, count, Integer::sum));
      missing = Pairs.ofCounts(name -> counts.getOrDefault(name, 0)).isolated(expected);
      IO.println("missing after " + (seeds + BATCH) + " seeds: " + missing);
    }
    assertEquals(
        List.of(), missing, "use each in a workload or fault mix, or exclude it in pairs.txt");
  }

  private static Set<FaultKind> faultsAmong(List<Feature> features) {
    return Arrays.stream(FaultKind.values())
        .filter(kind -> kind.isDrawn() && features.contains(Feature.of(kind)))
        .collect(Collectors.toSet());
  }
}
