package dev.gamut.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Path;
import dev.gamut.contract.driver.Request.Verb;
import dev.gamut.contract.driver.Result;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SimulatedDriverTest {
  private static final long SECOND = 1_000_000_000L;

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedTarget target =
      new SimulatedTarget(
          world,
          new Topology(Topology.Shape.UNIFORM, 3, 3, 0, SECOND / 500),
          FaultMode.NONE,
          Maintenance.Kind.NONE);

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
    var isolated = world.machines().stream().filter(each -> each.name().endsWith("n1")).toList();
    var others = world.machines().stream().filter(each -> !isolated.contains(each)).toList();
    var cut = world.network().partition(isolated, others);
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

  private Result command(String node, Verb verb, Map<String, String> options) {
    return call(node, new Request.Command("t", verb, options));
  }

  private Result read(Path path, String argument) {
    return call("n1", new Request.Read("t", path, List.of(), argument, "", 0, null));
  }

  private Result call(String node, Request request) {
    Driver driver =
        target.drivers().stream()
            .filter(each -> each.node().equals(node))
            .findFirst()
            .orElseThrow();
    List<Result> results = new ArrayList<>();
    target.start(() -> driver.call(request), results::add);
    assertTrue(world.runUntil(() -> !results.isEmpty(), world.nowNanos() + 120 * SECOND));
    return results.getFirst();
  }
}
