package dev.gamut.simulation.redis;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.TestMode;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Node;
import dev.gamut.redis.Tuning;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.command.CommandTable;
import dev.gamut.redis.data.Database;
import dev.gamut.simulation.cluster.ProgramClient;
import dev.gamut.simulation.cluster.ServerCluster;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.nemesis.Nemesis;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.world.BatonSteps;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the Redis services of a simulated cluster under network, process and clock faults, with
/// clients on every node. Collections, caches and log entries are tiny, so that trees are deep and
/// commits are staged. A seed determines the run.
public final class RedisRun implements ServerCluster.Setup {
  static final String TABLE = "redis";

  private static final long SECOND = 1_000_000_000L;
  private static final Tuning TUNING =
      new Tuning(new Database.Layout(4, 256, 4), 20 << 10, 2 << 10, Database.COMMAND_BYTES_MAX);

  private static final Set<FaultKind> FAULTS =
      EnumSet.of(
          FaultKind.FRAME_LOST,
          FaultKind.FRAME_DUPLICATED,
          FaultKind.FRAME_REORDERED,
          FaultKind.FRAME_DELAYED,
          FaultKind.CONNECTION_RESET,
          FaultKind.CONNECTION_STALLED,
          FaultKind.LINK_CUT_ONE_WAY,
          FaultKind.LINK_SLOW,
          FaultKind.PARTITION_ONE,
          FaultKind.PARTITION_LEADER,
          FaultKind.PARTITION_BRIDGE,
          FaultKind.PARTITION_PARTIAL,
          FaultKind.POWER_LOST,
          FaultKind.POWER_LOST_BY_ALL,
          FaultKind.POWER_LOST_BY_LEADER,
          FaultKind.PROCESS_KILLED,
          FaultKind.PAUSED,
          FaultKind.LEADER_PAUSED,
          FaultKind.CLOCK_DRIFTED,
          FaultKind.DISK_STALLED);

  private final SimulatedWorld world;
  private final ServerCluster cluster;
  private final Counters counters = new Counters();
  private final Queues queues = new Queues();
  private final Channels channels = new Channels();
  private final Map<NodeId, Supplier<RedisCaller>> connectors = new TreeMap<>();
  private Phase phase = Phase.STARTING;
  private long lastCaller;
  private long steps;

  private enum Phase {
    STARTING,
    WORKING,
    DRAINING,
    CLEANING
  }

  /// What a run has done.
  ///
  /// @param steps of all clients
  /// @param redeliveries how many popped jobs reached a worker twice
  /// @param traceHash the same whenever the seed is run
  public record Report(long steps, int redeliveries, long traceHash) {}

  private RedisRun(long seed, FaultMix mix) {
    this.world = new SimulatedWorld(seed, mix);
    this.cluster = new ServerCluster(world, 3 + (int) (seed % 3), this);
  }

  /// Runs a seed with the faults that it selects.
  ///
  /// @throws AssertionError if a check fails
  public static Report run(long seed) {
    RandomSource draws = RandomSource.seeded(seed);
    FaultMix mix = FaultMix.quiet();
    for (FaultKind kind : FAULTS) {
      if (draws.chance(0.3)) {
        mix =
            mix.with(
                kind,
                FaultMix.everything(kind.measure() == FaultKind.Measure.CHANCE ? 0.1 : 0.7)
                    .rate(kind));
      }
    }
    return run(seed, mix);
  }

  /// Runs a seed with the given faults.
  public static Report run(long seed, FaultMix mix) {
    TestMode.require("a simulated run");
    return BatonSteps.onVirtualThread(
        () -> {
          RedisRun run = new RedisRun(seed, mix);
          try {
            return run.phases();
          } finally {
            run.world.end();
          }
        });
  }

  private Report phases() {
    world.takeChances(false);
    cluster.start();
    world.runFor(3 * SECOND);
    ProgramClient admin =
        new ProgramClient(world, "admin", ClientConfig.of(cluster.addresses()), _ -> {});
    if (world.seed() % 4 == 0) {
      TableSpec spec =
          TableSpec.singleLeader(TABLE)
              .with(Acknowledgement.ASYNC)
              .withPartitions(1)
              .withReplicas(3);
      Invariant.check(
          admin.await(new Call.CreateTable(spec, 10 * SECOND)) instanceof Reply.Changed,
          "the table is created");
    }
    phase = Phase.WORKING;
    world.runFor(SECOND);
    Nemesis nemesis =
        new Nemesis(
            world,
            new Nemesis.Targets(cluster.machines(), List.of(), this::executorMachine, _ -> false));
    nemesis.start();
    world.runFor(20 * SECOND);
    nemesis.heal();
    world.runFor(15 * SECOND);
    phase = Phase.DRAINING;
    world.runFor(15 * SECOND);
    check(admin);
    return new Report(steps, queues.redeliveries(), world.traceHash());
  }

  private @Nullable SimulatedMachine executorMachine() {
    for (SimulatedMachine machine : cluster.machines()) {
      Node node = cluster.node(requireNonNull(machine.id()));
      if (node != null && machine.isRunning() && node.leading() >= 2) {
        return machine;
      }
    }
    return null;
  }

  @Override
  public void started(SimulatedProcess process, Node node) {
    SimulatedRedisHost host = new SimulatedRedisHost(process, node, cluster.addresses());
    CommandTable commands = new CommandTable();
    RedisService service = new RedisService(host, commands, TUNING, 1, List.of(TABLE));
    host.start(service);
    Supplier<RedisCaller> connect = () -> new RedisCaller(host, service, commands, ++lastCaller);
    connectors.put(node.self(), connect);
    List<Function<RedisCaller, Runnable>> workloads =
        List.of(
            counters::pipelined,
            it -> () -> counters.observe(it),
            it -> () -> counters.share(it),
            it -> () -> counters.batch(it),
            it -> () -> queues.produce(it),
            it -> new SortedSetModel(it)::step,
            it -> () -> channels.publish(it),
            channels::subscriber);
    for (Function<RedisCaller, Runnable> workload : workloads) {
      RedisCaller caller = connect.get();
      repeat(caller, workload.apply(caller), Phase.WORKING);
    }

    RedisCaller mover = connect.get();
    RedisCaller popper = connect.get();
    repeat(mover, () -> queues.move(mover, timeout(mover)), Phase.DRAINING);
    repeat(popper, () -> queues.pop(popper, timeout(popper)), Phase.DRAINING);
  }

  /// Workers often wait without a timeout, so that a missed wake-up leaves jobs behind.
  private static String timeout(RedisCaller caller) {
    return caller.entropy.chance(0.5) ? "0" : "0.05";
  }

  private void repeat(RedisCaller caller, Runnable step, Phase last) {
    caller
        .host
        .steps()
        .start(
            () -> {
              while (phase.compareTo(last) <= 0) {
                if (phase != Phase.STARTING) {
                  step.run();
                  steps++;
                }
                caller.sleep(
                    caller.entropy.between(1, last == Phase.WORKING ? SECOND / 4 : SECOND / 50));
              }
              return true;
            },
            _ -> {});
  }

  /// Runs a command through the first node, and lets the world run until it has its reply.
  private RedisCaller.Answer call(String line) {
    RedisCaller caller = connectors.values().iterator().next().get();
    List<RedisCaller.Answer> answer = new ArrayList<>();
    caller.host.loop().post(() -> caller.host.steps().start(() -> caller.call(line), answer::add));
    world.runUntil(() -> !answer.isEmpty(), world.nowNanos() + 30 * SECOND);
    Invariant.check(
        !answer.isEmpty() && !answer.getFirst().isError(),
        "a healed cluster answers: %s %s",
        line,
        answer);
    return answer.getFirst();
  }

  private void check(ProgramClient admin) {
    queues.check(this::call);
    channels.check(call("get published").number());
    phase = Phase.CLEANING;
    call("keys *").strings().forEach(key -> call("del " + key));
    Call scan =
        new Call.Scan(
            TABLE, new ScanRange.All(), PageRequest.first(10), ReadTerms.within(10 * SECOND));
    for (int seconds = 0; ; seconds += 5) {
      world.runFor(5 * SECOND);
      Reply left = admin.await(scan);
      if (left instanceof Reply.Page page && page.rows().isEmpty()) {
        return;
      }
      Invariant.check(seconds < 120, "deleted keys leave no items behind: %s", left);
    }
  }
}
