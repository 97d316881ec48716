package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.metrics.NodeMetrics;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.nemesis.Nemesis;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Three nodes with the simulator's small limits, one of which gets an empty disk and is rebuilt
/// over a slow link: 20 chunks of 1 KiB per second and partition. A journal has 256 KiB.
final class RebuildRun {
  static final long SECOND = 1_000_000_000L;

  private static final Value VALUE = Value.bytes(Bytes.copyOf(new byte[400]));

  final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  final SimulatedMachine rebuilt;

  /// The log of all nodes since the disk was replaced.
  final List<String> events = new ArrayList<>();

  private final SimulatedCluster cluster;
  private final SimulatedApplicationClient client;
  private boolean isWriting;
  int appliedWrites;

  RebuildRun() {
    RunParameters shape =
        new RunParameters(
            3,
            1,
            1,
            1,
            1,
            1,
            1,
            3,
            StrategyKind.CONSENSUS,
            PartitionBy.HASH,
            Quorums.NONE,
            false,
            false);
    cluster = new SimulatedCluster(world, shape, (_, _, _) -> {});
    rebuilt =
        cluster.machines().stream().filter(cluster.damage::mayDamage).findFirst().orElseThrow();
    cluster.start();
    client =
        new SimulatedApplicationClient(world, "c", ClientConfig.of(cluster.addresses()), _ -> {});
  }

  /// Creates and fills a table, and returns its first partition.
  PartitionId load(TableSpec table, int items) {
    Call create = new Call.CreateTable(table.forNodes(3), 60 * SECOND);
    assertInstanceOf(Reply.Changed.class, client.await(create));
    for (int i = 0; i < items; i++) {
      assertInstanceOf(Reply.Written.class, client.await(put(table, i)));
    }
    return requireNonNull(cluster.latest().table(table.name())).partitions().getFirst().id();
  }

  private static Call put(TableSpec table, int key) {
    WriteTerms terms = WriteTerms.within(10 * SECOND);
    return new Call.Put(table.name(), Key.of("k" + key), VALUE, new Condition.Always(), terms);
  }

  /// Overwrites a few items at up to 100 writes per second, which fills a journal in five seconds.
  void startWriting(TableSpec table) {
    isWriting = true;
    for (int key = 0; key < 4; key++) {
      write(table, key);
    }
  }

  private void write(TableSpec table, int key) {
    if (isWriting) {
      client.submit(
          put(table, key),
          reply -> {
            appliedWrites +=
                reply instanceof Reply.Written(var outcome, _) && outcome.written() != null ? 1 : 0;
            world.after(SECOND / 30, () -> write(table, key));
          });
    }
  }

  void replaceDisk() {
    world.runFor(2 * SECOND);
    world.onNote(events::add);
    new Nemesis(
            world, new Nemesis.Targets(cluster.machines(), List.of(), () -> null, cluster.damage))
        .strike(FaultKind.DISK_REPLACED);
    for (SimulatedMachine other : others()) {
      world.network().link(other, rebuilt).delayBy(SECOND / 10, null);
    }
  }

  private List<SimulatedMachine> others() {
    return cluster.machines().stream().filter(machine -> machine != rebuilt).toList();
  }

  /// Moves leadership from the sender of the first snapshot to the third node, and returns that.
  NodeId transferLeadership(TableSpec table, PartitionId partition) {
    String start = lines("transfer-start", partition).getFirst();
    NodeId successor =
        others().stream()
            .map(machine -> requireNonNull(machine.id()))
            .filter(node -> !start.contains("from=" + node))
            .findFirst()
            .orElseThrow();
    Reply reply = client.await(new Call.ChooseLeader(table.name(), successor, 5 * SECOND));
    assertFalse(reply instanceof Reply.Failed, reply::toString);
    return successor;
  }

  List<String> lines(String event, PartitionId partition) {
    String text = event + " partition=" + partition + " ";
    return events.stream().filter(line -> (line + " ").contains(text)).toList();
  }

  void await(String event, PartitionId partition) {
    awaitThat(event + " of " + partition, () -> !lines(event, partition).isEmpty());
  }

  /// Waits until the node has recovered all replicas, stops the writes and compares the replicas.
  void awaitRebuilt() {
    awaitThat(
        "the transfers", () -> events.stream().anyMatch(line -> line.contains("transfer-start")));
    awaitThat("the rebuild", this::isServing);
    isWriting = false;
    awaitThat("equal replicas", () -> cluster.lag() == null);
    assertEquals(null, cluster.difference());
  }

  private boolean isServing() {
    List<NodeMetrics> answer = new ArrayList<>();
    requireNonNull(cluster.node(requireNonNull(rebuilt.id()))).metrics(answer::add);
    world.runUntil(() -> !answer.isEmpty(), world.nowNanos() + SECOND);
    return !answer.isEmpty()
        && answer.getFirst().shards().getFirst().mode() == NodeOperatingMode.NORMAL;
  }

  private void awaitThat(String what, BooleanSupplier condition) {
    long endNanos = world.nowNanos() + 45 * SECOND;
    while (!condition.getAsBoolean()) {
      assertTrue(
          world.nowNanos() < endNanos, () -> "timed out waiting for " + what + ": " + events);
      world.runFor(SECOND / 5);
    }
  }
}
