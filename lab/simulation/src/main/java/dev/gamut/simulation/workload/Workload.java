package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.model.StrategyKind;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// The optional workloads that a run can have beside its basic load. Each is drawn separately, so
/// that any two occur together in some runs. [RunParameters] decides whether the run's table allows
/// it.
public enum Workload {
  ALTERED_TABLE,
  /// Followers of changes read each page anew, and through any node, as callers over HTTP do.
  CHANGES_BY_PAGE,
  CHANGING_TABLES,
  CHOSEN_LEADERS,
  FLAGS,
  GLOBAL_INDEX,
  /// Somebody asks for what must be refused.
  HASTY_OPERATOR,
  INDEX_AND_EXPIRY,
  LEADERLESS_COUNTERS,
  LOCKS,
  NODES_THAT_JOIN,
  RESIZED_TABLES,
  SEATS,
  SETS,
  SHORT_LIVED_CLIENTS,
  TRANSACTIONS,
  USERS_ONLY,
  /// A process reads the tables of transactions as a backup does.
  BACKUPS,
  /// Tables are replaced by copies with another strategy or other partitions.
  CONVERTED_TABLES,

  /// Applications use the update loops and transactions of the typed Java API.
  TYPED_CALLS,

  /// Applications iterate over scans and index queries of the Java API.
  TYPED_SCANS,

  /// Applications use the locks and elections of the Java API.
  TYPED_LOCKS,

  /// Applications process a change feed with a consumer group of the Java API.
  TYPED_CONSUMERS,
  /// A process archives restore points and replays each of them.
  RESTORE_POINTS,

  /// The generator and checker of the contract test run on a table like that of the basic load.
  CONTRACT;
  private static final long SALT = 0x30b10adL;
  private static final int PAIR_ONE_IN = 10;

  /// Returns the workloads of a seed. Some runs have only two, so that nothing else disturbs an
  /// operation of several steps (Groce et al., *Swarm Testing*, 2012).
  ///
  /// @param strategy of the main table
  public static Set<Workload> drawnBy(long seed, StrategyKind strategy) {
    RandomSource entropy = RandomSource.seeded(seed ^ SALT);
    List<Workload> candidates = Stream.of(values()).filter(each -> each.runsOn(strategy)).toList();
    Set<Workload> drawn = EnumSet.noneOf(Workload.class);
    if (entropy.below(PAIR_ONE_IN) == 0) {
      drawn.add(candidates.get(entropy.below(candidates.size())));
      drawn.add(candidates.get(entropy.below(candidates.size())));
      return drawn;
    }
    double share = entropy.between(5, 50) / 100.0;
    for (Workload each : candidates) {
      if (entropy.chance(share)) {
        drawn.add(each);
      }
    }
    // Conversions matter most to these, so they meet more often than other pairs.
    for (Workload each : List.of(TYPED_CALLS, CONTRACT, TYPED_CONSUMERS)) {
      if (drawn.contains(CONVERTED_TABLES) && each.runsOn(strategy) && entropy.chance(0.3)) {
        drawn.add(each);
      }
    }
    List<Workload> costly = new ArrayList<>(drawn.stream().filter(Workload::isCostly).toList());
    int costlyMax = strategy.hasQuorums() ? 2 : 3;
    while (costly.size() > costlyMax) {
      drawn.remove(costly.remove(entropy.below(costly.size())));
    }
    return drawn;
  }

  /// Returns false if the workload has no effect with this strategy, and would displace another.
  boolean runsOn(StrategyKind strategy) {
    return switch (this) {
      case LEADERLESS_COUNTERS, SETS -> strategy.hasQuorums();
      case TRANSACTIONS, BACKUPS, CHOSEN_LEADERS, RESIZED_TABLES -> strategy.canBeResized();
      case CHANGES_BY_PAGE, GLOBAL_INDEX, LOCKS, SEATS, TYPED_LOCKS, TYPED_CONSUMERS ->
          strategy.ordersWrites();
      default -> true;
    };
  }

  /// Returns whether the workload counts toward the limit of a run. Those that add tables or nodes,
  /// or read all tables, multiply each other's cost.
  boolean isCostly() {
    return switch (this) {
      case ALTERED_TABLE,
          BACKUPS,
          CHANGES_BY_PAGE,
          CHOSEN_LEADERS,
          CONTRACT,
          FLAGS,
          INDEX_AND_EXPIRY,
          RESIZED_TABLES,
          SHORT_LIVED_CLIENTS,
          TYPED_SCANS,
          USERS_ONLY ->
          false;
      default -> true;
    };
  }
}
