package dev.gamut.simulation.contract;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node that neither responds nor closes its connections delays a snapshot only briefly.
final class FrozenNodeSnapshotTest {
  private static final long SECOND = 1_000_000_000L;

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

  @ParameterizedTest
  @ValueSource(strings = {"consensus", "leaderless"})
  void aSnapshotOfOnePageMeetsTheTimeLimit(String strategy) {
    world.runFor(10 * SECOND);
    assertSucceedsInTime(
        new Request.Command(
            "t", Request.Verb.CREATE, Map.of("partitions", "1", "strategy", strategy)));
    world.runFor(2 * SECOND);
    requireNonNull(world.node(new NodeId(3))).pause(600 * SECOND);
    world.runFor(10 * SECOND);

    for (int i = 0; i < 4; i++) {
      assertSucceedsInTime(
          new Request.Read("t", Request.Path.SNAPSHOT, List.of(), "", "", 0, null));
    }
  }

  private void assertSucceedsInTime(Request request) {
    List<ContractResult> results = new ArrayList<>();
    target.start(() -> target.drivers().getFirst().call(request), results::add);
    assertTrue(
        world.runUntil(() -> !results.isEmpty(), world.nowNanos() + topology.deadline().toNanos()),
        () -> request + " is late");
    assertTrue(results.getFirst().isOk(), results::toString);
  }
}
