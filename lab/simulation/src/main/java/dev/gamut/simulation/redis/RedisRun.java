package dev.gamut.simulation.redis;

import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.TestMode;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.io.BatonSteps;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Node;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.redis.RedisSizeLimits;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.command.RedisCommandTable;
import dev.gamut.redis.data.RedisDatabaseInfo;
import dev.gamut.simulation.cluster.RunReport;
import dev.gamut.simulation.cluster.SimulatedApplicationClient;
import dev.gamut.simulation.cluster.SimulatedServerCluster;
import dev.gamut.simulation.cluster.Simulation;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.invariant.TransientState;
import dev.gamut.simulation.nemesis.Nemesis;
import dev.gamut.simulation.redis.RedisRunProgress.Phase;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs the Redis services of a simulated cluster under network, process and clock faults, with
/// clients on every node. Collections, caches and log entries are tiny, so that trees are deep and
/// commits are staged. A seed determines the run.
///
/// There are two databases on three to five nodes. In two runs of three, one is partitioned or
/// local, and has no executor. RESP and the connection layer are not simulated.
///
/// Clients draw from the whole command table, and an independent model of each client's keys
/// predicts the replies. After an unknown outcome, the keys must reflect a prefix of the pipeline.
/// Runs also check that:
///
/// - concurrent commands are atomic and linearizable, also with the native API and across
///   databases;
/// - keys expire on time, and deleted keys leave no items behind;
/// - no acknowledged job is lost, and no worker waits while its queue has jobs;
/// - a connected subscriber misses no message, and `SCRIPT LOAD` and `FLUSH` reach every node;
/// - reads succeed while a `sync` table accepts no writes.
public final class RedisRun implements Simulation, SimulatedServerCluster.Setup {
  static final String TABLE = "redis";

  static final List<String> TABLES = List.of(TABLE, "other");
  static final long SECOND = 1_000_000_000L;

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
  private final RandomSource random;
  private final SimulatedServerCluster cluster;
  private final RedisSizeLimits tuning;
  private final RedisLoad load;
  private final RedisRunTopology shape;
  private final boolean prefersOwnPoints;

  /// Prepares a seed with the faults that it selects.
  public RedisRun(long seed) {
    this(seed, drawFaults(seed), null);
  }

  /// @param only the optional clients; null to let the seed select them
  RedisRun(long seed, FaultMix mix, RedisLoad.@Nullable Clients only) {
    world = new SimulatedWorld(seed, mix);
    random = world.entropy("redis");
    shape = RedisRunTopology.draw(random);
    prefersOwnPoints = random.chance(0.5);
    cluster =
        new SimulatedServerCluster(
            world,
            Acknowledgement.SYNC.equals(shape.mode()) || random.chance(0.75)
                ? 3
                : 4 + random.below(2),
            this);
    tuning =
        new RedisSizeLimits(
            new RedisDatabaseInfo.Layout(random.chance(0.7) ? 4 : 16, 256, 4),
            (random.chance(0.5) ? 20 : 500) << 10,
            (random.chance(0.6) || !shape.isUpgraded() ? 2 : 32) << 10,
            RedisDatabaseInfo.COMMAND_BYTES_MAX);
    Set<RedisLoad.Clients> clients = EnumSet.allOf(RedisLoad.Clients.class);
    clients.removeIf(it -> only == null ? random.chance(0.6) : it != only);
    if (only == null && !shape.isUpgraded()) {
      // In the log format of 0.5.0, a failover can extend the TTL that a transaction sets.
      clients.remove(RedisLoad.Clients.EXPIRATIONS);
      clients.remove(RedisLoad.Clients.CLAIMS);
      clients.add(RedisLoad.Clients.NATIVE_WRITES);
    }
    load = new RedisLoad(world, clients, shape, 120L * cluster.machines().size());
  }

  private static FaultMix drawFaults(long seed) {
    RandomSource draws = RandomSource.seeded(seed);
    double share = draws.below(4) * 0.12;
    FaultMix mix = FaultMix.quiet();
    for (FaultKind kind : FAULTS) {
      if (draws.chance(share)) {
        mix =
            mix.with(
                kind,
                FaultMix.everything(kind.measure() == FaultKind.Measure.CHANCE ? 0.1 : 1)
                    .rate(kind));
      }
    }
    return mix;
  }

  @Override
  public SimulatedWorld world() {
    return world;
  }

  @Override
  public List<String> preferredPoints() {
    return prefersOwnPoints ? List.of("redis.") : List.of();
  }

  @Override
  public NodeSettings settings(NodeSettings usual) {
    return shape.isUpgraded() ? usual : usual.supporting(ClusterVersion.V0_5);
  }

  @Override
  public RunReport run() {
    TestMode.require("a simulated run");
    return BatonSteps.onVirtualThread(
        () -> {
          String failure = null;
          try {
            phases();
          } catch (RuntimeException | Error e) {
            failure = RunReport.describe(e);
          }
          String description =
              Text.format(
                  "Redis, %d nodes, %s, log entries of %d bytes",
                  cluster.machines().size(), shape, tuning.entryBytes());
          RunReport report =
              RunReport.of(
                  world, description, failure, load.progress.jobs, load.progress.succeeded);
          world.end();
          return report;
        });
  }

  @Override
  public void started(SimulatedProcess process, Node node) {
    SimulatedRedisHost host = new SimulatedRedisHost(process, node, cluster.addresses());
    RedisCommandTable commands = new RedisCommandTable();
    RedisService service = new RedisService(host, commands, tuning, 1, TABLES);
    host.start(service);
    load.start(new SimulatedTableClient(host, service, commands));
  }

  private void phases() {
    world.takeChances(false);
    new InMemoryRedisModelCheck(random, tuning.layout()).check(1_500);
    cluster.start();
    world.runFor(3 * SECOND);
    SimulatedApplicationClient admin =
        new SimulatedApplicationClient(
            world, "admin", ClientConfig.of(cluster.addresses()), _ -> {});
    shape.tables().forEach(spec -> create(admin, spec));
    RedisScriptWorkload scripts = new RedisScriptWorkload(load.connect().getFirst());
    scripts.change();
    runPhase(Phase.CALM, 2);
    Invariant.check(load.queues.redeliveries() == 0, "without faults, no job is delivered twice");
    if (Acknowledgement.SYNC.equals(shape.mode())) {
      loseReplica();
    }
    Nemesis nemesis =
        new Nemesis(
            world,
            new Nemesis.Targets(cluster.machines(), List.of(), this::executorMachine, _ -> false));
    nemesis.start();
    world.after(random.below(7 * SECOND), scripts::change);
    for (int left = random.below(4); left > 0; left--) {
      world.after(
          random.below(7 * SECOND),
          () ->
              admin.submit(
                  new Call.ChooseLeader(TABLE, new NodeId(1 + random.below(3)), SECOND), _ -> {}));
    }
    runPhase(Phase.FAULTS, 8);
    nemesis.heal();
    runPhase(Phase.DRAINING, 6);
    Invariant.check(await(30, load::isIdle), "every command gets a reply");
    check(admin);
    load.connect().forEach(scripts::check);
    load.connect().forEach(this::awaitCleanup);
  }

  private void awaitCleanup(RedisCaller node) {
    TransientState memory = new TransientState();
    String retained;
    for (int i = 0; (retained = memory.poll(node.host.self(), node.service)) != null; i++) {
      Invariant.check(i < 200, "%s", retained);
      world.runFor(730_000_000);
    }
  }

  private static void create(SimulatedApplicationClient admin, TableSpec spec) {
    Reply reply = admin.await(new Call.CreateTable(spec, 10 * SECOND));
    Invariant.check(reply instanceof Reply.Changed, "the table is created: %s", reply);
  }

  private void runPhase(Phase phase, int seconds) {
    load.progress.phase = phase;
    world.runFor(seconds * SECOND);
  }

  private boolean await(int seconds, BooleanSupplier condition) {
    for (int left = seconds; left > 0 && !condition.getAsBoolean(); left--) {
      world.runFor(SECOND);
    }
    return condition.getAsBoolean();
  }

  private void loseReplica() {
    SimulatedMachine victim = cluster.machines().get(random.below(3));
    runPhase(Phase.STALLED, random.below(2));
    victim.supervise(false);
    victim.kill();
    runPhase(Phase.STALLED, 12);
    load.startBlockingReads();
    runPhase(Phase.DETACHED, 10);
    victim.supervise(true);
    victim.restart();
  }

  private @Nullable SimulatedMachine executorMachine() {
    List<RedisCaller> alive = load.connect().stream().filter(it -> it.host.isAlive()).toList();
    RedisService.Address master =
        alive.isEmpty() ? null : alive.get(random.below(alive.size())).service.master(TABLE);
    SimulatedMachine machine = master == null ? null : world.node(master.node());
    return machine != null && machine.isRunning() ? machine : null;
  }

  /// Runs work on a connection to the first node, and lets the world run until it ends.
  private <T> T onNode(Function<RedisCaller, T> work) {
    RedisCaller caller = load.connect().getFirst();
    List<T> result = new ArrayList<>();
    caller.host.loop().post(() -> caller.host.steps().start(() -> work.apply(caller), result::add));
    Invariant.check(
        world.runUntil(() -> !result.isEmpty(), world.nowNanos() + 30 * SECOND),
        "a healed cluster responds");
    return result.getFirst();
  }

  private RedisCaller.Answer call(String line) {
    RedisCaller.Answer answer = onNode(caller -> caller.call(line));
    Invariant.check(!answer.isError(), "a healed cluster responds: %s %s", line, answer);
    return answer;
  }

  private void check(SimulatedApplicationClient admin) {
    var _ = await(20, () -> load.queues.isDelivered() && load.queues.isDrained(this::call));
    load.queues.check(this::call);
    runPhase(Phase.CHECKING, 1);
    load.channels.check(call("get published").number());
    onNode(
        caller -> {
          load.checkModels(caller);
          return true;
        });
    Call scan =
        new Call.Scan(
            TABLE, new ScanRange.All(), PageRequest.first(10), ReadTerms.within(10 * SECOND));
    call(("del missing " + String.join(" ", call("keys *").strings())).strip());
    boolean isEmpty =
        await(120, () -> admin.await(scan) instanceof Reply.Page page && page.rows().isEmpty());
    Invariant.check(isEmpty, "deleted keys leave no items behind: %s", admin.await(scan));
  }
}
