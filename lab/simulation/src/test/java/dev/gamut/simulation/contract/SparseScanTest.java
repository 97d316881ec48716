package dev.gamut.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A page that spans many distant partitions does not take a round trip for each.
final class SparseScanTest {
  private static final long SECOND = 1_000_000_000L;

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedSiteTopology topology =
      new SimulatedSiteTopology(
          SimulatedSiteTopology.Shape.UNIFORM,
          3,
          3,
          0,
          400_000_000,
          SimulatedSiteTopology.Clients.FAR_FROM_ALL_NODES);
  private final SimulatedTarget target =
      new SimulatedTarget(world, topology, FaultMode.NONE, ClusterMaintenanceOperator.Kind.NONE);

  @AfterEach
  void end() {
    world.end();
  }

  @ParameterizedTest
  @ValueSource(strings = {"consensus", "leaderless"})
  void aScanReturnsEachRowOnceAndInTime(String strategy) {
    world.runFor(10 * SECOND);
    call(
        new Request.Command(
            "t", Request.Verb.CREATE, Map.of("partitions", "32", "strategy", strategy)));
    List<String> keys = IntStream.range(10, 30).mapToObj(i -> "k" + i).toList();
    List<Request.Mutation> puts =
        keys.stream()
            .map(
                key ->
                    new Request.Mutation(key, Request.Action.PUT, "{}", Request.Guard.NONE, "", 0))
            .toList();
    call(new Request.Write("t", Request.Form.BATCH, puts, 0, null, null));

    ContractResult rows =
        call(new Request.Read("t", Request.Path.EXPORT, List.of(), "", "", 0, null));

    assertEquals(keys, rows.items().stream().map(ContractResult.Item::key).sorted().toList());
  }

  private ContractResult call(Request request) {
    List<ContractResult> results = new ArrayList<>();
    target.start(() -> target.drivers().getFirst().call(request), results::add);
    assertTrue(
        world.runUntil(() -> !results.isEmpty(), world.nowNanos() + topology.deadline().toNanos()),
        () -> request + " is late");
    return results.getFirst();
  }
}
