package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Cutover;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/// The parameters of a run's cluster, table and workloads, drawn from its seed.
///
/// @param keys that the load uses; few, so that operations meet
/// @param workers logical processes of each client, each with one operation under way
/// @param opsPerSecond of all clients together, about
/// @param loops of each node
/// @param quorums of a leaderless table; [Quorums#NONE] of every other
/// @param tight whether Raft sends an entry or two at a time and the journal writes and syncs in
///   two jobs, so that what usually goes together comes apart
/// @param serverTimes whether elections, heartbeats and housekeeping take the times of a server,
///   instead of short ones that let more happen in a short run
/// @param beside what there is beside the usual load, as far as the table allows it
/// @param focus the feature that the run concentrates on
public record RunParameters(
    int nodes,
    int loops,
    int clients,
    int workers,
    int keys,
    int opsPerSecond,
    int partitions,
    int replicas,
    StrategyKind strategy,
    PartitionBy partitionBy,
    Quorums quorums,
    boolean tight,
    boolean serverTimes,
    Set<Workload> beside,
    SimulationFocus focus) {
  private static final int SITES_MAX = 3;

  /// Mostly what people run; even and lone ones too.
  private static final int[] NODES = {1, 2, 3, 3, 3, 3, 3, 4, 5, 5, 5};

  public RunParameters {
    Invariant.require(replicas <= nodes, "%d replicas on %d nodes", replicas, nodes);
    EnumSet<Workload> copy = EnumSet.noneOf(Workload.class);
    copy.addAll(beside);
    beside = Collections.unmodifiableSet(copy);
  }

  /// A run with nothing beside the usual load.
  public RunParameters(
      int nodes,
      int loops,
      int clients,
      int workers,
      int keys,
      int opsPerSecond,
      int partitions,
      int replicas,
      StrategyKind strategy,
      PartitionBy partitionBy,
      Quorums quorums,
      boolean tight,
      boolean serverTimes) {
    this(
        nodes,
        loops,
        clients,
        workers,
        keys,
        opsPerSecond,
        partitions,
        replicas,
        strategy,
        partitionBy,
        quorums,
        tight,
        serverTimes,
        Set.of(),
        SimulationFocus.NONE);
  }

  public static RunParameters drawn(RandomSource entropy) {
    int nodes = NODES[entropy.below(NODES.length)];
    boolean local = entropy.below(12) == 0;
    int replicas = local ? 1 : Math.min(nodes, entropy.chance(0.2) ? 5 : 3);
    return new RunParameters(
        nodes,
        entropy.chance(0.3) ? 2 : 1,
        (int) entropy.between(1, 3),
        (int) entropy.between(1, 5),
        (int) entropy.between(1, 12),
        (int) entropy.between(20, 200),
        (int) entropy.between(1, 4),
        replicas,
        local ? StrategyKind.LOCAL : StrategyKind.CONSENSUS,
        entropy.chance(0.5) ? PartitionBy.HASH : PartitionBy.RANGE,
        Quorums.NONE,
        entropy.chance(0.25),
        false);
  }

  /// How many sites take writes by themselves; 1 where all replicas of a partition agree.
  public int sites() {
    return strategy.isOfSites() ? Math.min(SITES_MAX, nodes / replicas) : 1;
  }

  /// The site of a node, from 0. Those that join later are dealt out.
  public int siteOf(NodeId node) {
    int before = node.value() - 1;
    return before < nodes ? before * sites() / nodes : before % sites();
  }

  /// Returns the name of a node's site, which is empty in a cluster without sites.
  public String siteName(NodeId node) {
    return sites() == 1 ? "" : "s" + siteOf(node);
  }

  /// Whether replicas are moved about: wherever there is a node without one.
  public boolean isMoving() {
    return strategy.isReplicated() && nodes > replicas * sites() && !serverTimes;
  }

  /// Whether nodes join and leave.
  public boolean hasNodesThatJoin(SimulatedWorld world) {
    return strategy.isReplicated() && has(world, Workload.NODES_THAT_JOIN);
  }

  /// Every fourth seed has kinds of faults and reads that the others have not.
  public static boolean isLookedOn(long seed) {
    return seed % 4 == 3;
  }

  /// Schedules of one kind of fault take several steps, which more load may disturb or need: half
  /// of them have the load alone.
  private static boolean isLoadAlone(SimulatedWorld world) {
    return world.mix().rates().size() == 1 && world.seed() % 2 == 0;
  }

  /// Whether a run has a kind of work beside the usual load.
  public boolean has(SimulatedWorld world, Workload kind) {
    return !serverTimes && !isLoadAlone(world) && beside.contains(kind);
  }

  /// Whether another table has a global index.
  public boolean hasGlobalIndex(SimulatedWorld world) {
    return strategy.ordersWrites() && has(world, Workload.GLOBAL_INDEX);
  }

  /// Whether somebody sets flags, and clients watch them.
  public boolean hasFlags(SimulatedWorld world) {
    return has(world, Workload.FLAGS);
  }

  /// Whether callers have to prove who they are, and one of them lacks the rights for what it
  /// tries.
  public boolean isForUsersOnly(SimulatedWorld world) {
    return has(world, Workload.USERS_ONLY);
  }

  /// Whether the contract test runs on a table like that of the basic load.
  public boolean hasContractTable(SimulatedWorld world) {
    return beside.contains(Workload.CONTRACT)
        || has(world, Workload.INDEX_AND_EXPIRY)
        || has(world, Workload.TYPED_SCANS);
  }

  /// Whether an operator has other replicas lead all the time.
  public boolean hasChosenLeaders(SimulatedWorld world) {
    return strategy.ordersWrites() && replicas > 1 && has(world, Workload.CHOSEN_LEADERS);
  }

  /// Whether an operator changes how many replicas answer for the table.
  public boolean isAltered(SimulatedWorld world) {
    return replicas > 1 && has(world, Workload.ALTERED_TABLE);
  }

  /// Whether an operator changes how many replicas tables have.
  public boolean isResized(SimulatedWorld world) {
    return strategy.canBeResized() && has(world, Workload.RESIZED_TABLES);
  }

  /// Whether there are tables that an operator takes through all strategies.
  public boolean hasTravellingTables(SimulatedWorld world) {
    return has(world, Workload.CONVERTED_TABLES);
  }

  /// Whether all other tables are replaced by copies too, with another leader and other partitions.
  boolean isConverted(SimulatedWorld world) {
    return strategy.canBeResized() && has(world, Workload.CONVERTED_TABLES);
  }

  /// Whether all clients add to the same counters of another leaderless table.
  public boolean hasLeaderlessCounters(SimulatedWorld world) {
    return strategy.hasQuorums() && has(world, Workload.LEADERLESS_COUNTERS);
  }

  /// Whether all clients add to and remove from the same sets of another leaderless table.
  public boolean hasSets(SimulatedWorld world) {
    return strategy.hasQuorums() && has(world, Workload.SETS);
  }

  /// Whether all clients have transactions over two other tables.
  public boolean hasTransactions(SimulatedWorld world) {
    return strategy.ordersWrites() && strategy.isReplicated() && has(world, Workload.TRANSACTIONS);
  }

  /// Whether a process reads the tables of transactions as a backup does.
  public boolean hasBackups(SimulatedWorld world) {
    return has(world, Workload.BACKUPS);
  }

  /// Whether changes are followed as over HTTP, also those of transactions.
  public boolean hasChangesByPage(SimulatedWorld world) {
    return strategy.ordersWrites() && has(world, Workload.CHANGES_BY_PAGE);
  }

  /// Whether all clients use tables that are altered, indexed and dropped meanwhile.
  public boolean hasChangingTables(SimulatedWorld world) {
    return has(world, Workload.CHANGING_TABLES);
  }

  /// Whether an operator asks for what must be refused.
  public boolean hasHastyOperator(SimulatedWorld world) {
    return has(world, Workload.HASTY_OPERATOR);
  }

  /// Whether all clients take seats that expire, and follow who has them.
  public boolean hasSeats(SimulatedWorld world) {
    return strategy.ordersWrites() && has(world, Workload.SEATS);
  }

  /// Whether each client takes locks beside its other calls.
  public boolean hasLocks(SimulatedWorld world) {
    return strategy.ordersWrites() && has(world, Workload.LOCKS);
  }

  /// How long client ids live: short enough in some runs for many to expire.
  long clientLifetimeMillis(SimulatedWorld world) {
    boolean isShort = beside.contains(Workload.SHORT_LIVED_CLIENTS) && !serverTimes;
    // The background workers share these clients, which reject timeouts above half the lifetime.
    // A request of a cutover may take its whole budget, which the hasty operator raises to 20 s.
    long shortMillis = hasHastyOperator(world) ? 40_000 : 2 * Cutover.LIMIT_DEFAULT.toMillis();
    boolean migrates = hasTravellingTables(world) || hasHastyOperator(world);
    if (!isShort || hasLocks(world)) {
      return 600_000;
    }
    return migrates ? shortMillis : 10_000;
  }

  /// Whether an operator has replicas rebuilt.
  public boolean isRebuilding(RandomSource entropy) {
    return strategy.hasQuorums()
        && entropy.chance(focus == SimulationFocus.REPAIR ? 0.7 : 0.3)
        && !serverTimes;
  }

  /// How many disks may lose what they had synced: less than half of the replicas of any group, and
  /// of a leaderless one fewer than have what was acknowledged; of an asynchronous one none, as the
  /// leader's may be all that has it. They are the same for a whole run.
  public int damagedDisks(long seed) {
    int minority = (replicas - 1) / 2;
    return switch (strategy) {
      case LOCAL -> 0;
      case CONSENSUS -> minority;
      case SINGLE_LEADER -> acknowledgement(seed).canLose() ? 0 : minority;
      case MULTI_LEADER, LEADERLESS -> Math.min(minority, quorums.write() - 1);
    };
  }

  /// The same with a single-leader table instead of a consensus one.
  public RunParameters singleLeader() {
    return with(nodes, replicas, StrategyKind.SINGLE_LEADER, quorums, tight);
  }

  public RunParameters tightened() {
    return with(nodes, replicas, strategy, quorums, true);
  }

  private RunParameters with(
      int allNodes, int copies, StrategyKind kind, Quorums given, boolean isTight) {
    return new RunParameters(
        allNodes,
        loops,
        clients,
        workers,
        keys,
        opsPerSecond,
        partitions,
        copies,
        kind,
        partitionBy,
        given,
        isTight,
        serverTimes,
        beside,
        focus);
  }

  /// The same with other work beside the usual load.
  public RunParameters with(Set<Workload> more) {
    return new RunParameters(
        nodes,
        loops,
        clients,
        workers,
        keys,
        opsPerSecond,
        partitions,
        replicas,
        strategy,
        partitionBy,
        quorums,
        tight,
        serverTimes,
        more,
        focus);
  }

  /// Returns a copy with at most three nodes, unless the quorums need more. A multi-leader cluster
  /// loses only its spare nodes.
  public RunParameters withFewNodes() {
    if (strategy.isOfSites()) {
      return with(sites() * replicas, replicas, strategy, quorums, tight);
    }
    boolean needsNodes = quorums.sloppy() || (strategy.hasQuorums() && replicas > 3);
    return needsNodes
        ? this
        : with(Math.min(3, nodes), Math.min(3, replicas), strategy, quorums, tight);
  }

  /// Returns a copy with at most two clients and partitions if it has several costly workloads,
  /// because most of them run on every client and copy the partitioning of the main table.
  public RunParameters scaledToWorkloads() {
    if (beside.stream().filter(Workload::isCostly).count() < 2) {
      return this;
    }
    return new RunParameters(
        nodes,
        loops,
        Math.min(2, clients),
        workers,
        keys,
        opsPerSecond,
        Math.min(2, partitions),
        replicas,
        strategy,
        partitionBy,
        quorums,
        tight,
        serverTimes,
        beside,
        focus);
  }

  /// The same with a leaderless table: majorities as quorums, or any others, strict or sloppy.
  public RunParameters leaderless(RandomSource entropy) {
    int replicas = nodes >= 5 && entropy.chance(0.4) ? 5 : 3;
    int majority = replicas / 2 + 1;
    boolean majorities = entropy.chance(0.5);
    int read = majorities ? majority : (int) entropy.between(1, replicas);
    int write = majorities ? majority : (int) entropy.between(1, majority);
    ConflictPolicy conflict =
        entropy.chance(0.5) ? ConflictPolicy.SIBLINGS : ConflictPolicy.LAST_WRITER_WINS;
    int spare = entropy.chance(0.4) ? (int) entropy.between(1, 2) : 0;
    int all = Math.max(nodes, replicas + spare);
    boolean sloppy = all > replicas && entropy.chance(0.5);
    Quorums quorums = new Quorums(read, write, sloppy, conflict);
    return with(all, replicas, StrategyKind.LEADERLESS, quorums, tight);
  }

  /// The same with a multi-leader table: two sites, or three, with one to three replicas in each.
  public RunParameters multiLeader(RandomSource entropy) {
    int sites = entropy.chance(0.7) ? 2 : SITES_MAX;
    int copies = (int) entropy.between(1, sites == 2 ? 3 : 2);
    int spare = entropy.chance(0.3) ? sites : 0;
    int majority = copies / 2 + 1;
    boolean majorities = entropy.chance(0.7);
    Quorums quorums =
        new Quorums(
            majorities ? majority : (int) entropy.between(1, copies),
            majorities ? majority : (int) entropy.between(1, majority),
            false,
            entropy.chance(0.5) ? ConflictPolicy.SIBLINGS : ConflictPolicy.LAST_WRITER_WINS);
    int all = sites * copies + spare;
    return with(all, copies, StrategyKind.MULTI_LEADER, quorums, tight);
  }

  /// Nodes with the times of servers, and no load of their own.
  ///
  /// @param quorums of the only table, which is leaderless
  public static RunParameters toMeasure(int nodes, int replicas, Quorums quorums) {
    StrategyKind strategy = StrategyKind.LEADERLESS;
    return new RunParameters(
        nodes, 1, nodes, 1, 1, 1, 1, replicas, strategy, PartitionBy.HASH, quorums, false, true);
  }

  /// The same with a multi-leader table on two sites, and so many replicas in each.
  public static RunParameters toMeasureSites(int replicas, Quorums quorums) {
    return toMeasure(2 * replicas, replicas, quorums)
        .with(2 * replicas, replicas, StrategyKind.MULTI_LEADER, quorums, false);
  }

  /// Five nodes at a hundred operations a second, a batch or a page of a scan being one: what the
  /// simulator's speed is measured with.
  public static RunParameters forSpeed() {
    StrategyKind strategy = StrategyKind.CONSENSUS;
    return new RunParameters(
        5, 1, 2, 5, 1_000, 103, 8, 3, strategy, PartitionBy.HASH, Quorums.NONE, false, true);
  }

  /// Draws the mode of a single-leader table. Half of the modes can lose writes.
  public Acknowledgement acknowledgement(long seed) {
    return switch (RandomSource.seeded(seed ^ 0xac4L).below(8)) {
      case 0 -> Acknowledgement.SYNC.orContinue();
      case 1 -> Acknowledgement.SYNC;
      case 2 -> Acknowledgement.semiSync(replicas / 2).orContinue();
      case 3 -> Acknowledgement.semiSync(replicas / 2);
      default -> Acknowledgement.ASYNC;
    };
  }
}
