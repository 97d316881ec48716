package dev.gamut.simulation.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.contract.driver.ContractDocument;
import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.DocumentRange;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentRequest.Action;
import dev.gamut.contract.driver.DocumentRequest.Form;
import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentRequest.Write;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.io.BatonSteps;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Guarantee 32: only the writes that change index entries need the partition of the index.
final class IndexOutageTest {
  private static final long SECOND = 1_000_000_000L;
  private static final String KEY = "g0000a/0";

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());

  @Test
  void writesThatChangeNoEntrySucceedWhileTheIndexIsUnavailable() {
    assertTrue(BatonSteps.onVirtualThread(this::simulate));
  }

  private boolean simulate() {
    var topology =
        new SimulatedSiteTopology(
            SimulatedSiteTopology.Shape.UNIFORM,
            5,
            1,
            0,
            2_000_000,
            SimulatedSiteTopology.Clients.NEAR_ALL_NODES);
    List<Boolean> done = new ArrayList<>();
    try {
      var target =
          new SimulatedTarget(
              world, topology, FaultMode.NONE, ClusterMaintenanceOperator.Kind.NONE);
      world.runFor(10 * SECOND);
      target.start(() -> scenario(target), done::add);
      return world.runUntil(() -> !done.isEmpty(), 300 * SECOND);
    } finally {
      world.end();
    }
  }

  private boolean scenario(SimulatedTarget target) {
    Driver client = target.drivers().getFirst();
    Map<String, String> options = Map.of("replicas", "3", "partitions", "1");
    assertTrue(client.call(new Request.Command("t", Request.Verb.CREATE, options)).isOk());
    List<String> fields = List.of(ContractDocument.VALUES);
    assertTrue(
        client.call(new DocumentRequest.CreateIndex("t", ContractIndex.UNIQUE, fields)).isOk());
    target.sleep(10 * SECOND);
    assertEquals(DocumentResult.OK, client.call(put(KEY, 1)));
    List<SimulatedMachine> indexOnly = replicas(client, "t.unique");
    indexOnly.removeAll(replicas(client, "t"));
    assertEquals(2, indexOnly.size(), "the replicas of the index that have no documents");

    world.after(0, () -> indexOnly.forEach(SimulatedMachine::kill));
    target.sleep(15 * SECOND);
    assertFalse(client.call(put(KEY, 2)).isEvaluated());
    assertEquals(DocumentResult.OK, client.call(put(KEY, 1)));
    assertEquals(DocumentResult.OK, client.call(put("g0000b/0")));
    var scan = Operation.reading("t", Form.TRANSACTION, DocumentRange.ofGroup(0));
    assertEquals(2, client.call(scan).reads().getFirst().size());

    world.after(0, () -> indexOnly.forEach(SimulatedMachine::restart));
    target.sleep(15 * SECOND);
    assertEquals(DocumentResult.duplicate(KEY), client.call(put("g0000b/0", 1)));
    assertEquals(DocumentResult.OK, client.call(put("g0000b/0", 2)));
    return true;
  }

  private List<SimulatedMachine> replicas(Driver client, String table) {
    ContractResult result =
        client.call(new Request.Command(table, Request.Verb.DESCRIBE, Map.of()));
    List<String> nodes =
        result.items().getFirst().values().stream().map(ContractResult.Value::text).toList();
    return world.machines().stream()
        .filter(machine -> nodes.contains(machine.name()))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  private static Operation put(String key, Integer... values) {
    var document = new ContractDocument(0, 1, 0, false, List.of(values));
    return Operation.writing("t", Form.WRITE, List.of(Write.of(key, Action.PUT, document)));
  }
}
