package dev.gamut.simulation.contract;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node that freezes at any step of a snapshot delays it by less than the time for one request.
final class InterruptedSnapshotTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int MOMENTS = 8;
  private static final Request SNAPSHOT =
      new Request.Read("t", Request.Path.SNAPSHOT, List.of(), "", "", 0, null);

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedSiteTopology topology =
      new SimulatedSiteTopology(
          SimulatedSiteTopology.Shape.UNIFORM,
          3,
          3,
          0,
          SECOND / 500,
          SimulatedSiteTopology.Clients.NEAR_ONE_NODE);
  private final SimulatedTarget target =
      new SimulatedTarget(world, topology, FaultMode.NONE, ClusterMaintenanceOperator.Kind.NONE);

  @AfterEach
  void end() {
    world.end();
  }

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(strings = {"consensus", "single-leader", "leaderless"})
  void aSnapshotDoesNotWaitForANodeThatItDoesNotNeed(String strategy) {
    world.runFor(10 * SECOND);
    time(
        new Request.Command(
            "t",
            Request.Verb.CREATE,
            Map.of("partitions", "3", "strategy", strategy, "changes", "1h")));
    List<Long> late = new ArrayList<>();
    for (int i = 0; i < 3 * MOMENTS; i++) {
      world.runFor(3 * SECOND);
      SimulatedMachine node = node(i % 3 + 1);
      time(SNAPSHOT);
      world.after(time(SNAPSHOT) * (i / 3) / MOMENTS, () -> node.pause(600 * SECOND));
      long interruptedNanos = time(SNAPSHOT);
      long nanos = Math.max(interruptedNanos, time(SNAPSHOT));
      if (nanos > topology.deadline().toNanos()) {
        late.add(nanos / 1_000_000);
      }
      node.resume();
    }
    assertEquals(List.of(), late);
  }

  @Test
  void aSnapshotDoesNotWaitForAnotherTableWithoutALeader() {
    world.runFor(10 * SECOND);
    time(new Request.Command("t", Request.Verb.CREATE, Map.of("partitions", "1")));
    time(new Request.Command("u", Request.Verb.CREATE, Map.of("partitions", "3", "replicas", "2")));
    world.runFor(3 * SECOND);
    world.network().partition(List.of(node(1), node(2)), List.of(node(3)));
    world.runFor(10 * SECOND);

    long nanos = time(SNAPSHOT);

    assertTrue(nanos < topology.deadline().toNanos(), nanos + " ns");
  }

  @Test
  void aSnapshotDoesNotWaitForAReachableReplicaWithAnOutdatedCatalog() {
    world.runFor(10 * SECOND);
    world.network().partition(List.of(node(1), node(2)), List.of(node(3)));
    time(
        new Request.Command(
            "t",
            Request.Verb.CREATE,
            Map.of("partitions", "3", "replicas", "3", "strategy", "leaderless")));
    world.runFor(10 * SECOND);
    long nanos = time(SNAPSHOT);
    assertTrue(nanos < topology.deadline().toNanos(), nanos + " ns");
  }

  private SimulatedMachine node(int number) {
    return requireNonNull(world.node(new NodeId(number)));
  }

  private long time(Request request) {
    long start = world.nowNanos();
    List<ContractResult> results = new ArrayList<>();
    target.start(() -> target.drivers().getFirst().call(request), results::add);
    assertTrue(world.runUntil(() -> !results.isEmpty(), start + 120 * SECOND));
    assertTrue(results.getFirst().isOk(), results::toString);
    return world.nowNanos() - start;
  }
}
