package dev.gamut.simulation.cluster;

import dev.gamut.base.RandomSource;
import dev.gamut.base.TestMode;
import dev.gamut.checker.history.History;
import dev.gamut.checker.linearizability.CheckResult;
import dev.gamut.checker.linearizability.Limits;
import dev.gamut.checker.linearizability.LinearizabilityChecker;
import dev.gamut.checker.linearizability.model.Model;
import dev.gamut.io.BatonSteps;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.invariant.UniqueDotInvariant;
import dev.gamut.simulation.nemesis.Nemesis;
import dev.gamut.simulation.pairs.FeaturePairRecorder;
import dev.gamut.simulation.workload.BasicWorkload;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.SimulationFocus;
import dev.gamut.simulation.workload.Workload;
import dev.gamut.simulation.workload.WorkloadRecorders;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.ProtocolSteps;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One seed: a cluster and its clients, a while with faults, a while without, and judgement. Safety
/// is judged by the invariants after every event and by the history; liveness by operations that
/// must succeed soon once everything has healed.
public final class ClusterRun implements Simulation {
  private static final long SECOND = 1_000_000_000L;
  private static final long CREATED_WITHIN_NANOS = 60 * SECOND;
  private static final long PROGRESS_WITHIN_NANOS = 60 * SECOND;
  private static final int LEADERLESS_ONE_IN = 4;
  private static final int SINGLE_ONE_IN = 4;
  private static final int SITES_ONE_IN = 8;
  private static final long SITES_SALT = 0x517e5L;
  private static final long SINGLE_SALT = 0x51461eL;
  private static final long LEADERLESS_SALT = 0x1eade71e55L;
  private static final long SELDOM_SALT = 0x5e1d03L;
  private static final long SMALL_SALT = 0x53a11L;
  private static final long AIMED_SALT = 0xa13edL;
  private static final List<FaultKind> AIMED =
      List.of(FaultKind.DECISION_LATE, FaultKind.WRITE_LATE, FaultKind.DECIDER_CUT_OFF);
  private static final long STEPS_MAX = 20_000_000;

  private final long seed;
  private final RunParameters shape;
  private final RandomLimits limits;
  private final SimulatedWorld world;
  private final SimulatedCluster cluster;
  private final UniqueDotInvariant dots = new UniqueDotInvariant();
  private final FeaturePairRecorder pairs;
  private final ConvergenceWait settling;
  private final History.Builder history = History.builder();
  private final FeatureWorkloads sideWorkloads;
  private final BasicWorkload load;
  private final List<NetworkPartition> clientPartitions = new ArrayList<>();
  private long faultyNanos;
  private boolean isThrottled;
  private Consumer<Nemesis.Targets> faultScript = _ -> {};
  private long succeededAfterHealing;
  private @Nullable LinearizabilityFailure misorder;

  public ClusterRun(long seed, Strategies strategies) {
    this(seed, strategies, Set.of());
  }

  /// @param also kinds of fault that strike as often as they ever do, beside those that are drawn
  public ClusterRun(long seed, Strategies strategies, Set<FaultKind> also) {
    FaultMix mix = mix(seed);
    RunParameters drawn = shape(seed, strategies, mix);
    // Heartbeats and continual replica moves make larger clusters about four times as expensive.
    boolean isSmall = RandomSource.seeded(seed ^ SMALL_SALT).chance(0.5);
    RunParameters basic = isSmall ? drawn.withFewNodes() : drawn;
    RunParameters shape = basic.with(Workload.drawnBy(seed, basic.strategy()));
    SimulationFocus focus = FocusedRun.draw(seed, shape);
    FocusedRun focused = new FocusedRun(seed, focus);
    boolean isOrdinary = focus == SimulationFocus.NONE;
    this(
        seed,
        (isOrdinary ? aimed(seed, mix, shape) : focused.mix(mix)).withAll(also),
        withResultChecks(isOrdinary ? shape.scaledToWorkloads() : focused.shape(shape)));
    isThrottled = true;
  }

  /// Only the contract test checks the results of unconditional calls on convergent tables.
  static RunParameters withResultChecks(RunParameters shape) {
    Set<Workload> workloads = EnumSet.of(Workload.CONTRACT);
    workloads.addAll(shape.beside());
    return shape.strategy().hasQuorums() ? shape.with(workloads) : shape;
  }

  /// @param beside instead of what the seed draws
  ClusterRun(long seed, Strategies strategies, Set<FaultKind> also, Set<Workload> beside) {
    this(seed, strategies, mix(seed).withAll(also), beside);
  }

  /// What a seed suffers.
  static FaultMix mix(long seed) {
    FaultMix mix = FaultMix.drawn(RandomSource.seeded(seed));
    return RunParameters.isLookedOn(seed)
        ? mix.withSeldom(RandomSource.seeded(seed ^ SELDOM_SALT))
        : mix;
  }

  private ClusterRun(long seed, Strategies strategies, FaultMix mix, Set<Workload> beside) {
    RunParameters shape = shape(seed, strategies, mix).with(beside);
    this(seed, aimed(seed, mix, shape), shape);
  }

  /// The same, half of the time each with the kinds that are aimed at what the run has. Mixes of
  /// nothing, or of one kind, stay so.
  private static FaultMix aimed(long seed, FaultMix mix, RunParameters shape) {
    List<FaultKind> kinds = new ArrayList<>(shape.strategy().hasQuorums() ? AIMED : List.of());
    if (shape.beside().contains(Workload.CONVERTED_TABLES)) {
      kinds.add(FaultKind.SWITCH_DISTURBED);
    }
    RandomSource entropy = RandomSource.seeded(seed ^ AIMED_SALT);
    FaultMix more = mix;
    for (FaultKind kind : kinds) {
      if (mix.rates().size() > 1 && mix.rate(kind) == 0 && entropy.chance(0.5)) {
        more = more.with(kind, kind.rateMax() * entropy.between(1, 1000) / 1000.0);
      }
    }
    return more;
  }

  private static RunParameters shape(long seed, Strategies strategies, FaultMix mix) {
    RunParameters any = RunParameters.drawn(RandomSource.seeded(~seed));
    // What a chase is after shows only where entries travel one at a time.
    RunParameters shape = mix.isOnly(FaultKind.LEADER_CHASED) ? any.tightened() : any;
    RandomSource entropy = RandomSource.seeded(seed ^ LEADERLESS_SALT);
    // Drawn whether asked for or not, so that a seed's leaderless table is the same under both.
    boolean drawn = entropy.below(LEADERLESS_ONE_IN) == 0;
    boolean leaderless =
        switch (strategies) {
          case ANY -> drawn;
          case ORDERED, SINGLE_LEADER, MULTI_LEADER -> false;
          case LEADERLESS -> true;
        };
    RandomSource ofSites = RandomSource.seeded(seed ^ SITES_SALT);
    boolean isOfSites = ofSites.below(SITES_ONE_IN) == 0 && strategies == Strategies.ANY;
    if (isOfSites || strategies == Strategies.MULTI_LEADER) {
      return shape.multiLeader(ofSites);
    }
    boolean single =
        switch (strategies) {
          case ANY -> RandomSource.seeded(seed ^ SINGLE_SALT).below(SINGLE_ONE_IN) == 0;
          case ORDERED, LEADERLESS, MULTI_LEADER -> false;
          case SINGLE_LEADER -> true;
        };
    if (leaderless) {
      return shape.leaderless(entropy);
    }
    return single && shape.strategy() == StrategyKind.CONSENSUS ? shape.singleLeader() : shape;
  }

  ClusterRun(long seed, FaultMix mix, RunParameters shape) {
    this(seed, mix, shape, RunTable.of(seed, shape), RandomLimits.of(seed, shape));
  }

  ClusterRun(long seed, FaultMix mix, RunParameters shape, TableSpec table, RandomLimits limits) {
    this.seed = seed;
    this.shape = shape;
    this.limits = limits;
    this.world = new SimulatedWorld(seed, mix);
    this.cluster = new SimulatedCluster(world, shape, dots, limits);
    MessageInspector inspector = new MessageInspector(cluster);
    world.network().inspect(inspector);
    world.messageFaults().setFormat(new SimulatedWireFormat(inspector::isLeaderless));
    ProtocolSteps steps = world.network().steps();
    steps.decodeWith(new StepDecoder(steps, inspector::isLeaderless));
    this.pairs = new FeaturePairRecorder(world::nowNanos, cluster::latest);
    this.settling = new ConvergenceWait(world, cluster);
    var records =
        new WorkloadRecorders(history, cluster::mayLose, cluster, pairs, limits.replicas());
    this.sideWorkloads = new FeatureWorkloads(world, shape, table, records);
    this.load = new BasicWorkload(world, shape, table, records, sideWorkloads);
    cluster.onLog(sideWorkloads::logged);
    long seconds = world.entropy("run").between(10, 40) + shape.focus().extraSeconds();
    this.faultyNanos = seconds * SECOND;
  }

  public RunParameters parameters() {
    return shape;
  }

  @Override
  public SimulatedWorld world() {
    return world;
  }

  /// Has it note which features meet. The run is the same, and takes a little longer.
  @Override
  public void recordPairs() {
    pairs.start();
  }

  /// Sets the length of the faulty phase, and a script that is called when that phase starts.
  void scriptFaults(long nanos, Consumer<Nemesis.Targets> script) {
    faultyNanos = nanos;
    faultScript = script;
  }

  /// Returns a run in which clients often retry, and only the linearizability check detects a write
  /// that is applied twice. Unlike the checks that would fail earlier, it can draw a timeline.
  public static ClusterRun forDuplicateWrites(long seed) {
    ClusterRun run =
        new ClusterRun(seed, Strategies.ORDERED, Set.of(FaultKind.CONNECTION_RESET), Set.of());
    run.cluster.preconditions.allowDuplicateWrites();
    return run;
  }

  @Override
  public RunReport run() {
    TestMode.require("a simulated run");
    return BatonSteps.onVirtualThread(this::runHere);
  }

  private RunReport runHere() {
    String failure;
    try {
      failure = phases();
    } catch (RuntimeException | Error e) {
      failure = RunReport.describe(e);
    }
    RunReport report = report(failure);
    world.end();
    return report;
  }

  private @Nullable String phases() {
    String stillborn = begin();
    if (stillborn != null) {
      return stillborn;
    }
    Nemesis nemesis = new Nemesis(world, targets());
    cluster.onGroupChange(nemesis::groupChanges);
    load.onCopyStep(nemesis::copyProceeds);
    load.allowFaults(nemesis.directedFaults());
    nemesis.allowKills(load.killableClients());
    world.takeChances(true);
    if (isThrottled) {
      load.startThrottling();
    }
    nemesis.preferSteps(shape.focus().stepPrefixes());
    nemesis.start();
    faultScript.accept(targets());
    for (long ran = 0; ran < faultyNanos; ran += SECOND) {
      world.runFor(Math.min(SECOND, faultyNanos - ran));
      pairs.struck(world.faults());
      String wrong = settling.wrongNow();
      if (wrong != null) {
        return wrong;
      }
    }
    nemesis.heal();
    String stuck = progress();
    // Conversion workers run on client machines here, and must reach every replica.
    clientPartitions.forEach(world.network()::mend);
    String incomplete =
        stuck == null ? new CompletionWait(world, cluster, load, limits.replicas()).run() : stuck;
    return incomplete != null ? incomplete : end();
  }

  /// Starts the cluster and its clients and creates the table, all without faults; returns what
  /// went wrong, or null.
  @Nullable String begin() {
    world.takeChances(false);
    // Some things happen once a minute.
    world.skip(Math.floorMod(world.seed(), 60) * SECOND / 1_000_000);
    cluster.start();
    load.start(cluster.addresses(), faultyNanos);
    if (!world.runUntil(load::created, CREATED_WITHIN_NANOS)) {
      return "liveness: no table could be created in a cluster without faults";
    }
    if (load.hasAtomicReads()) {
      spreadClients();
    }
    return null;
  }

  /// No client reaches all nodes, but each a replica of every partition: so they do not all ask the
  /// same replica, which has always seen what it answered before.
  private void spreadClients() {
    List<SimulatedMachine> nodes = cluster.machines();
    int missed = Math.min(nodes.size() - 1, 2 * (shape.replicas() - 1)) / 2;
    for (int i = 0; i < load.machines().size(); i++) {
      List<SimulatedMachine> beyond = new ArrayList<>();
      for (int j = 0; j < missed; j++) {
        beyond.add(nodes.get((i * missed + j) % nodes.size()));
      }
      clientPartitions.add(world.network().partition(List.of(load.machines().get(i)), beyond));
    }
  }

  /// Stops the load and judges the run; returns what was violated, or null.
  @Nullable String end() {
    load.stop();
    world.runFor(10 * SECOND);
    String unchecked = load.finalChecks.await(world);
    if (unchecked != null) {
      return unchecked;
    }
    String moving = settling.moves();
    // Followers apply in batches, so replicas need not reach one position while writes continue.
    load.setJobsSuspended(true);
    String lag = moving == null ? settling.lag() : moving;
    load.setJobsSuspended(false);
    String difference = lag == null ? cluster.difference() : lag;
    if (difference != null) {
      return difference;
    }
    String apart = settling.convergence();
    if (apart == null && shape.strategy().hasQuorums()) {
      apart = settling.leaderless();
      load.readLast(cluster.held(load.table()));
    }
    String unfinished = apart == null ? settling.transactions() : apart;
    String wrong = unfinished == null ? settling.indexes() : unfinished;
    String violation = wrong == null ? judge() : wrong;
    return violation == null && world.hasInternalChecks()
        ? new CleanupWait(world, cluster).run()
        : violation;
  }

  long collectedBelow() {
    return cluster.collectedBelow();
  }

  long calls() {
    return load.calls();
  }

  long invariantChecks() {
    return cluster.invariantChecks() + dots.count();
  }

  private Nemesis.Targets targets() {
    return new Nemesis.Targets(
        cluster.machines(), load.machines(), cluster::leader, cluster.damage);
  }

  private @Nullable String progress() {
    long before = load.succeeded();
    long wanted = Math.max(20, shape.opsPerSecond());
    boolean progressed =
        world.runUntil(
            () -> load.succeeded() - before >= wanted, world.nowNanos() + PROGRESS_WITHIN_NANOS);
    succeededAfterHealing = load.succeeded() - before;
    return progressed
        ? null
        : "liveness: "
            + succeededAfterHealing
            + " of "
            + wanted
            + " operations succeeded within a minute of healing";
  }

  private @Nullable String judge() {
    String both = load.acknowledged().revoke(cluster.lost(), cluster.unexpectedLosses());
    if (both != null) {
      return both;
    }
    String torn = sideWorkloads.fault();
    if (torn != null) {
      return torn;
    }
    History whole = history.build();
    CheckResult result = LinearizabilityChecker.check(whole, Model.ITEM, Limits.ofSteps(STEPS_MAX));
    return switch (result.verdict()) {
      case LINEARIZABLE -> sideWorkloads.checkContract();
      case NOT_LINEARIZABLE -> {
        LinearizabilityFailure wrong = new LinearizabilityFailure(whole, result, world.faults());
        misorder = wrong;
        yield wrong.text();
      }
      case UNDECIDED -> "linearizability: undecided within " + STEPS_MAX + " steps";
    };
  }

  private RunReport report(@Nullable String failure) {
    return new RunReport(
        seed,
        shape.toString(),
        failure,
        load.ended(),
        load.succeeded(),
        succeededAfterHealing,
        invariantChecks(),
        cluster.forwarded.count(),
        world.events(),
        world.nowNanos() / (double) SECOND,
        world.faults(),
        pairs.pairs(),
        world.traceHash(),
        failure == null ? List.of() : world.recentTrace(),
        misorder,
        Map.of());
  }
}
