package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica with a change feed moves while another site is isolated.
final class MovedFeedTest {
  private static final TableSpec TABLE =
      TableSpec.multiLeader("t").lastWriterWins().withReplicas(1).withPartitions(1);

  private final ThreeSites sites = new ThreeSites(6);
  private final FeedMirror mirror = new FeedMirror(sites.world);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aReaderDoesNotStayWithTheIsolatedSite(boolean isFromStart) {
    sites.create(TABLE.withChanges(Duration.ofHours(1)));
    PartitionDescriptor partition = sites.table("t").partitions().getFirst();
    NodeId isolated = partition.replicas().getFirst();
    NodeId source = partition.replicas().get(1);
    NodeId target = neighborOf(source);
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

  @Test
  void theBackfillHasAWriteThatArrivesLaterThanTheRetentionPeriod() {
    sites.create(TABLE.withChanges(Duration.ofMinutes(1)));
    PartitionDescriptor partition = sites.table("t").partitions().getFirst();
    NodeId isolated = partition.replicas().getLast();
    NodeId source = partition.replicas().get(1);
    NodeId target = neighborOf(source);
    SimulatedApplicationClient writer = sites.clientOf(isolated);
    NetworkPartition cut = sites.cutFromPeers(isolated);
    ThreeSites.write(writer, MigratingCluster.put("t", "late", "v", new Condition.Always()));
    sites.world.runFor(70 * SECOND);
    put(source, "new");
    ChangePosition saved = mirror.catchUp(sites.clientNear(source), ChangePosition.START);

    HeldMaintenance.COPYING.hold(sites, partition);
    sites.change(new CatalogChange.MoveReplica(partition.id(), source, target, false));
    sites.world.runFor(5 * SECOND);
    sites.heal(cut);
    HeldMaintenance.release(sites);
    sites.world.runFor(10 * SECOND);
    SimulatedApplicationClient reader = sites.clientNear(target);
    NetworkPartition _ = sites.isolate(target, reader);

    var _ = mirror.catchUp(reader, saved);
    assertEquals(Map.of("k", List.of("new"), "late", List.of("v")), mirror.items);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOldWriteFollowsADeleteInTheBackfill(boolean isCollected) {
    TableSpec table = TABLE.withChanges(Duration.ofMinutes(1));
    sites.create(table.withPartitions(2));
    sites.convert(table);
    PartitionDescriptor partition = sites.table("t").partitions().getFirst();
    NodeId writer = partition.replicas().getLast();
    NodeId source = partition.replicas().get(1);
    NodeId target = neighborOf(source);
    put(source, "deleted");
    HeldMaintenance.BACKFILLING.hold(sites, partition);
    sites.change(new CatalogChange.MoveReplica(partition.id(), source, target, false));
    sites.world.runFor(5 * SECOND);
    NetworkPartition cut = sites.cutFromPeers(writer);
    ThreeSites.write(
        sites.clientOf(source),
        new Call.Delete("t", Key.of("k"), new Condition.Always(), 10 * SECOND));
    sites.world.runFor(2 * SECOND);
    if (isCollected) {
      sites.heal(cut);
      sites.world.runFor(30 * SECOND);
      cut = sites.cutFromPeers(writer);
    }
    put(writer, "late");
    outlastRetention(source);
    sites.heal(cut);
    outlastRetention(source);
    assertTrue(sites.table("t").partitions().getFirst().participants().contains(source));
    HeldMaintenance.release(sites);
    sites.world.runFor(10 * SECOND);
    SimulatedApplicationClient reader = sites.clientNear(target);
    NetworkPartition _ = sites.isolate(target, reader);

    var _ = mirror.catchUp(reader, ChangePosition.START);
    assertEquals(List.of("late"), mirror.items.get("k"));
  }

  private void outlastRetention(NodeId writer) {
    sites.world.runFor(80 * SECOND);
    ThreeSites.write(
        sites.clientOf(writer), MigratingCluster.put("t", "other", "v", new Condition.Always()));
    sites.world.runFor(3 * SECOND);
  }

  /// Consecutive nodes share a site.
  private static NodeId neighborOf(NodeId node) {
    return new NodeId(((node.value() - 1) ^ 1) + 1);
  }

  private void put(NodeId node, String text) {
    ThreeSites.write(
        sites.clientOf(node), MigratingCluster.put("t", "k", text, new Condition.Always()));
    sites.world.runFor(3 * SECOND);
  }
}
