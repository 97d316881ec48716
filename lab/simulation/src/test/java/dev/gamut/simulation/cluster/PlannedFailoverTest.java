package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A planned failover follows catalog changes that its client has not seen yet.
final class PlannedFailoverTest {
  private final ThreeSites cluster = new ThreeSites(4);
  private final SimulatedApplicationClient operator = cluster.clientNear(new NodeId(1));
  private final PartitionDescriptor before;
  private final NodeId follower;
  private final NodeId spare;

  PlannedFailoverTest() {
    cluster.create(TableSpec.singleLeader("t").withReplicas(3).withPartitions(1));
    cluster.world.runFor(10 * SECOND);
    before = partition();
    follower = before.replicas().getLast();
    spare =
        cluster.nodes().stream().filter(n -> !before.replicas().contains(n)).toList().getFirst();
    assertInstanceOf(Reply.TableIs.class, operator.await(new Call.GetTable("t", SECOND)));
  }

  @Test
  void aNodeWhoseReplicaMovedAwayIsRejected() {
    move(follower);
    assertRejected(Failure.Reason.BAD_REQUEST, failOver(follower));
  }

  @Test
  void aNodeThatReceivedAReplicaBecomesLeader() {
    move(follower);
    assertSucceeded(failOver(spare));
  }

  @Test
  void aLeaderOnANewReplicaTransfersLeadership() {
    move(before.replicas().getFirst());
    assertSucceeded(cluster.call(new Call.ChooseLeader("t", spare, 5 * SECOND)));
    assertSucceeded(failOver(follower));
  }

  @Test
  void aDroppedTableIsReported() {
    cluster.change(new CatalogChange.DropTable("t"));
    cluster.world.runFor(SECOND);
    assertRejected(Failure.Reason.NO_SUCH_TABLE, failOver(follower));
  }

  @Test
  void aConcurrentRenameDoesNotEndTheFailover() {
    cluster.machine(follower).pause(2 * SECOND);
    cluster.client.submit(
        new Call.Change(new CatalogChange.RenameTable("t", "u"), 5 * SECOND), _ -> {});
    assertSucceeded(failOver(follower));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100, 200, 400, 700, 1_000})
  void aConcurrentMoveDoesNotCauseATimeout(int delayMillis) {
    cluster.setRoundTrip(SECOND / 25);
    cluster.change(new CatalogChange.MoveReplica(before.id(), follower, spare, false));
    cluster.world.runFor(delayMillis * SECOND / 1_000);
    Reply reply = failOver(follower);
    if (!(reply instanceof Reply.Changed)) {
      assertRejected(Failure.Reason.BAD_REQUEST, reply);
    }
    assertTrue(cluster.holdsWithin(() -> partition().peers().move() == null, 30));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3, 10})
  void theReplacementOfAMigratedTableChangesItsLeader(int delaySeconds) {
    cluster.convert(TableSpec.consensus("t").withReplicas(4).withPartitions(1));
    cluster.world.runFor(delaySeconds * SECOND);
    NodeId target =
        partition().replicas().reversed().stream()
            .filter(n -> !n.equals(spare))
            .toList()
            .getFirst();
    List<String> events = new ArrayList<>();
    cluster.world.onNote(events::add);
    assertSucceeded(failOver(target));
    String elected = "partition=" + partition().id() + " leader=" + target;
    assertTrue(events.stream().anyMatch(event -> event.contains(elected)), events::toString);
  }

  private void move(NodeId from) {
    cluster.change(new CatalogChange.MoveReplica(before.id(), from, spare, false));
    assertTrue(cluster.holdsWithin(() -> partition().peers().move() == null, 30));
  }

  private PartitionDescriptor partition() {
    return cluster.table("t").partitions().getFirst();
  }

  private Reply failOver(NodeId node) {
    return operator.await(new Call.ChooseLeader("t", node, 5 * SECOND));
  }

  private static void assertSucceeded(Reply reply) {
    assertInstanceOf(Reply.Changed.class, reply, reply::toString);
  }

  private static void assertRejected(Failure.Reason reason, Reply reply) {
    Failure failure = assertInstanceOf(Reply.Failed.class, reply).failure();
    assertEquals(reason, failure.reason(), failure::message);
  }
}
