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
  /// An operator changes how many replicas must acknowledge writes or serve reads, on
  /// single-leader, leaderless and multi-leader tables.
  ALTERED_TABLE,
  /// Consumers read the change feed as HTTP clients do: each page with a new reader, through any
  /// node.
  CHANGES_BY_PAGE,
  /// All clients use two tables that are altered, indexed, dropped and recreated.
  CHANGING_TABLES,
  /// An operator continually transfers leadership.
  CHOSEN_LEADERS,
  /// Clients watch a feature flag and never revert to an older state.
  FLAGS,
  /// Clients find their own documents in a global index, under the last value they wrote and no
  /// other. In focused runs, some indexes are built in small pages, during writes, by several
  /// workers in succession.
  GLOBAL_INDEX,
  /// An operator sends random administrative commands, mostly for nodes, replicas and tables in
  /// transition. Whichever are accepted, the catalog stays valid, no item is lost, and migrations
  /// complete.
  HASTY_OPERATOR,
  /// The contract test creates and drops an index during writes. In half of the runs, its table has
  /// a TTL of one second.
  INDEX_AND_EXPIRY,
  /// The contract test runs on a counter table.
  LEADERLESS_COUNTERS,
  /// Clients acquire locks and are paused for longer than their leases. Their writes carry fencing
  /// tokens, and only a later token of the same lock may fence them.
  LOCKS,
  /// Nodes are added, drained, declared lost and removed.
  NODES_THAT_JOIN,
  /// An operator changes the replica count.
  RESIZED_TABLES,
  /// Clients reserve seats with a TTL, extend some reservations, and reserve several seats in one
  /// transaction.
  SEATS,
  /// The contract test runs on an add-wins table.
  SETS,
  /// Client IDs expire after 10 s, except in runs with locks.
  SHORT_LIVED_CLIENTS,
  /// Transactions over two tables append to lists and transfer money. They must be strictly
  /// serializable.
  TRANSACTIONS,
  /// Authentication is required. One user keeps attempting unauthorized operations.
  USERS_ONLY,
  /// A process reads the tables of [#TRANSACTIONS] as a backup does. Unless it reports missing
  /// data, a read must contain every previously acknowledged write. A consistent snapshot must also
  /// contain all the money and no later write.
  BACKUPS,
  /// An operator migrates tables to other strategies and partitionings, and cancels some
  /// migrations. Ordered tables of other workloads take part, with one history across the cutover.
  /// Two more tables go through all strategies, with siblings, counters, contexts, retried writes
  /// and forced cutovers. With [#TRANSACTIONS], clients also retry transactions across migrations
  /// and reuse some operation IDs for other requests.
  CONVERTED_TABLES,

  /// Applications call the blocking Java API in virtual time: `Documents` updates and transactions,
  /// with their retries. An update that returns is applied exactly once, a rejected one never, and
  /// one with an unknown outcome at most once. With [#CONVERTED_TABLES], their tables go through
  /// all strategies.
  TYPED_CALLS,

  /// The contract test iterates slowly over a `Scan` or `Query` in pages of three items.
  TYPED_SCANS,

  /// Applications use `DistributedLock` and `Election`, and some locks are released by force.
  /// Otherwise, two holders never both report the lock as held. A fenced write is never applied
  /// after that of a later holder.
  TYPED_LOCKS,

  /// A group of change consumers processes increasing numbers, also across migrations. Members
  /// stop, lose their locks and have failing handlers. Every change is processed, never before an
  /// earlier change of its key, and only once under one lock. The checks end if a consumer is told
  /// that changes are gone.
  TYPED_CONSUMERS,
  /// The production archiver writes restore points to a repository in memory that sometimes fails,
  /// while base backups run. Every point is restored: a table with ordered writes must equal the
  /// snapshot of the point, transfers must balance, and the contract test checks its tables as
  /// snapshots.
  RESTORE_POINTS,

  /// The contract test runs on a second table. Every leaderless and multi-leader run has it. It
  /// leaves availability during faults, locks, global indexes and most commands to contract runs.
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
