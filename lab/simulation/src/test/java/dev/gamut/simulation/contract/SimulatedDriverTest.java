package dev.gamut.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Path;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SimulatedDriverTest {
  private static final long SECOND = 1_000_000_000L;

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedTarget target =
      new SimulatedTarget(
          world,
          new SimulatedSiteTopology(
              SimulatedSiteTopology.Shape.UNIFORM,
              3,
              3,
              0,
              SECOND / 500,
              SimulatedSiteTopology.Clients.NEAR_ONE_NODE),
          FaultMode.NONE,
          ClusterMaintenanceOperator.Kind.NONE);

  @AfterEach
  void end() {
    world.end();
  }

  @ParameterizedTest
  @EnumSource(names = {"MIGRATE", "RESTORE"})
  void aCommandFromAnIsolatedSiteDoesNotRevertASetting(Verb verb) {
    world.runFor(10 * SECOND);
    assertTrue(command("n1", Verb.CREATE, Map.of("partitions", "1", "ttl", "3s")).isOk());
    String backup = read(Path.SNAPSHOT, "backup").token();
    var cut = isolate("n1");
    assertTrue(command("n2", Verb.ALTER, Map.of("ttl", "never")).isOk());

    world.after(8 * SECOND, () -> world.network().mend(cut));
    command(
        "n1", verb, verb == Verb.MIGRATE ? Map.of("partitions", "2") : Map.of("backup", backup));
    world.runFor(15 * SECOND);

    var put = new Request.Mutation("k", Request.Action.PUT, "{}", Request.Guard.NONE, "", 0);
    call("n1", new Request.Write("t", Request.Form.SINGLE, List.of(put), 0, null, null));
    world.runFor(5 * SECOND);
    assertEquals("1", read(Path.COUNT, "").token());
  }

  @Test
  void anExportThatPlannedForAReplacedTableNeedsEverySite() {
    world.runFor(10 * SECOND);
    assertTrue(command("n1", Verb.CREATE, Map.of("partitions", "1")).isOk());
    var client =
        world.machines().stream()
            .filter(each -> each.name().equals("c-n1"))
            .findFirst()
            .orElseThrow();
    assertTrue(read(Path.EXPORT, "").isOk());
    var export = start("n1", new Request.Read("t", Path.EXPORT, List.of(), "", "", 0, null));
    world.runFor(SECOND / 10_000);
    client.pause(4 * SECOND);
    assertTrue(
        command("n2", Verb.MIGRATE, Map.of("strategy", "multi-leader", "replicas", "1")).isOk());
    var _ = isolate("n3");
    assertEquals(List.of(), export);

    world.runFor(60 * SECOND);
    assertEquals(ContractStatus.UNAVAILABLE, export.getFirst().status());
  }

  @ParameterizedTest
  @EnumSource(names = {"SCAN", "COUNT", "EXPORT", "FEED"})
  void aFailedReadReportsTheRowsThatItReceived(Path path) {
    world.runFor(10 * SECOND);
    var options = Map.of("partitions", "6", "replicas", "1", "changes", "1h");
    assertTrue(command("n1", Verb.CREATE, options).isOk());
    for (int i = 0; i < 100; i++) {
      var put = new Request.Mutation("k" + i, Request.Action.PUT, "{}", Request.Guard.NONE, "", 0);
      call("n1", new Request.Write("t", Request.Form.SINGLE, List.of(put), 0, null, null));
    }
    assertTrue(read(path, "").isOk());
    long start = world.nowNanos();
    assertEquals(0, read(path, "").discardedRows());
    long nanos = world.nowNanos() - start;
    // The driver alternates between two APIs, and the interrupted read must use the measured one.
    assertTrue(read(path, "").isOk());
    var results = start("n1", new Request.Read("t", path, List.of(), "", "", 0, null));
    world.runFor(nanos * 2 / 3);
    var _ = isolate("c-n1");

    assertTrue(world.runUntil(() -> !results.isEmpty(), world.nowNanos() + 120 * SECOND));
    assertTrue(results.getFirst().discardedRows() > 0, results::toString);
  }

  private NetworkPartition isolate(String node) {
    var isolated = world.machines().stream().filter(each -> each.name().endsWith(node)).toList();
    var others = world.machines().stream().filter(each -> !isolated.contains(each)).toList();
    return world.network().partition(isolated, others);
  }

  private ContractResult command(String node, Verb verb, Map<String, String> options) {
    return call(node, new Request.Command("t", verb, options));
  }

  private ContractResult read(Path path, String argument) {
    return call("n1", new Request.Read("t", path, List.of(), argument, "", 0, null));
  }

  private List<ContractResult> start(String node, Request request) {
    Driver driver =
        target.drivers().stream()
            .filter(each -> each.node().equals(node))
            .findFirst()
            .orElseThrow();
    List<ContractResult> results = new ArrayList<>();
    target.start(() -> driver.call(request), results::add);
    return results;
  }

  private ContractResult call(String node, Request request) {
    List<ContractResult> results = start(node, request);
    assertTrue(world.runUntil(() -> !results.isEmpty(), world.nowNanos() + 120 * SECOND));
    return results.getFirst();
  }
}
