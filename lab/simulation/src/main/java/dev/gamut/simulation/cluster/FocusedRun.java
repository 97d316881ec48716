package dev.gamut.simulation.cluster;

import dev.gamut.base.RandomSource;
import dev.gamut.model.StrategyKind;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.SimulationFocus;
import dev.gamut.simulation.workload.Workload;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Reduces the run that a seed draws to a run with a [SimulationFocus].
final class FocusedRun {
  private static final long SALT = 0xf0c05edL;
  private static final double SHARE = 0.5;

  /// The expected number of fault kinds that remain of the seed's ordinary mix.
  private static final double OTHER_FAULTS = 2;

  /// Delays and lag leave the feature working, and are most effective among few other faults.
  private static final double INDEPENDENT_FAULTS_KEPT = 0.8;

  /// Faults that seldom have an effect at the rates of ordinary mixes.
  private static final List<FaultKind> SCARCE_FAULTS =
      List.of(
          FaultKind.CLOCK_MISSET,
          FaultKind.LOOPS_INCREASED,
          FaultKind.PARTITION_CHAIN,
          FaultKind.POWER_LOST_IN_WRITE,
          FaultKind.PROCESS_KILLED,
          FaultKind.WRITE_LOST);

  private final RandomSource entropy;
  private final SimulationFocus focus;

  FocusedRun(long seed, SimulationFocus focus) {
    this.entropy = RandomSource.seeded(~seed ^ SALT);
    this.focus = focus;
  }

  /// Draws the focus of a seed.
  static SimulationFocus draw(long seed, RunParameters shape) {
    RandomSource entropy = RandomSource.seeded(seed ^ SALT);
    if (!entropy.chance(SHARE)) {
      return SimulationFocus.NONE;
    }
    List<SimulationFocus> weighted = new ArrayList<>();
    for (SimulationFocus each : SimulationFocus.values()) {
      for (int i = 0; i < each.weight(shape); i++) {
        weighted.add(each);
      }
    }
    return weighted.get(entropy.below(weighted.size()));
  }

  /// Returns faults at protocol steps, and a few of the faults of an ordinary mix.
  FaultMix mix(FaultMix ordinary) {
    FaultMix mix = FaultMix.quiet();
    double kept = Math.min(0.5, OTHER_FAULTS / Math.max(1, ordinary.rates().size()));
    for (Map.Entry<FaultKind, Double> each : ordinary.rates().entrySet()) {
      if (entropy.chance(each.getKey().isIndependent() ? INDEPENDENT_FAULTS_KEPT : kept)) {
        mix = mix.with(each.getKey(), each.getValue());
      }
    }
    for (FaultKind kind : supportingFaults()) {
      if (entropy.chance(0.5)) {
        mix = mix.withAll(Set.of(kind));
      }
    }
    if (entropy.chance(0.4)) {
      mix = mix.withAll(Set.of(SCARCE_FAULTS.get(entropy.below(SCARCE_FAULTS.size()))));
    }
    return mix.withAll(Set.of(FaultKind.STEP_INTERRUPTED, FaultKind.STEP_REPEATED));
  }

  /// Faults that make the feature's rare steps occur, or that reorder its messages.
  private List<FaultKind> supportingFaults() {
    return switch (focus) {
      case SNAPSHOTS ->
          List.of(FaultKind.PARTITION_ONE, FaultKind.SNAPSHOT_START_LATE, FaultKind.TRANSFER_LATE);
      case MIGRATION ->
          List.of(FaultKind.SWITCH_DISTURBED, FaultKind.REQUEST_LATE, FaultKind.CLIENT_KILLED);
      case TRANSACTIONS, BACKUPS -> List.of(FaultKind.REQUEST_LATE, FaultKind.CLIENT_KILLED);
      case GLOBAL_INDEX -> List.of(FaultKind.CLIENT_KILLED);
      case LOCKS -> List.of(FaultKind.LEADER_OUTLIVED, FaultKind.CLIENT_KILLED);
      case FAILOVER -> List.of(FaultKind.LEADER_OUTLIVED);
      case PAXOS -> List.of(FaultKind.DECISION_LATE, FaultKind.DECIDER_CUT_OFF);
      case REPAIR ->
          List.of(
              FaultKind.WRITE_LATE,
              FaultKind.PARTITION_HALVES,
              FaultKind.TRANSFER_LATE,
              FaultKind.PROCESS_KILLED);
      case REPLICA_MOVES, NODE_CHANGES ->
          List.of(FaultKind.POWER_LOST_IN_MOVE, FaultKind.TRANSFER_LATE, FaultKind.PARTITION_ONE);
      default -> List.of();
    };
  }

  /// Returns a small cluster with a light load, for the same kind of table as an ordinary shape.
  RunParameters shape(RunParameters ordinary) {
    StrategyKind strategy = ordinary.strategy();
    int replicas = strategy.canBeResized() ? drawReplicas() : ordinary.replicas();
    boolean needsWrites = focus.needsBasicLoad();
    return new RunParameters(
        nodes(ordinary, replicas),
        ordinary.loops(),
        Math.max(2, ordinary.clients()),
        needsWrites ? Math.max(2, ordinary.workers()) : 1,
        keys(ordinary.keys()),
        (int) (needsWrites ? entropy.between(40, 90) : entropy.between(10, 25)),
        needsWrites ? 1 + entropy.below(2) : 2 + entropy.below(2),
        replicas,
        strategy,
        ordinary.partitionBy(),
        ordinary.quorums(),
        ordinary.tight() || (focus == SimulationFocus.FAILOVER && entropy.chance(0.5)),
        false,
        workloads(ordinary.beside()),
        focus);
  }

  /// A snapshot needs several chunks, and proposers need to compete.
  private int keys(int ordinary) {
    return switch (focus) {
      case SNAPSHOTS -> 12 + ordinary;
      case PAXOS -> 2 + ordinary % 4;
      default -> ordinary;
    };
  }

  /// With one replica, no failover ends an outage, so it lasts beyond the protocol's deadlines.
  private int drawReplicas() {
    return switch (focus) {
      case FAILOVER, SNAPSHOTS -> entropy.chance(0.3) ? 5 : 3;
      case REPLICA_MOVES -> entropy.chance(0.7) ? 3 : 1 + entropy.below(4);
      case TRANSACTIONS, BACKUPS, MIGRATION -> entropy.chance(0.25) ? 1 : 3;
      default -> 3;
    };
  }

  /// Replicas move only if some node has none.
  private int nodes(RunParameters ordinary, int replicas) {
    boolean moves = focus == SimulationFocus.REPLICA_MOVES;
    if (ordinary.strategy().canBeResized()) {
      boolean hasSpares = moves || entropy.chance(focus == SimulationFocus.SNAPSHOTS ? 0.4 : 0.1);
      return Math.max(3, replicas + (hasSpares ? 1 + entropy.below(2) : 0));
    }
    if (!moves || ordinary.nodes() > replicas * ordinary.sites()) {
      return ordinary.nodes();
    }
    return ordinary.nodes() + ordinary.sites();
  }

  /// Those of the focus, and up to two others, whose state the feature must preserve.
  private Set<Workload> workloads(Set<Workload> ordinary) {
    Set<Workload> workloads = EnumSet.noneOf(Workload.class);
    workloads.addAll(focus.workloads());
    List<Workload> candidates = new ArrayList<>(ordinary);
    int others = focus == SimulationFocus.WORKLOAD ? 2 : entropy.below(3);
    for (int i = 0; i < others && !candidates.isEmpty(); i++) {
      workloads.add(candidates.remove(entropy.below(candidates.size())));
    }
    if (focus == SimulationFocus.FAILOVER && entropy.chance(0.4)) {
      workloads.add(Workload.CHOSEN_LEADERS);
    }
    if ((focus == SimulationFocus.MIGRATION || focus == SimulationFocus.SNAPSHOTS)
        && entropy.chance(0.4)) {
      workloads.add(Workload.TRANSACTIONS);
    }
    for (Workload application : applications()) {
      if (entropy.chance(0.3)) {
        workloads.add(application);
      }
    }
    return workloads;
  }

  /// Returns the workloads that use the feature in the most varied ways.
  private List<Workload> applications() {
    return switch (focus) {
      case MIGRATION -> List.of(Workload.CONTRACT, Workload.TYPED_CALLS);
      case TRANSACTIONS, BACKUPS, GLOBAL_INDEX, SNAPSHOTS, FAILOVER -> List.of(Workload.CONTRACT);
      case PAXOS -> List.of(Workload.TYPED_CALLS);
      case REPLICA_MOVES, NODE_CHANGES -> List.of(Workload.HASTY_OPERATOR);
      case NONE, WORKLOAD, LOCKS, REPAIR -> List.of();
    };
  }
}
