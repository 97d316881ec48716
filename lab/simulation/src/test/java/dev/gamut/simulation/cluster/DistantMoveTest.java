package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.model.Flag;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica that remains after its move knows no leader, and rejects the requests of its node.
final class DistantMoveTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeFarFromTheCatalogLeaderDropsEachReplicaThatMovesAway(boolean isCatalogBusy) {
    MigratingCluster cluster = new MigratingCluster(4);
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    cluster.setRoundTrip(SECOND / 5);
    List<String> events = new ArrayList<>();
    cluster.world.onNote(events::add);
    if (isCatalogBusy) {
      keepChangingCatalog(cluster, 0);
    }

    for (int i = 0; i < 4; i++) {
      PartitionDescriptor partition = cluster.table("t").partitions().getFirst();
      NodeId free =
          cluster.cluster.machines().stream()
              .map(node -> requireNonNull(node.id()))
              .filter(node -> !partition.replicas().contains(node))
              .findFirst()
              .orElseThrow();
      events.clear();
      cluster.change(
          new CatalogChange.MoveReplica(
              partition.id(), partition.replicas().getLast(), free, false));
      assertTrue(
          cluster.holdsWithin(
              () -> events.stream().anyMatch(event -> event.contains("replica-dropped")), 20),
          "move " + i);
    }
  }

  /// Changes the catalog twice per round trip.
  private static void keepChangingCatalog(MigratingCluster cluster, int count) {
    Flag flag = count % 2 == 0 ? Flag.on("busy") : Flag.off("busy");
    cluster.client.submit(new Call.Change(new CatalogChange.SetFlag(flag), 10 * SECOND), _ -> {});
    cluster.world.after(SECOND / 10, () -> keepChangingCatalog(cluster, count + 1));
  }
}
