package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica that has moved cannot continue the feed of a site that was isolated before the move.
final class MovedFeedTest {
  private final ThreeSites sites = new ThreeSites(6);
  private final FeedMirror mirror = new FeedMirror(sites.world);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReaderDoesNotStayWithTheIsolatedSite(boolean isFromStart) {
    sites.create(
        TableSpec.multiLeader("t")
            .lastWriterWins()
            .withReplicas(1)
            .withPartitions(1)
            .withChanges(Duration.ofHours(1)));
    PartitionDescriptor partition = sites.table("t").partitions().getFirst();
    NodeId isolated = partition.replicas().getFirst();
    NodeId source = partition.replicas().get(1);
    // Consecutive nodes share a site.
    NodeId target = new NodeId(((source.value() - 1) ^ 1) + 1);
    put(isolated, "old");
    ChangePosition saved = mirror.catchUp(sites.clientNear(isolated), ChangePosition.START);
    NetworkPartition _ = sites.cutFromPeers(isolated);
    put(source, "new");
    sites.change(new CatalogChange.MoveReplica(partition.id(), source, target, false));
    sites.world.runFor(10 * SECOND);
    if (isFromStart) {
      NetworkPartition _ = sites.cutFromPeers(partition.replicas().getLast());
    }
    put(target, "newest");

    var _ = mirror.catchUp(sites.clientNear(target), isFromStart ? ChangePosition.START : saved);
    assertEquals(Map.of("k", List.of("newest")), mirror.items);
  }

  private void put(NodeId node, String text) {
    ThreeSites.write(
        sites.clientOf(node), ConvertingCluster.put("t", "k", text, new Condition.Always()));
    sites.world.runFor(3 * SECOND);
  }
}
