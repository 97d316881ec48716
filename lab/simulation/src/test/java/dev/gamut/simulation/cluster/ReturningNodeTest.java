package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A node stands still for a while. Its work goes to the other replicas, and comes back.
final class ReturningNodeTest {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final Quorums MAJORITIES = new Quorums(2, 2, false, ConflictPolicy.SIBLINGS);

  private final SimulatedWorld world = new SimulatedWorld(7, FaultMix.quiet());
  private final SimulatedCluster cluster = new SimulatedCluster(world, shape(), (_, _, _) -> {});
  private SimulatedColocatedClient client;
  private int keys;
  private long slowestNanos;

  private static RunParameters shape() {
    return new RunParameters(
        3, 1, 1, 1, 1, 1, 1, 3, StrategyKind.LEADERLESS, PartitionBy.HASH, MAJORITIES, false, true);
  }

  ReturningNodeTest() {
    cluster.start();
    client =
        new SimulatedColocatedClient(world, cluster.machines().getFirst(), cluster.addresses());
    TableSpec table =
        new TableSpec(
            "items", StrategyKind.LEADERLESS, PartitionBy.HASH, 1, 3, List.of(), MAJORITIES);
    client.await(new Call.CreateTable(table, SECOND), reply -> reply instanceof Reply.Changed);
    // The client would turn away from a first replica that does not know the table yet.
    world.runFor(SECOND);
    client.await(put(), reply -> reply instanceof Reply.Written);
  }

  private Call put() {
    Value value = Value.bytes(Bytes.utf8("v"));
    return new Call.Put(
        "items",
        Key.of("k" + keys++),
        value,
        new Condition.Always(),
        new WriteTerms(true, 0, 5 * SECOND));
  }

  /// Writes for so long, one every 20 ms, and says by whom the last ones were coordinated.
  private String writeFor(long nanos) {
    StringBuilder by = new StringBuilder();
    slowestNanos = 0;
    for (long end = world.nowNanos() + nanos; world.nowNanos() < end; ) {
      long begun = world.nowNanos();
      client.submit(
          put(),
          reply -> {
            slowestNanos = Math.max(slowestNanos, world.nowNanos() - begun);
            assertTrue(
                reply instanceof Reply.Written(Outcome.Applied _, var receipt)
                    && receipt != null
                    && by.append(receipt.servedBy()).length() > 0,
                reply.toString());
          });
      world.runFor(20 * MILLI);
    }
    return by.substring(by.length() - 10);
  }

  private SimulatedMachine first(String servedBy) {
    return cluster.machines().get(servedBy.charAt(1) - '1');
  }

  @Test
  void workGoesPastAFrozenNodeAndComesBack() {
    String before = writeFor(SECOND);
    SimulatedMachine frozen = first(before);
    frozen.pause(20 * SECOND);
    String meanwhile = writeFor(2 * SECOND);
    assertTrue(slowestNanos < SECOND, slowestNanos / MILLI + " ms");
    assertTrue(!meanwhile.equals(before), meanwhile);
    writeFor(18 * SECOND);
    assertTrue(slowestNanos < SECOND, slowestNanos / MILLI + " ms");
    assertEquals(before, writeFor(45 * SECOND), "requests return to the recovered node");
  }
}
