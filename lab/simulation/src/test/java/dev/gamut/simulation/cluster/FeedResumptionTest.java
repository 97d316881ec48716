package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.ChangeConsumer;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.Changes;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Key;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Readers and consumers continue exactly at their saved positions.
final class FeedResumptionTest {
  private final ThreeSites cluster = new ThreeSites();
  private final SimulatedApplication app = new SimulatedApplication(cluster);
  private final Gamut gamut = app.gamut;
  private final Table table = gamut.table("t");

  FeedResumptionTest() {
    cluster.create(
        TableSpec.consensus("t").withReplicas(3).byRange("m").withChanges(Duration.ofHours(1)));
  }

  private <T> T await(List<T> results) {
    assertTrue(cluster.holdsWithin(() -> !results.isEmpty(), 60));
    return results.getFirst();
  }

  private List<String> readEachChangeWithANewReader(List<String> keys, boolean isOfOnePartition) {
    ChangePosition position;
    try (Changes changes = table.changes(ChangePosition.NOW)) {
      position = changes.position();
    }
    gamut.transaction(all -> keys.forEach(key -> all.in(table).put(key, Value.text("v"))));
    List<String> read = new ArrayList<>();
    while (read.size() < keys.size()) {
      try (Changes changes =
          isOfOnePartition ? table.changes(position, 0) : table.changes(position)) {
        ChangeEvent change = changes.next();
        read.add(change.keyText());
        position = ChangePosition.parse(change.position().toString());
      }
    }
    return read.stream().sorted().toList();
  }

  @Test
  void aReaderResumesWithinATransaction() {
    List<String> keys = List.of("a", "b", "c", "x", "y", "z");
    assertEquals(keys, await(app.start(() -> readEachChangeWithANewReader(keys, false))));
    List<String> first = keys.subList(0, 3);
    assertEquals(first, await(app.start(() -> readEachChangeWithANewReader(first, true))));
  }

  @Test
  void onlyTheCatalogLeaderCanConfirmThatAConsumersPositionIsGone() {
    String positions = ChangeConsumer.POSITIONS;
    cluster.create(TableSpec.consensus(positions).withReplicas(1).withPartitions(1));
    Value later = Value.text(ChangePosition.of(new TableId(99)).toString());
    assertTrue(
        await(app.start(() -> gamut.table(positions).put(Key.of("c", "t/0"), later))).isApplied());
    NodeId holder = cluster.table(positions).partitions().getFirst().replicas().getFirst();
    var cuts =
        cluster.nodes().stream()
            .filter(node -> !node.equals(holder))
            .map(cluster::cutFromPeers)
            .toList();

    var failures =
        app.start(
            () ->
                assertThrows(GamutException.class, () -> gamut.consumer("c").run(table, _ -> {})));
    cluster.world.runFor(20 * SECOND);

    assertEquals(List.of(), failures);
    cuts.forEach(cluster::heal);
    assertEquals(GamutException.ChangesGoneException.class, await(failures).getClass());
  }
}
