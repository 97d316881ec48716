package dev.gamut.simulation.redis;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.io.Loop;
import dev.gamut.io.Network;
import dev.gamut.model.Catalog;
import dev.gamut.model.Right;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Node;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.redis.RedisHost;
import dev.gamut.redis.cluster.RedisService;
import dev.gamut.redis.data.RedisAttemptClock;
import dev.gamut.redis.data.RedisResourceMeter;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.world.Steps;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs a [RedisService] in the process of a simulated node.
final class SimulatedRedisHost implements RedisHost, RedisResourceMeter {
  /// Collects the reported problems of a test that provokes them; null if they fail the run.
  @Nullable List<String> reports;

  /// Collects the results of [#findLeader] for a test that delays them, as a stalled shard does.
  @Nullable List<Runnable> delayedLookups;

  private final SimulatedProcess process;
  private final Node node;

  /// As of the last [#findLeader] for each partition.
  private final Set<PartitionId> needingFullDisk = new HashSet<>();

  private final ClientCore client;
  private NodeOperatingMode mode = NodeOperatingMode.RECOVERING;

  SimulatedRedisHost(SimulatedProcess process, Node node, List<String> addresses) {
    this.process = process;
    this.node = node;
    String own = addresses.get(node.self().value() - 1);
    List<String> ownFirst = new ArrayList<>(addresses);
    Collections.rotate(ownFirst, -addresses.indexOf(own));
    this.client =
        new ClientCore(
            loop(),
            process.clock(),
            process.entropy(),
            process.dialer(),
            process.steps(),
            ClientConfig.of(ownFirst).withSite(own));
  }

  void start(RedisService service) {
    node.gateways()
        .listen(
            new Network.Receiver() {
              @Override
              public void receive(NodeId from, Bytes frame) {
                Bytes kept = frame.copy();
                loop().post(() -> service.receive(from, kept));
              }

              @Override
              public void ended(NodeId peer) {
                loop().post(() -> service.ended(peer));
              }
            });
    service.start();
    poll();
  }

  private void poll() {
    node.gateways().mode(next -> mode = next);
    loop().schedule(nanos() + 500_000_000, this::poll);
  }

  /// Kills and restarts the process, if faults are being injected.
  void crash() {
    SimulatedMachine machine = process.machine();
    machine
        .world()
        .after(
            0,
            () -> {
              if (isAlive() && machine.world().isInjectingFaults()) {
                machine.kill();
                machine.restart();
              }
            });
  }

  boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public NodeId self() {
    return node.self();
  }

  @Override
  public Loop loop() {
    return process.loops().getFirst();
  }

  @Override
  public Steps steps() {
    return process.steps();
  }

  @Override
  public RandomSource entropy() {
    return process.entropy();
  }

  @Override
  public RedisResourceMeter meter() {
    return this;
  }

  @Override
  public long nanos() {
    return process.clock().monotonicNanos();
  }

  @Override
  public long allocatedBytes() {
    return 0;
  }

  @Override
  public Catalog catalog() {
    return node.catalog();
  }

  @Override
  public boolean isRecovering() {
    return mode == NodeOperatingMode.RECOVERING;
  }

  @Override
  public boolean isDiskFull(PartitionId partition) {
    return mode.isReadOnly() || needingFullDisk.contains(partition);
  }

  @Override
  public long withRoundTrips(long nanos, int count) {
    return node.gateways().withRoundTrips(nanos, count);
  }

  @Override
  public long wallMillis() {
    return process.clock().wall().latestMillis();
  }

  @Override
  public RedisAttemptClock clock(TableSpec table) {
    return new RedisAttemptClock(
        process.clock().wall().latestMillis(), 0, table.ttlMillis(), catalog().clusterVersion());
  }

  @Override
  public boolean may(String principal, Right right, String table) {
    return principal.equals(NODE);
  }

  @Override
  public void call(String principal, Call call, Consumer<Reply> done) {
    client.submit(call, reply -> loop().post(() -> done.accept(reply)));
  }

  @Override
  public void send(NodeId to, Bytes frame) {
    node.gateways().send(to, frame);
  }

  @Override
  public void ifCommitIsPending(Table table, Runnable task) {
    node.gateways().ifCommitIsPending(table, () -> loop().post(task));
  }

  @Override
  public void findLeader(PartitionId partition, Consumer<@Nullable NodeId> done) {
    node.gateways()
        .findLeader(
            partition,
            found -> {
              if (found.needsFullDisk()) {
                needingFullDisk.add(partition);
              } else {
                needingFullDisk.remove(partition);
              }
              Runnable result = () -> done.accept(found.leader());
              if (delayedLookups == null) {
                loop().post(result);
              } else {
                delayedLookups.add(result);
              }
            });
  }

  @Override
  public void report(String table, String problem, @Nullable Throwable cause) {
    if (reports == null) {
      throw new AssertionError(self() + " reports: " + problem, cause);
    }
    reports.add(problem);
  }

  @Override
  public void warn(String table, String problem) {}
}
