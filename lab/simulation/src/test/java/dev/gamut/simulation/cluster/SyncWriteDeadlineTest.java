package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SyncWriteDeadlineTest {
  private final MigratingCluster cluster = new MigratingCluster(3);

  @Test
  void aWriteThatWaitsForAStoppedReplicaEndsAtItsDeadline() {
    cluster.create(
        TableSpec.singleLeader("t").withPartitions(1).withReplicas(3).with(Acknowledgement.SYNC));
    assertTrue(put() instanceof Reply.Written(Outcome.Applied _, _));
    cluster.world.runFor(5 * SECOND);
    List<NodeId> replicas = cluster.table("t").partitions().getFirst().replicas();
    cluster.stop(replicas.getLast());

    assertTrue(put() instanceof Reply.Written(Outcome.Unknown _, _));
    cluster.world.runFor(2 * SECOND);
    for (NodeId node : replicas.subList(0, 2)) {
      assertFalse(requireNonNull(cluster.cluster.node(node)).hasRequestsInFlight(0));
    }
  }

  private Reply put() {
    return cluster.call(MigratingCluster.put("t", "k", "v", new Condition.Always()));
  }
}
