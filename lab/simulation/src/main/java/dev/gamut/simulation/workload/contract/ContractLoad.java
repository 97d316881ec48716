package dev.gamut.simulation.workload.contract;

import dev.gamut.base.NodeId;
import dev.gamut.base.Text;
import dev.gamut.contract.ContractTestPlan;
import dev.gamut.contract.check.ContractChecker;
import dev.gamut.contract.check.Guarantee;
import dev.gamut.contract.check.Violation;
import dev.gamut.contract.driver.ContractFault;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.ContractTarget;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.generator.ContractLoadGenerator;
import dev.gamut.contract.history.ContractExchange;
import dev.gamut.contract.history.TableCallHistory;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.simulation.contract.ContractKeyConverter;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.workload.LogicalProcess;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.Workload;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the generator and checker of the contract test on one table of an ordinary run, under that
/// run's faults, operators and protocol invariants.
///
/// The checker is not told which quorums the faults and operators leave connected, so calls must
/// succeed only after healing. Every rejection must have a cause.
final class ContractLoad implements ContractTarget {
  private static final long SECOND = LogicalProcess.SECOND;
  private static final long PAUSE_NANOS = SECOND / 2;
  private static final int WORKERS = 20;

  /// The number of acknowledged writes in a run. The cost of checking grows faster than this.
  private static final int WRITES = 200;

  /// The nemesis sets clocks up to a day ahead or behind.
  private static final long WRONG_CLOCK_SKEW_NANOS = 49 * 3_600 * SECOND;

  private enum Phase {
    CREATING,
    RUNNING,
    CONVERGING,
    READING
  }

  private final ContractTables process;
  private final SimulatedWorld world;
  private final RunParameters shape;
  private final LimitFailures failures;
  private final boolean hidesValues;
  private final ContractTestPlan plan;
  private final List<ContractExchange> restores = new ArrayList<>();
  private List<ContractDriver> drivers;
  private Phase phase = Phase.CREATING;
  private long originNanos;
  private long loadStartNanos;
  private ContractLoadGenerator.@Nullable Recording recording;

  ContractLoad(
      ContractTables process,
      RunParameters shape,
      ReplicaLimits limits,
      List<ContractDriver> drivers,
      Map<String, String> options,
      long nanos) {
    this.process = process;
    this.shape = shape;
    failures = new LimitFailures(limits, shape.strategy().ordersWrites());
    hidesValues = ConflictPolicy.ADD_WINS.label().equals(options.get("conflict"));
    this.drivers = drivers;
    world = process.seat.process().machine().world();
    plan =
        new ContractTestPlan(
            process.entropy.nextLong(),
            "contract-" + options.getOrDefault("conflict", "ordered"),
            1,
            WORKERS,
            nanos,
            PAUSE_NANOS,
            options,
            requiredVerbs());
  }

  @Override
  public Set<Request.Verb> requiredVerbs() {
    Set<Request.Verb> verbs = EnumSet.noneOf(Request.Verb.class);
    if (shape.isAltered(world)) {
      verbs.add(Request.Verb.ALTER);
    }
    if (shape.has(world, Workload.INDEX_AND_EXPIRY)) {
      verbs.add(Request.Verb.CREATE_INDEX);
    }
    return verbs;
  }

  @Override
  public boolean hasAllVariants() {
    return true;
  }

  void start() {
    originNanos = world.nowNanos();
    ContractLoadGenerator generator = new ContractLoadGenerator(plan, this);
    process.script(
        () -> {
          while (shape.strategy().isOfSites() && !process.load.hasMainTable()) {
            process.sleep(SECOND / 10);
          }
          recording = generator.run();
        });
    process.load.finalChecks.start(
        process,
        () -> process.takeTurns(SECOND, () -> {}),
        () ->
            phase == Phase.CONVERGING
                ? null
                : "liveness: a call on " + table() + " never returned");
  }

  String table() {
    return plan.prefix() + 0;
  }

  boolean isCreated() {
    return phase != Phase.CREATING;
  }

  /// Starts a restore point. The result records its restored items as the read of a snapshot.
  Consumer<Map<Key, Item>> startRestorePoint() {
    long start = nanoTime();
    long startMillis = world.wallMillis();
    Request read = new Request.Read(table(), Request.Path.SNAPSHOT, List.of(), "", "", 0, null);
    return restored -> {
      List<ContractResult.Item> rows = new ArrayList<>();
      restored.forEach((key, item) -> rows.add(row(key, shown(item.at(startMillis)))));
      restores.add(
          new ContractExchange(
              "restore point",
              sites().firstKey(),
              0,
              read,
              ContractResult.ok(rows, ""),
              start,
              nanoTime(),
              null));
    };
  }

  /// A backup of an add-wins table includes hidden values.
  private Item shown(Item item) {
    return hidesValues ? ConflictPolicy.ADD_WINS.shown(item) : item;
  }

  private static ContractResult.Item row(Key key, Item item) {
    List<ContractResult.Value> values =
        item.live().stream()
            .map(each -> new ContractResult.Value(each.value().bytes().toUtf8(), ""))
            .toList();
    return new ContractResult.Item(
        ContractKeyConverter.text(key), ContractStatus.OK, values, "", null);
  }

  /// Runs the final reads, and returns the violations or null. Replicas must have converged.
  @Nullable String check() {
    phase = Phase.READING;
    world.runUntil(() -> recording != null, world.nowNanos() + 300 * SECOND);
    if (recording == null) {
      return "liveness: the final reads of " + table() + " did not finish";
    }
    TableCallHistory generated = recording.tables().getFirst();
    SortedMap<Long, ContractExchange> calls = new TreeMap<>();
    restores.forEach(call -> calls.put(call.start(), call));
    generated.calls().forEach(call -> calls.put(call.start(), failures.classify(call)));
    var history =
        new TableCallHistory(generated.name(), generated.settings(), List.copyOf(calls.values()));
    return ContractChecker.check(history, recording.environment()).violations().stream()
        .map(ContractLoad::describe)
        .reduce(String::concat)
        .orElse(null);
  }

  private static String describe(Violation violation) {
    return Text.format(
        "guarantees %s: %s\n  table %s\n%s\n",
        violation.guarantees().stream().map(Guarantee::number).toList(),
        violation.message(),
        violation.table(),
        String.join("\n", violation.history()));
  }

  @Override
  public List<Driver> drivers() {
    return List.copyOf(drivers);
  }

  @Override
  public SortedMap<String, String> sites() {
    SortedMap<String, String> sites = new TreeMap<>();
    for (int i = 1; world.node(new NodeId(i)) != null; i++) {
      sites.put(new NodeId(i).toString(), shape.siteName(new NodeId(i)));
    }
    return sites;
  }

  @Override
  public long nanoTime() {
    return world.nowNanos() - originNanos;
  }

  @Override
  public long skewNanos() {
    boolean areClocksWrong =
        world.mix().hasWrongClocks() || world.mix().rate(FaultKind.CLOCK_DRIFTED) > 0;
    return areClocksWrong ? WRONG_CLOCK_SKEW_NANOS : SECOND;
  }

  /// The wait for convergence is not simulated, because the run has already awaited it.
  @Override
  public void sleep(long nanos) {
    if (phase == Phase.READING) {
      originNanos -= nanos;
      return;
    }
    process.sleep(nanos);
    while (isAheadOfSchedule()) {
      process.sleepUpTo(2 * PAUSE_NANOS);
    }
  }

  /// Pacing by acknowledged writes lets the load catch up between outages.
  private boolean isAheadOfSchedule() {
    long elapsed = nanoTime() - loadStartNanos;
    int writes = drivers.stream().mapToInt(each -> each.writes().getOrDefault(table(), 0)).sum();
    return elapsed < plan.durationNanos() && writes > WRITES * elapsed / plan.durationNanos();
  }

  @Override
  public void runAll(List<Runnable> tasks) {
    List<Boolean> _ =
        process
            .seat
            .process()
            .steps()
            .awaitAll(
                tasks,
                (task, done) ->
                    process.later(
                        0,
                        () ->
                            process.script(
                                () -> {
                                  task.run();
                                  process.later(0, () -> done.accept(true));
                                })));
  }

  @Override
  public void startFaults() {
    phase = Phase.RUNNING;
    loadStartNanos = nanoTime();
  }

  @Override
  public List<ContractFault> endFaults() {
    // The last values with a TTL expire in simulated time.
    process.sleep(6 * SECOND);
    phase = Phase.CONVERGING;
    while (phase == Phase.CONVERGING) {
      process.sleep(SECOND / 10);
    }
    drivers = process.finalDrivers();
    List<String> damaged =
        sites().keySet().stream().limit(shape.damagedDisks(world.seed())).toList();
    ContractFault any = ContractFault.other(0, nanoTime());
    return damaged.isEmpty()
        ? List.of(any)
        : List.of(
            any,
            new ContractFault(ContractFault.Kind.DISK_LOSS, 0, nanoTime(), damaged, List.of()));
  }
}
