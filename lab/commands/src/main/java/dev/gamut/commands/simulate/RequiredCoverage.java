package dev.gamut.commands.simulate;

import dev.gamut.simulation.cluster.Campaign;
import dev.gamut.simulation.cluster.RunKind;
import dev.gamut.simulation.cluster.RunOptions;
import dev.gamut.simulation.cluster.Strategies;
import java.util.ArrayList;
import java.util.List;

/// What a large campaign must reach, as far as its options allow.
final class RequiredCoverage {
  static final int SEEDS_MIN = 1_000;

  private RequiredCoverage() {}

  /// Returns the reasons for which a campaign fails even if all of its seeds passed.
  static List<String> gaps(Campaign.Report report, RunOptions options) {
    boolean hasClusterRuns = options.kind() == null || options.kind() == RunKind.CLUSTER;
    if (report.seeds() < SEEDS_MIN || !hasClusterRuns) {
      return List.of();
    }
    boolean isUnrestricted =
        options.strategies().contains(Strategies.ANY)
            && options.faults().isEmpty()
            && options.kind() == null
            && options.points().isEmpty();
    // With `--strategy all`, too few runs are of the other kinds to reach all of their points.
    boolean isOrdinary = isUnrestricted && options.strategies().size() == 1;
    List<String> gaps = new ArrayList<>();
    if (!report.silent().isEmpty()) {
      gaps.add("a fault type was never injected");
    }
    if (report.forwarded() == 0) {
      gaps.add("no node forwarded a request");
    }
    if (isUnrestricted && !new BranchReport(report.branches()).neverTaken().isEmpty()) {
      gaps.add("a defensive branch was never taken");
    }
    if (isOrdinary && !new BuggifyPointReport(report.points()).neverFired().isEmpty()) {
      gaps.add("a buggify point never fired");
    }
    return gaps;
  }
}
