package dev.gamut.simulation.cluster;

import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.simulation.invariant.CatalogInvariants;
import dev.gamut.simulation.invariant.FeedEquality;
import dev.gamut.simulation.invariant.FrontierGrowthInvariant;
import dev.gamut.simulation.invariant.IndexEquality;
import dev.gamut.simulation.invariant.LeaderlessQuiescence;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Waits, when a run has healed and its load has ended, until the replicas of leaderless tables
/// agree, and says what is wrong with what they agree on.
final class ConvergenceWait {
  private static final long SECOND = 1_000_000_000L;
  private static final long CONVERGED_WITHIN_NANOS = 30 * SECOND;
  private static final long MOVED_WITHIN_NANOS = 60 * SECOND;
  private static final long QUIESCENT_WITHIN_NANOS = 120 * SECOND;
  private static final long COLLECTED_WITHIN_NANOS = 60 * SECOND;

  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private final IndexEquality indexes;
  private final FeedEquality feeds;
  private final FrontierGrowthInvariant frontiers;

  ConvergenceWait(SimulatedWorld world, SimulatedCluster cluster) {
    this.indexes = new IndexEquality(cluster.replicas);
    this.feeds = new FeedEquality(cluster.replicas);
    this.frontiers = new FrontierGrowthInvariant(cluster.replicas, cluster.damage);
    this.world = world;
    this.cluster = cluster;
  }

  /// Waits until all replicas of tables with one order of writes have applied all of it, and know
  /// who belongs to their groups.
  @Nullable String lag() {
    return waitFor(
        () -> {
          String behind = cluster.lag();
          return behind == null ? cluster.misbelief() : behind;
        },
        CONVERGED_WITHIN_NANOS);
  }

  /// Waits until no replica moves any more, and all are where the catalog wants them. A node may be
  /// taken into the cluster late, by a change whose outcome nobody was told.
  @Nullable String moves() {
    return waitFor(
        () -> {
          cluster.runAll();
          return cluster.moving();
        },
        MOVED_WITHIN_NANOS);
  }

  /// Looks every second until nothing is wrong any more, or the time is up.
  private @Nullable String waitFor(Supplier<@Nullable String> look, long nanosMax) {
    long until = world.nowNanos() + nanosMax;
    String wrong = look.get();
    while (wrong != null && world.nowNanos() < until) {
      world.runFor(SECOND);
      wrong = look.get();
    }
    return wrong;
  }

  /// Waits for the replicas of a leaderless table to converge. Once their values are equal, they
  /// have further time to exchange and collect the markers and tombstones, which no client sees.
  @Nullable String convergence() {
    Function<Table, @Nullable String> look =
        table ->
            table.spec().strategy().hasQuorums() ? cluster.convergence.difference(table) : null;
    Function<Table, @Nullable String> inValues =
        table -> {
          String wrong = look.apply(table);
          return wrong == null || cluster.convergence.hasEqualValues(table) ? null : wrong;
        };
    String wrong = waitForCollection(look);
    return wrong == null || cluster.inAnyTable(inValues) != null
        ? wrong
        : waitFor(() -> cluster.inAnyTable(look), COLLECTED_WITHIN_NANOS);
  }

  /// If only garbage remains that may be waiting for a future timestamp, passes that time.
  private @Nullable String waitForCollection(Function<Table, @Nullable String> look) {
    String wrong = waitFor(() -> cluster.inAnyTable(look), CONVERGED_WITHIN_NANOS);
    long shownMillis =
        world.machines().stream().mapToLong(SimulatedMachine::shownMillis).max().orElse(0);
    Function<Table, @Nullable String> withoutGarbage =
        table ->
            mayRetainGarbage(table) ? cluster.convergence.disagreement(table) : look.apply(table);
    if (wrong == null
        || shownMillis - world.wallMillis() < 1_000
        || cluster.inAnyTable(withoutGarbage) != null) {
      return wrong;
    }
    world.skip(shownMillis - world.wallMillis());
    return waitFor(() -> cluster.inAnyTable(look), CONVERGED_WITHIN_NANOS);
  }

  static boolean mayRetainGarbage(Table table) {
    Quorums quorums = table.spec().quorums();
    return quorums.conflict() == ConflictPolicy.ADD_WINS
        || (quorums.sloppy() && quorums.conflict() == ConflictPolicy.LAST_WRITER_WINS);
  }

  /// Waits until nothing is locked or recorded of transactions any more.
  @Nullable String transactions() {
    return waitFor(cluster::unfinishedTransaction, CONVERGED_WITHIN_NANOS);
  }

  /// Waits until indexes are built, and what has expired is gone.
  @Nullable String indexes() {
    return waitForCollection(table -> indexes.unfinished(table, world.wallMillis()));
  }

  /// Which index is not what its items say, which replica has lost what it had seen, or what no
  /// catalog may say, now; null for none.
  @Nullable String wrongNow() {
    String lost = cluster.inLeaderless(frontiers::loss);
    String wrong = lost == null ? cluster.inAnyTable(indexes::difference) : lost;
    String unsound = wrong == null ? CatalogInvariants.fault(cluster.latest()) : wrong;
    return unsound == null ? cluster.inAnyTable(feeds::difference) : unsound;
  }

  /// What is wrong with replicas that have converged; null for nothing.
  @Nullable String leaderless() {
    String uncompared = compared();
    String uncollected = uncompared == null ? collected() : uncompared;
    return uncollected == null ? quiescent() : uncollected;
  }

  private @Nullable String quiescent() {
    LeaderlessQuiescence memory = new LeaderlessQuiescence(cluster.replicas, cluster::node);
    return waitFor(memory::poll, QUIESCENT_WITHIN_NANOS);
  }

  /// Waits until all replicas have compared with each other what they hold since they converged.
  private @Nullable String compared() {
    long begun = world.nowNanos();
    String missing = cluster.uncompared(0);
    while (missing != null && world.nowNanos() < begun + CONVERGED_WITHIN_NANOS) {
      missing = cluster.uncompared((world.nowNanos() - begun) / 1_000_000);
    }
    return missing;
  }

  /// Waits until no replica keeps anything of what it promised and accepted.
  private @Nullable String collected() {
    return waitFor(cluster::uncollected, COLLECTED_WITHIN_NANOS);
  }
}
