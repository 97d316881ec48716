package dev.gamut.simulation.cluster;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// The kinds of runs in a campaign.
public enum RunKind {
  /// Workloads and operators under every fault, with the protocol invariants.
  CLUSTER(10);

  private final int weight;

  RunKind(int weight) {
    this.weight = weight;
  }

  static RunKind draw(long seed) {
    List<RunKind> kinds =
        Arrays.stream(values())
            .flatMap(kind -> Collections.nCopies(kind.weight, kind).stream())
            .toList();
    return kinds.get(new SeededRandom(seed).purpose("kind").below(kinds.size()));
  }

  Simulation create(long seed, Strategies strategies, Set<FaultKind> faults) {
    return switch (this) {
      case CLUSTER -> new ClusterRun(seed, strategies, faults);
    };
  }
}
