package dev.gamut.simulation.cluster;

import dev.gamut.base.Defect;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.Workload;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A simulated run that detects one injected bug: the cluster, the workloads, the faults, and the
/// check that must fail. [BugScenarios] turns scenarios into tests.
///
/// The default is a consensus table with one partition on three nodes, a light load from two
/// clients, and five seconds without any fault.
final class BugScenario {
  private static final long MILLI = 1_000_000;

  /// The contract test's report of a read that misses a write.
  static final String STALE_READ = "guarantees .*(is missing|was seen after it was replaced)";

  final Defect bug;

  /// A regular expression that must occur in the failure message.
  final String check;

  private StrategyKind strategy = StrategyKind.CONSENSUS;
  private Quorums quorums = Quorums.NONE;
  private int nodes = 3;
  private int replicas = 3;
  private int partitions = 1;
  private int clients = 2;
  private int workers = 1;
  private int keys = 4;
  private int opsPerSecond = 20;
  private long faultyMillis = 5_000;
  private long latencyMillis;
  private List<TableSpec> conversions = List.of();
  private FaultMix mix = FaultMix.quiet();
  private RandomLimits limits = RandomLimits.USUAL;
  private final Set<Workload> workloads = EnumSet.noneOf(Workload.class);
  private final List<UnaryOperator<TableSpec>> options = new ArrayList<>();
  private final List<Trigger> triggers = new ArrayList<>();

  /// @param site null for a periodic fault
  private record Trigger(@Nullable Defect site, long intervalMillis, ScriptedFault fault) {}

  private BugScenario(Defect bug, String check) {
    this.bug = bug;
    this.check = check;
  }

  static BugScenario detect(Defect bug, String check) {
    return new BugScenario(bug, check);
  }

  BugScenario singleLeader(Acknowledgement acknowledgement) {
    strategy = StrategyKind.SINGLE_LEADER;
    return table(table -> table.with(acknowledgement));
  }

  BugScenario leaderless(Quorums newQuorums) {
    strategy = StrategyKind.LEADERLESS;
    quorums = newQuorums;
    return this;
  }

  /// Uses a leaderless table with majority quorums that keeps siblings.
  BugScenario leaderless() {
    return leaderless(new Quorums(2, 2, false, ConflictPolicy.SIBLINGS));
  }

  /// Uses a multi-leader table on two sites. Writes wait for all replicas of their site, and reads
  /// for one.
  BugScenario multiLeader(int replicasPerSite) {
    strategy = StrategyKind.MULTI_LEADER;
    quorums = new Quorums(1, replicasPerSite, false, ConflictPolicy.SIBLINGS);
    return cluster(2 * replicasPerSite, replicasPerSite);
  }

  /// Sets the cluster size. With more nodes than replicas, an operator moves replicas.
  BugScenario cluster(int nodeCount, int replicaCount) {
    nodes = nodeCount;
    replicas = replicaCount;
    return this;
  }

  BugScenario partitions(int count) {
    partitions = count;
    return this;
  }

  /// Sets the number of clients. Most workloads run once on each client.
  BugScenario clients(int count) {
    clients = count;
    return this;
  }

  /// Sets the basic load of reads, writes and scans.
  BugScenario load(int workersPerClient, int keyCount, int operationsPerSecond) {
    workers = workersPerClient;
    keys = keyCount;
    opsPerSecond = operationsPerSecond;
    return this;
  }

  /// Changes the options of the table of the basic load.
  BugScenario table(UnaryOperator<TableSpec> option) {
    options.add(option);
    return this;
  }

  BugScenario limits(RandomLimits newLimits) {
    limits = newLimits;
    return this;
  }

  /// Makes nodes compact their logs as early as possible.
  BugScenario shortLogs() {
    return limits(new RandomLimits(limits.replicas(), 0, limits.snapshotChunkBytes(), 1 << 10));
  }

  /// Limits the size of a change feed, and the number of items in a page of background work.
  BugScenario smallReplicas(long changesBytes, int pageCount) {
    ReplicaLimits usual = limits.replicas();
    var small =
        new ReplicaLimits(
            usual.unfinishedWrites(),
            usual.fencedLocks(),
            usual.conflicts(),
            usual.losses(),
            changesBytes,
            usual.transactionBytes(),
            usual.replacedBytes(),
            pageCount,
            usual.namesKeptNanos());
    return limits(
        new RandomLimits(
            small, limits.entriesKept(), limits.snapshotChunkBytes(), limits.flushBytes()));
  }

  /// Gives the table of the basic load a change feed, which every client follows.
  BugScenario changeFeed() {
    return table(table -> table.withChanges(Duration.ofDays(1)));
  }

  BugScenario with(Workload... more) {
    workloads.addAll(List.of(more));
    return this;
  }

  /// Converts a table again and again during the faulty phase, to each specification in turn.
  BugScenario converting(TableSpec... specs) {
    conversions = List.of(specs);
    return with(Workload.CONVERTED_TABLES);
  }

  /// Sets the length of the faulty phase.
  BugScenario seconds(int seconds) {
    faultyMillis = seconds * 1_000L;
    return this;
  }

  /// Adds a fault of the nemesis. The rate may exceed the highest rate that campaigns draw.
  BugScenario fault(FaultKind kind, double rate) {
    mix = mix.with(kind, rate);
    return this;
  }

  /// Adds latency to every link between nodes during the faulty phase.
  BugScenario latency(long millis) {
    latencyMillis = millis;
    return this;
  }

  /// Injects a fault into a random node periodically, first at a random time within one period.
  BugScenario every(long millis, ScriptedFault fault) {
    triggers.add(new Trigger(null, millis, fault));
    return this;
  }

  /// Injects a fault into the machine that reaches the call site of this scenario's bug.
  BugScenario atCallSite(long intervalMillis, ScriptedFault fault) {
    return at(bug, intervalMillis, fault);
  }

  /// Injects a fault into the machine that reaches the call site of any bug, as soon as the current
  /// event ends and at most once per interval. The bug need not be enabled, so the control run
  /// suffers the same faults.
  BugScenario at(Defect site, long intervalMillis, ScriptedFault fault) {
    triggers.add(new Trigger(site, intervalMillis, fault));
    return this;
  }

  /// Runs the scenario with whichever bugs are enabled.
  RunReport run(long seed) {
    RunParameters shape =
        new RunParameters(
                nodes,
                1,
                clients,
                workers,
                keys,
                opsPerSecond,
                partitions,
                replicas,
                strategy,
                PartitionBy.HASH,
                quorums,
                false,
                false)
            .with(workloads);
    TableSpec table =
        new TableSpec(
            "items", strategy, PartitionBy.HASH, partitions, replicas, List.of(), quorums);
    for (UnaryOperator<TableSpec> option : options) {
      table = option.apply(table);
    }
    // With an even seed, a run that has a single kind of fault omits all workloads.
    ClusterRun run = new ClusterRun(2 * seed - 1, mix(), shape, table, limits);
    SimulatedWorld world = run.world();
    run.scriptFaults(
        faultyMillis * MILLI,
        targets -> arm(new ScriptedFault.Stage(world, targets, world.entropy("scripted faults"))));
    try {
      return run.run();
    } finally {
      Defect.observe(_ -> {});
    }
  }

  /// Workloads consult the mix: without faults they use tables that may lose writes, and with one
  /// kind they omit some steps. Two rare faults tell them that scripted faults will occur.
  private FaultMix mix() {
    FaultMix all = mix;
    for (FaultKind kind : List.of(FaultKind.FRAME_DUPLICATED, FaultKind.FRAME_REORDERED)) {
      all = triggers.isEmpty() || all.rate(kind) > 0 ? all : all.with(kind, 0.001);
    }
    return all;
  }

  private void arm(ScriptedFault.Stage stage) {
    if (!conversions.isEmpty()) {
      new ScriptedMigrations(stage, conversions, faultyMillis * MILLI).poll();
    }
    if (latencyMillis > 0) {
      ScriptedFault lag = ScriptedFault.lag(latencyMillis, faultyMillis);
      stage.targets().nodes().forEach(node -> lag.inject(stage, node));
    }
    Consumer<Defect> observer = _ -> {};
    for (Trigger trigger : triggers) {
      long period = trigger.intervalMillis();
      if (trigger.site() != null) {
        observer = observer.andThen(new CallSiteWatch(stage, trigger));
        continue;
      }
      for (long at = stage.entropy().below(period); at < faultyMillis; at += period) {
        stage.after(at, () -> trigger.fault().inject(stage, stage.anyOf(stage.targets().nodes())));
      }
    }
    Defect.observe(observer);
    stage.after(faultyMillis, () -> Defect.observe(_ -> {}));
  }

  private static final class CallSiteWatch implements Consumer<Defect> {
    private final ScriptedFault.Stage stage;
    private final Trigger trigger;
    private long nextNanos;

    CallSiteWatch(ScriptedFault.Stage stage, Trigger trigger) {
      this.stage = stage;
      this.trigger = trigger;
    }

    @Override
    public void accept(Defect site) {
      SimulatedWorld world = stage.world();
      SimulatedMachine machine = world.executingMachine();
      if (site == trigger.site() && machine != null && world.nowNanos() >= nextNanos) {
        nextNanos = world.nowNanos() + trigger.intervalMillis() * MILLI;
        stage.after(0, () -> trigger.fault().inject(stage, machine));
      }
    }
  }
}
