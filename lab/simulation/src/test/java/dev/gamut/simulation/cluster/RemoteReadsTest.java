package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Node;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation.ReadChanges;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Reads that another site must serve. Each replica of a leaderless partition has its own change
/// feed, and a switch repeats changes, so a reader that switches with every page might not advance.
final class RemoteReadsTest {
  private static final int WRITES = 12;
  private static final TableSpec MULTI_LEADER = TableSpec.multiLeader("t").withReplicas(3);

  private final MigratingCluster cluster =
      new MigratingCluster(
          RunParameters.toMeasureSites(3, new Quorums(2, 2, false, ConflictPolicy.SIBLINGS)));
  private Bytes position = ReadChanges.FROM_FIRST;

  private void fill(TableSpec table) {
    cluster.create(table.withPartitions(1).withChanges(Duration.ofHours(1)));
    cluster.world.runFor(2 * SECOND);
    for (int i = 0; i < WRITES; i++) {
      Call put = MigratingCluster.put("t", "k" + i, "v", new Condition.Always());
      assertTrue(SimulatedColocatedClient.isApplied(cluster.call(put)));
    }
    cluster.world.runFor(2 * SECOND);
  }

  private PartitionDescriptor partition() {
    return cluster.table("t").partitions().getFirst();
  }

  private String siteOf(NodeId node) {
    return requireNonNull(cluster.catalog().member(node)).site();
  }

  private SimulatedApplicationClient clientIn(String site) {
    ClientConfig config = ClientConfig.of(cluster.cluster.addresses()).withSite(site);
    return new SimulatedApplicationClient(cluster.world, "reader-" + site, config, _ -> {});
  }

  /// Isolates a node from the others as soon as it knows that its replica is rebuilt.
  private void beginEndlessRebuild(NodeId local) {
    PartitionId id = partition().id();
    CatalogChange rebuild =
        new CatalogChange.RebuildReplica(id, local, partition().originOf(local), false);
    cluster.client.submit(new Call.Change(rebuild, TIMEOUT_NANOS), _ -> {});
    Node node = requireNonNull(cluster.cluster.node(local));
    assertTrue(
        cluster.world.runUntil(
            () -> requireNonNull(node.catalog().partitions().get(id)).isRebuilding(local),
            cluster.world.nowNanos() + TIMEOUT_NANOS));
    List<SimulatedMachine> others =
        cluster.cluster.machines().stream().filter(each -> !local.equals(each.id())).toList();
    cluster.world.network().partition(List.of(cluster.machine(local)), others);
    cluster.world.runFor(5 * SECOND);
  }

  /// Reads one change, and returns the replica that served it.
  private NodeId readOne(SimulatedApplicationClient reader) throws MalformedException {
    PartitionDescriptor partition = partition();
    PartitionId id = partition.id();
    Reply reply = reader.await(new Call.ReadChanges("t", id, position, 1, 0, TIMEOUT_NANOS));
    position = assertInstanceOf(Reply.PartitionChanges.class, reply, reply::toString).next();
    long origin = PartitionPosition.read(position).origin();
    return partition.replicas().stream()
        .filter(replica -> partition.originOf(replica) == origin)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aReaderThatCannotReachItsSiteStaysWithOneReplica() throws MalformedException {
    fill(MULTI_LEADER);
    SimulatedApplicationClient reader = clientIn("s0");
    List<SimulatedMachine> site =
        cluster.catalog().members().stream()
            .filter(member -> member.site().equals("s0"))
            .map(member -> cluster.machine(member.id()))
            .toList();
    cluster.world.network().partition(List.of(reader.machine()), site);
    cluster.world.runFor(10 * SECOND);
    Set<NodeId> replicas = new TreeSet<>();
    for (int i = 0; i < WRITES; i++) {
      replicas.add(readOne(reader));
    }
    assertEquals(1, replicas.size(), replicas::toString);
  }

  /// HTTP requests do this behind a load balancer.
  @Test
  void requestsFromAlternatingSitesStayWithOneReplicaUntilItsEnd() throws MalformedException {
    fill(MULTI_LEADER);
    List<SimulatedApplicationClient> gateways = List.of(clientIn("s0"), clientIn("s1"));
    Set<NodeId> replicas = new TreeSet<>();
    // The first page only finds the start of the feed.
    for (int i = 0; i <= WRITES; i++) {
      replicas.add(readOne(gateways.get(i % 2)));
    }
    assertEquals(List.of("s0"), replicas.stream().map(this::siteOf).toList());
    assertEquals("s1", siteOf(readOne(gateways.getLast())));
  }

  @Test
  void anotherSiteServesWhileTheOnlyLocalReplicaIsRebuilt() throws MalformedException {
    fill(
        TableSpec.leaderless("t")
            .withReplicas(2)
            .with(new Quorums(1, 2, false, ConflictPolicy.SIBLINGS)));
    PartitionDescriptor partition = partition();
    NodeId local = partition.replicas().getFirst();
    NodeId remote = partition.replicas().getLast();
    beginEndlessRebuild(local);

    SimulatedApplicationClient reader = clientIn(siteOf(local));
    ReadTerms terms = new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS);
    Reply reply = reader.await(new Call.Get("t", Key.of("k0"), terms));
    assertNotNull(assertInstanceOf(Reply.Read.class, reply, reply::toString).item());
    assertEquals(remote, readOne(reader));
    assertTrue(partition().isRebuilding(local));
  }

  @Test
  void aReaderReturnsToItsSiteWhenItIsReachableAgain() throws MalformedException {
    fill(MULTI_LEADER);
    SimulatedApplicationClient reader = clientIn("s0");
    readOne(reader);
    List<NodeId> local =
        partition().replicas().stream().filter(node -> siteOf(node).equals("s0")).toList();
    List<SimulatedMachine> site = local.stream().map(cluster::machine).toList();
    NetworkPartition cut = cluster.world.network().partition(List.of(reader.machine()), site);
    for (int i = 0; i < 3 * WRITES; i++) {
      cluster.world.runFor(SECOND);
      readOne(reader);
    }
    cluster.world.network().mend(cut);
    NodeId last = readOne(reader);
    for (int i = 0; i < 3 * WRITES; i++) {
      cluster.world.runFor(SECOND);
      last = readOne(reader);
    }
    assertEquals("s0", siteOf(last));
  }

  @Test
  void anotherSiteCoordinatesWhileTheOnlyLocalReplicaIsRebuilt() {
    fill(TableSpec.leaderless("t").withReplicas(3));
    PartitionDescriptor partition = partition();
    List<NodeId> replicas = partition.replicas();
    NodeId local =
        replicas.stream()
            .filter(
                node ->
                    replicas.stream().filter(each -> siteOf(each).equals(siteOf(node))).count()
                        == 1)
            .findFirst()
            .orElseThrow();
    beginEndlessRebuild(local);

    Reply reply =
        clientIn(siteOf(local)).await(MigratingCluster.put("t", "k", "v", new Condition.Always()));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
    assertTrue(partition().isRebuilding(local));
  }
}
