package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.model.Condition;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// With one replica down and another just restarted, no lookup can rule out an earlier attempt.
final class InconclusiveLookupTest {
  @Test
  void aDelayedWriteStartsAgainOnceItsRetryIsRejected() {
    ThreeSites sites = new ThreeSites();
    sites.create(
        TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(Quorums.majorities(3)));
    NodeId coordinator = new NodeId(2);
    SimulatedApplicationClient client = sites.clientNear(coordinator);
    Condition always = new Condition.Always();
    ThreeSites.write(client, MigratingCluster.put("t", "a", "v", always));
    sites.stop(new NodeId(3));
    sites.world.runFor(15 * SECOND);
    NetworkPartition _ =
        sites
            .world
            .network()
            .partition(List.of(client.machine()), List.of(sites.machine(new NodeId(1))));
    sites.restart(new NodeId(1));
    sites.world.runFor(SECOND);
    // The first attempt is still being looked up when the client retries.
    sites.machine(coordinator).pause(7 * SECOND / 10);

    ThreeSites.write(client, MigratingCluster.put("t", "k", "v", always));

    assertEquals("v", sites.read("t", "k"));
  }
}
