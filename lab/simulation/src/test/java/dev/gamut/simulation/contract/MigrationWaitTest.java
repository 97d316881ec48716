package dev.gamut.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Without a catalog majority, a table lookup succeeds only after waiting for the catalog leader.
final class MigrationWaitTest {
  private static final long SECOND = 1_000_000_000L;

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedSiteTopology topology =
      new SimulatedSiteTopology(
          SimulatedSiteTopology.Shape.UNIFORM,
          3,
          3,
          0,
          SECOND * 2 / 5,
          SimulatedSiteTopology.Clients.NEAR_ONE_NODE);
  private final SimulatedTarget target =
      new SimulatedTarget(world, topology, FaultMode.NONE, ClusterMaintenanceOperator.Kind.NONE);

  @AfterEach
  void end() {
    world.end();
  }

  @Test
  void theDriverStopsWaitingAlthoughEveryPollIsSlow() {
    world.runFor(10 * SECOND);
    assertTrue(command(Verb.CREATE, "1").isOk());
    world.after(
        2 * SECOND,
        () ->
            world.machines().stream()
                .filter(each -> List.of("n2", "n3").contains(each.name()))
                .forEach(each -> each.pause(3_600 * SECOND)));

    assertEquals("the migration did not finish", command(Verb.MIGRATE, "2").message());
  }

  private ContractResult command(Verb verb, String partitions) {
    var command = new Request.Command("t", verb, Map.of("partitions", partitions));
    List<ContractResult> results = new ArrayList<>();
    target.start(() -> target.drivers().getFirst().call(command), results::add);
    assertTrue(
        world.runUntil(() -> !results.isEmpty(), world.nowNanos() + 360 * SECOND),
        () -> command + " did not return");
    return results.getFirst();
  }
}
