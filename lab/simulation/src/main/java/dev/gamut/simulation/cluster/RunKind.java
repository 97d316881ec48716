package dev.gamut.simulation.cluster;

import dev.gamut.simulation.backup.BackupSimulation;
import dev.gamut.simulation.contract.ConstraintSimulation;
import dev.gamut.simulation.contract.ContractSimulation;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.redis.RedisRun;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/// The kinds of runs in a campaign.
public enum RunKind {
  /// Workloads and operators under every fault, with the protocol invariants.
  CLUSTER(8),
  /// The contract test, with renames, restores, upgrades and distant sites.
  CONTRACT(6),
  /// The contract test of range reads, synchronous indexes and unique indexes.
  CONSTRAINTS(2),
  /// Every Redis command against a model, and concurrent Redis clients.
  REDIS(2),
  /// Backups, restore points, prunes and restores.
  BACKUP(2);

  private final int weight;

  RunKind(int weight) {
    this.weight = weight;
  }

  /// Returns the fraction of all seeds that select this kind.
  double share() {
    return (double) weight / Arrays.stream(values()).mapToInt(kind -> kind.weight).sum();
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
      case CONTRACT -> new ContractSimulation(seed);
      case CONSTRAINTS -> new ConstraintSimulation(seed);
      case REDIS -> new RedisRun(seed);
      case BACKUP -> new BackupSimulation(seed);
    };
  }
}
