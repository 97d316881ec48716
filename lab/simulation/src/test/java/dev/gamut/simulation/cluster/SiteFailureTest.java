package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tables can be created and written while all nodes of one site are down.
final class SiteFailureTest {
  /// The first site has two of four nodes, or three of the first five.
  @ParameterizedTest
  @ValueSource(ints = {4, 7})
  void theCatalogAndTablesSurviveTheLargestSite(int nodes) {
    MigratingCluster cluster = new ThreeSites(nodes);
    cluster.create(TableSpec.consensus("old").withPartitions(8).withReplicas(3));
    cluster.world.runFor(10 * SECOND);
    requireNonNull(Member.sites(cluster.catalog().members()).get("s0")).forEach(cluster::stop);
    cluster.world.runFor(10 * SECOND);
    cluster.create(TableSpec.consensus("new").withPartitions(8).withReplicas(3));
    assertWritable(cluster, "old");
    assertWritable(cluster, "new");
  }

  /// The moves start at intervals, so that the failure finds one at every stage.
  @Test
  void aTableSurvivesTheSiteWithinWhichItsReplicasMove() {
    MigratingCluster cluster = new ThreeSites(4);
    cluster.create(TableSpec.consensus("t").withPartitions(24).withReplicas(3));
    cluster.world.runFor(2 * SECOND);
    cluster.setRoundTrip(SECOND / 20);
    List<NodeId> site = requireNonNull(Member.sites(cluster.catalog().members()).get("s0"));
    for (PartitionDescriptor partition : cluster.table("t").partitions()) {
      List<NodeId> ends = partition.replicas().contains(site.getFirst()) ? site : site.reversed();
      var move =
          new CatalogChange.MoveReplica(partition.id(), ends.getFirst(), ends.getLast(), false);
      cluster.client.submit(new Call.Change(move, 5 * SECOND), _ -> {});
      cluster.world.runFor(SECOND / 12);
    }
    site.forEach(cluster::stop);
    cluster.world.runFor(10 * SECOND);
    Call scan =
        new Call.Scan("t", new ScanRange.All(), PageRequest.first(1), ReadTerms.within(5 * SECOND));
    assertNull(ThreeSites.expect(Reply.Page.class, cluster.client, scan).resume());
    assertWritable(cluster, "t");
    site.forEach(node -> cluster.machine(node).restart());
    assertTrue(
        cluster.holdsWithin(
            () ->
                cluster.table("t").partitions().stream()
                    .allMatch(each -> each.peers().move() == null),
            20));
  }

  /// With five voters, the first site would have two. It must not get them while there are four.
  @Test
  void aNodeThatHasNotStartedYetDoesNotWeakenTheCatalog() {
    MigratingCluster cluster = new ThreeSites(4);
    cluster.change(CatalogChange.AddMember.to(cluster.catalog(), "n5:1", "", "s1"));
    cluster.world.runFor(10 * SECOND);
    requireNonNull(Member.sites(cluster.catalog().members()).get("s0")).forEach(cluster::stop);
    cluster.world.runFor(10 * SECOND);
    cluster.create(TableSpec.consensus("new").withPartitions(1).withReplicas(3));
    assertWritable(cluster, "new");
  }

  /// Dialing the six unreachable nodes in turn would take longer than a call may.
  @ParameterizedTest
  @ValueSource(strings = {"", "s2"})
  void aNewClientInTheLastSiteDoesNotWaitForTheOthers(String site) {
    MigratingCluster cluster = new ThreeSites(9);
    cluster.create(
        TableSpec.multiLeader("carts").lastWriterWins().withPartitions(1).withReplicas(3));
    cluster.world.runFor(SECOND);
    List<SimulatedMachine> machines = cluster.cluster.machines();
    NetworkPartition _ =
        cluster.world.network().partition(machines.subList(0, 6), machines.subList(6, 9));
    cluster.world.runFor(5 * SECOND);
    for (List<String> seeds : List.of(List.of("n9:1"), cluster.cluster.addresses())) {
      for (Call call :
          List.of(
              new Call.GetTable("carts", 5 * SECOND),
              new Call.GrantClient(60_000, 5 * SECOND),
              new Call.Put(
                  "carts", Key.of("k"), Value.text("v"), new Condition.Always(), 5 * SECOND))) {
        SimulatedApplicationClient client =
            new SimulatedApplicationClient(
                cluster.world,
                "c" + cluster.world.machines().size(),
                ClientConfig.of(seeds).withSite(site),
                _ -> {});
        NetworkPartition _ =
            cluster.world.network().partition(machines.subList(0, 6), List.of(client.machine()));
        Reply reply = client.await(call);
        assertFalse(
            reply instanceof Reply.Failed || reply instanceof Reply.Written(Outcome.Unknown _, _),
            seeds + " " + call + ": " + reply);
      }
    }
  }

  @Test
  void aNewLocalTableDoesNotDependOnAStoppedNode() {
    MigratingCluster cluster = new MigratingCluster(3);
    NodeId stopped = new NodeId(1);
    cluster.create(TableSpec.local("old").withPartitions(6));
    assertWritable(cluster, "old");
    Table old = cluster.table("old");
    cluster.stop(stopped);
    cluster.world.runFor(5 * SECOND);
    cluster.create(TableSpec.local("new").withPartitions(12));
    assertWritable(cluster, "new");
    cluster.machine(stopped).restart();
    cluster.world.runFor(5 * SECOND);
    assertEquals(old, cluster.table("old"));
    IntStream.range(0, 30).forEach(i -> assertEquals("v", cluster.read("new", "k" + i)));
  }

  private static void assertWritable(MigratingCluster cluster, String table) {
    for (int i = 0; i < 30; i++) {
      Reply reply = cluster.call(MigratingCluster.put(table, "k" + i, "v", new Condition.Always()));
      assertTrue(reply instanceof Reply.Written(Outcome.Applied _, _), reply::toString);
    }
  }
}
