package dev.gamut.simulation.cluster;

import dev.gamut.base.Invariant;
import dev.gamut.simulation.event.FaultKind;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/// The options of `gamut simulate` that, with the seed and the code, determine a run.
///
/// @param strategies used in turn by consecutive seeds
/// @param faults injected at their maximum rate, in addition to those that the seed selects
public record RunOptions(List<Strategies> strategies, Set<FaultKind> faults) {
  /// The strategies of `--strategy all`.
  public static final List<Strategies> ALL_STRATEGIES = List.of(Strategies.values());

  public RunOptions {
    Invariant.require(!strategies.isEmpty(), "%d strategies", strategies.size());
    strategies = List.copyOf(strategies);
    faults = Set.copyOf(faults);
  }

  /// Returns the strategy of a seed, which does not depend on the first seed of the campaign.
  public Strategies strategyOf(long seed) {
    return strategies.get(Math.floorMod(seed, strategies.size()));
  }

  public ClusterRun newRun(long seed) {
    return new ClusterRun(seed, strategyOf(seed), faults);
  }

  /// Returns the arguments of `gamut` that replay a seed.
  public String replayArguments(long seed) {
    String replay = "simulate --seed " + seed + " --strategy " + strategyOf(seed).label();
    return faults.isEmpty() ? replay : replay + " --fault " + faultList();
  }

  /// Returns the value of `--fault`.
  public String faultList() {
    return faults.stream()
        .map(kind -> kind.name().toLowerCase(Locale.ROOT))
        .sorted()
        .collect(Collectors.joining(","));
  }
}
