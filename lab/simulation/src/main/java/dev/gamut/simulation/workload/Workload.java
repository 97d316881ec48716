package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Kinds of work that a run can have beside its usual load. Each is drawn by itself, so that any
/// two meet in some runs; whether the run's table allows it, [RunParameters] says.
public enum Workload {
  ALTERED_TABLE,
  BOUNDED_READS,
  /// Followers of changes read each page anew, and through any node, as callers over HTTP do.
  CHANGES_BY_PAGE,
  CHANGING_TABLES,
  CHOSEN_LEADERS,
  COUNTERS,
  EVENTUAL_READS,
  FLAGS,
  GLOBAL_INDEX,
  /// Somebody asks for what must be refused.
  HASTY_OPERATOR,
  HTTP_CALLERS,
  INDEX_AND_EXPIRY,
  LEADERLESS_COUNTERS,
  LOCKS,
  NODES_THAT_JOIN,
  REPEATED_WRITES,
  RESIZED_TABLES,
  SEATS,
  SESSIONS,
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

  MIXED_ITEMS,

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

  /// Those of a seed: a few or many, and in some runs two alone, so that nothing else disturbs what
  /// takes several steps (Groce et al., *Swarm Testing*, 2012).
  public static Set<Workload> drawnBy(long seed) {
    RandomSource entropy = RandomSource.seeded(seed ^ SALT);
    Set<Workload> drawn = EnumSet.noneOf(Workload.class);
    if (entropy.below(PAIR_ONE_IN) == 0) {
      Workload[] all = values();
      drawn.add(all[entropy.below(all.length)]);
      drawn.add(all[entropy.below(all.length)]);
      return drawn;
    }
    double share = entropy.between(5, 50) / 100.0;
    for (Workload each : values()) {
      if (entropy.chance(share)) {
        drawn.add(each);
      }
    }
    // Conversions matter most to these, so they meet more often than other pairs.
    for (Workload each : List.of(TYPED_CALLS, MIXED_ITEMS, TYPED_CONSUMERS)) {
      if (drawn.contains(CONVERTED_TABLES) && entropy.chance(0.3)) {
        drawn.add(each);
      }
    }
    return drawn;
  }
}
