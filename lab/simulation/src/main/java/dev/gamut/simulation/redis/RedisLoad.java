package dev.gamut.simulation.redis;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.redis.protocol.Resp;
import dev.gamut.simulation.redis.RedisRunProgress.Phase;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/// The clients of a [RedisRun]. Every node has a [ModelClient], and the seed selects the others.
final class RedisLoad {
  final RedisRunProgress progress = new RedisRunProgress();
  final RedisQueueWorkload queues;
  final Channels channels = new Channels();

  private final SimulatedWorld world;
  private final RandomSource random;
  private final RedisRunTopology shape;
  private final boolean hasQueues;
  private final long pauseMillis;
  private final List<Function<RedisCaller, Runnable>> workloads = new ArrayList<>();
  private final Map<NodeId, SimulatedTableClient> nodes = new TreeMap<>();
  private final Map<NodeId, ModelClient> models = new TreeMap<>();
  private final List<RedisCaller> busy = new ArrayList<>();
  private long lastId;

  /// The optional clients.
  enum Clients {
    QUEUES,
    PIPELINES,
    SHARED_COUNTER,
    BATCHES,
    CHANNELS,
    CLAIMS,
    NATIVE_WRITES,
    EXPIRATIONS
  }

  /// @param pauseMillis the longest pause of a model client; the others together are as active
  RedisLoad(SimulatedWorld world, Set<Clients> selected, RedisRunTopology shape, long pauseMillis) {
    this.pauseMillis = pauseMillis;
    this.world = world;
    this.random = world.entropy("redis load");
    this.shape = shape;
    this.queues = new RedisQueueWorkload(random.chance(0.4));
    RedisCounterWorkload counters = new RedisCounterWorkload();
    RedisClaimWorkload claims = new RedisClaimWorkload();
    hasQueues = selected.contains(Clients.QUEUES);
    if (shape.second() == RedisRunTopology.SecondTable.PARTITIONED) {
      workloads.add(it -> () -> RedisCounterWorkload.moveToken(it));
    }
    for (Clients clients : selected) {
      workloads.addAll(
          switch (clients) {
            case QUEUES -> List.of(it -> () -> queues.produce(it));
            case PIPELINES -> List.of(counters::pipelined, it -> () -> counters.observe(it));
            case SHARED_COUNTER -> List.of(it -> () -> counters.share(it));
            case BATCHES -> List.of(it -> () -> counters.batch(it));
            case CHANNELS -> List.of(it -> () -> channels.publish(it), channels::subscriber);
            case CLAIMS -> List.of(it -> () -> claims.compete(it));
            case NATIVE_WRITES -> List.of(it -> () -> NativeWrites.race(it, shape));
            case EXPIRATIONS ->
                List.of(
                    it -> () -> RedisExpiryWorkload.expire(it, () -> world.nowNanos() / 1_000_000));
          });
    }
  }

  /// Starts the clients of a new process.
  void start(SimulatedTableClient node) {
    NodeId self = node.host().self();
    nodes.put(self, node);
    long now = node.host().wallMillis();
    ModelClient model =
        models.computeIfAbsent(
            self,
            _ ->
                new ModelClient(
                    random,
                    shape.isUpgraded(),
                    table ->
                        new OwnKeys(
                            table,
                            shape.hasExecutor(table),
                            shape.hasTransactions(table),
                            ++lastId + ":",
                            random,
                            now)));
    repeat(node, it -> () -> model.step(it), Phase.FAULTS, pauseMillis);
    workloads.forEach(
        workload -> repeat(node, workload, Phase.FAULTS, pauseMillis * workloads.size()));
    if (hasQueues) {
      repeat(node, it -> () -> queues.move(it, timeout()), Phase.DRAINING, 200);
      repeat(node, it -> () -> queues.pop(it, timeout()), Phase.DRAINING, 200);
      repeat(node, it -> () -> queues.consume(it), Phase.DRAINING, 200);
    }
  }

  /// Starts two concurrent reads of a missing stream on each node, which must time out.
  void startBlockingReads() {
    List<RedisCaller> callers = new ArrayList<>(connect());
    callers.addAll(connect());
    for (RedisCaller caller : callers) {
      if (caller.host.isAlive()) {
        busy.add(caller);
        caller.host.loop().post(() -> caller.host.steps().start(() -> block(caller), busy::remove));
      }
    }
  }

  private static RedisCaller block(RedisCaller caller) {
    long startNanos = caller.host.nanos();
    RedisCaller.Answer answer = caller.call("xread block 500 streams missing $");
    Invariant.check(
        answer.reply() instanceof Resp.Nil
            && caller.host.nanos() - startNanos >= RedisRun.SECOND / 2
            && caller.progress.isReadOnly(),
        "a blocking read times out without a write quorum: %s",
        answer);
    return caller;
  }

  /// Workers often wait without a timeout, so that a missed wake-up leaves jobs behind.
  private String timeout() {
    return random.chance(0.5) ? "0" : "0.05";
  }

  private void repeat(
      SimulatedTableClient node,
      Function<RedisCaller, Runnable> workload,
      Phase last,
      long maxMillis) {
    RedisCaller caller = new RedisCaller(node, progress, ++lastId);
    Runnable step = workload.apply(caller);
    if (last == Phase.FAULTS) {
      busy.add(caller);
    }
    caller
        .host
        .steps()
        .start(
            () -> {
              while (progress.phase.compareTo(last) <= 0) {
                if (progress.phase != Phase.STARTING) {
                  step.run();
                }
                long millis =
                    caller.entropy.between(1, maxMillis) * (progress.isReadOnly() ? 3 : 1);
                // Clients often resume together, so that even a light load forms groups and races.
                millis +=
                    caller.entropy.chance(0.7)
                        ? Math.floorMod(-world.nowNanos() / 1_000_000 - millis, pauseMillis / 2)
                        : 0;
                caller.sleep(millis * 1_000_000);
              }
              return caller;
            },
            busy::remove);
  }

  /// Returns whether all clients but the workers of the queues have stopped.
  boolean isIdle() {
    return busy.stream().noneMatch(it -> it.host.isAlive());
  }

  /// Opens a connection to each node.
  List<RedisCaller> connect() {
    return nodes.values().stream().map(node -> new RedisCaller(node, progress, ++lastId)).toList();
  }

  void checkModels(RedisCaller caller) {
    models.values().forEach(it -> it.check(caller));
  }
}
