package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.put;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import org.junit.jupiter.api.Test;

/// A read moves on from a replica that cannot serve it.
final class ReadFailoverTest {
  private final ThreeSites cluster = new ThreeSites();

  @Test
  void aFollowerReadLeavesTheSiteWhoseReplicaHasNoLeader() {
    cluster.create(TableSpec.consensus("t").withPartitions(1).withReplicas(3));
    NodeId node = new NodeId(2);
    SimulatedApplicationClient client = cluster.clientNear(node);
    write(client, put("t", "k", "old", new Condition.Always()));
    NetworkPartition _ = cluster.cutFromPeers(node);
    cluster.world.runFor(10 * SECOND);
    write(client, put("t", "k", "new", new Condition.Always()));
    cluster.world.runFor(2 * SECOND);

    ReadTerms bounded = new ReadTerms(Level.parse("bounded=1s"), false, SECOND);
    Item item = expect(Reply.Read.class, client, new Call.Get("t", Key.of("k"), bounded)).item();
    assertEquals("new", requireNonNull(item).single().value().asText());
    Call scan = new Call.Scan("t", new ScanRange.All(), PageRequest.first(10), bounded);
    assertEquals(1, expect(Reply.Page.class, client, scan).rows().size());
  }

  @Test
  void aForwardedReadFollowsATableThatWasCreatedAgain() {
    TableSpec spec = TableSpec.local("t").withPartitions(1);
    cluster.create(spec);
    NodeId owner = cluster.table("t").partitions().getFirst().replicas().getFirst();
    SimulatedApplicationClient client = cluster.clientOf(new NodeId(owner.value() % 3 + 1));
    write(client, put("t", "k", "old", new Condition.Always()));
    expect(Reply.Changed.class, cluster.client, new Call.DropTable("t", 5 * SECOND));
    cluster.create(spec);

    Call get = new Call.Get("t", Key.of("k"), ReadTerms.within(3 * SECOND));
    assertNull(expect(Reply.Read.class, client, get).item());
  }
}
