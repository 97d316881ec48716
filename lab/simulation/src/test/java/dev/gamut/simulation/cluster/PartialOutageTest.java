package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Requests that need few replicas are served correctly while the others are unreachable.
final class PartialOutageTest {
  private static final long LIMIT_NANOS = 5 * SECOND;
  private static final long ROUND_TRIP_NANOS = 400_000_000;
  private static final Condition ALWAYS = new Condition.Always();

  private final ThreeSites cluster = new ThreeSites();

  @Test
  void aReplicaThatRestartsInIsolationStillHasItsConvergedWrites() {
    cluster.create(TableSpec.consensus("t").withPartitions(3).withReplicas(3));
    for (int i = 0; i < 9; i++) {
      write(cluster.client, put("k" + i, ALWAYS));
    }
    cluster.world.runFor(15 * SECOND);
    NodeId node = new NodeId(1);
    SimulatedApplicationClient client = isolatedClient(node);
    cluster.stop(node);
    cluster.machine(node).restart();
    cluster.world.runFor(10 * SECOND);
    assertEquals(9, scan(client));
  }

  @Test
  void aGlobalIndexIsQueriedWithoutALeaderByDefault() {
    cluster.create(
        TableSpec.consensus("t")
            .withPartitions(1)
            .withReplicas(3)
            .withChanges(Duration.ofHours(1)));
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.global("names", "name")));
    write(cluster.client, put("k", ALWAYS));
    cluster.world.runFor(15 * SECOND);
    SimulatedApplicationClient client = isolatedClient(new NodeId(1));
    cluster.world.runFor(10 * SECOND);
    expect(Reply.Failed.class, client, query(Level.linearizable()));
    assertEquals(1, expect(Reply.Queried.class, client, query(Level.OF_TABLE)).rows().size());
  }

  @Test
  void aHandoffNodeDoesNotStandInForReplicasThatAreMerelyDistant() {
    SimulatedApplicationClient client = clientOfHandoffNode();
    Call get = new Call.Get("t", Key.of("k"), ReadTerms.within(LIMIT_NANOS));
    for (int i = 0; i < 3; i++) {
      assertNotNull(expect(Reply.Read.class, client, get).item());
    }
    write(client, new Call.Delete("t", Key.of("k"), ALWAYS, WriteTerms.within(LIMIT_NANOS)));
    cluster.world.runFor(10 * SECOND);
    assertEquals(0, scan(client));

    cluster.table("t").partitions().getFirst().replicas().forEach(cluster::stop);
    cluster.world.runFor(10 * SECOND);
    write(client, put("k", ALWAYS));
    assertNotNull(expect(Reply.Read.class, client, get).item());
  }

  @Test
  void anAddThroughAHandoffNodeReplacesAConvergedValue() {
    SimulatedApplicationClient client = clientOfHandoffNode();
    write(
        client,
        new Call.Put("t", Key.of("k"), Value.text("brief").withTtl(1_000), ALWAYS, LIMIT_NANOS));
    cluster.world.runFor(10 * SECOND);
    assertEquals(0, scan(client));
  }

  @Test
  void aHandoffNodeRedirectsAConditionalWriteBeforeItsClientRetries() {
    SimulatedApplicationClient client = clientOfHandoffNode();
    Reply.Granted id =
        expect(Reply.Granted.class, client, new Call.GrantClient(600_000, LIMIT_NANOS));
    for (int i = 1; i <= 3; i++) {
      long start = cluster.world.nowNanos();
      write(
          client,
          new Call.Named(
              put("k" + i, new Condition.Absent()),
              new OperationId(id.client(), i, 1, id.expires())));
      long trips = (cluster.world.nowNanos() - start) / ROUND_TRIP_NANOS;
      assertTrue(trips <= 7, trips + " round trips");
    }
  }

  @Test
  void aWriteIsNotForwardedOnAConnectionFromBeforeAPowerFailure() {
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(1)
            .withPartitions(1)
            .with(new Quorums(1, 1, false, ConflictPolicy.SIBLINGS)));
    NodeId replica = cluster.table("t").partitions().getFirst().replicas().getFirst();
    SimulatedApplicationClient client = cluster.clientOf(new NodeId(replica.value() % 3 + 1));
    write(client, put("before", ALWAYS));
    cluster.restart(replica);
    cluster.world.runFor(10 * SECOND);

    write(client, put("after", new Condition.Absent()));
  }

  @ParameterizedTest
  @CsvSource({"2, 1, true", "2, 1, false", "1, 2, true"})
  void anIsolatedCoordinatorDoesNotBlockAWriteAfterAChangeOfTheQuorum(
      int before, int after, boolean isKnownToClient) {
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .with(new Quorums(2, before, false, ConflictPolicy.SIBLINGS)));
    NodeId node = new NodeId(3);
    SimulatedApplicationClient client =
        cluster.newClient(ClientConfig.of(List.of("n1:1")).withSite(node + ":1"));
    write(client, put("before", ALWAYS));
    var _ = cluster.cutFromPeers(node);
    cluster.world.runFor(5 * SECOND);
    var quorum = TableAlteration.parse(Map.of("writeQuorum", after));
    cluster.change(new CatalogChange.AlterTable("t", quorum));
    if (isKnownToClient) {
      expect(Reply.CatalogIs.class, client, new Call.GetCatalog(LIMIT_NANOS));
    }

    WriteTerms terms = new WriteTerms(false, after == 1 ? 0 : after, LIMIT_NANOS);
    write(client, new Call.Put("t", Key.of("k"), Value.text("v"), ALWAYS, terms));
  }

  @Test
  void aDistantClientActsOnRejectionsThatItsHedgedReadsOvertake() {
    cluster.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1));
    SimulatedApplicationClient client = cluster.clientNear(new NodeId(1));
    cluster.setRoundTrip(ROUND_TRIP_NANOS);
    assertEquals(0, scan(client));
    cluster.change(
        new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("readQuorum", 3))));

    assertEquals(0, scan(client));
  }

  @Test
  void aGlobalQueryWithoutMatchesRejectsALevelThatItsTableLacks() {
    cluster.create(
        TableSpec.consensus("t")
            .withPartitions(1)
            .withReplicas(3)
            .withChanges(Duration.ofHours(1)));
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.global("names", "name")));
    cluster.world.runFor(5 * SECOND);

    Reply.Failed reply = expect(Reply.Failed.class, cluster.client, query(Level.regular()));
    assertEquals(Failure.Reason.LEVEL_NOT_OFFERED, reply.failure().reason());
  }

  @Test
  void aDistantReaderAsksEveryReplicaWhereItsFeedStarts() {
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .withChanges(Duration.ofHours(1)));
    SimulatedApplicationClient client = cluster.clientNear(new NodeId(1));
    PartitionId partition = cluster.table("t").partitions().getFirst().id();
    write(client, put("before", ALWAYS));
    cluster.rebuild("t", new NodeId(1));
    cluster.world.runFor(15 * SECOND);
    cluster.setRoundTrip(3 * ROUND_TRIP_NANOS);
    cluster.world.runFor(10 * SECOND);
    write(client, put("k", ALWAYS));

    Call start = new Call.ReadChanges("t", partition, Bytes.EMPTY, 1_000, 0, LIMIT_NANOS);
    assertEquals("", expect(Reply.PartitionChanges.class, client, start).doubt());
  }

  @Test
  void aContextFromJustAfterTheCutReplacesTheRetryOfAnUnacknowledgedPut() {
    cluster.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1));
    var clients = cluster.warmClientsOf(cluster.nodes().subList(0, 2), put("old", ALWAYS));
    SimulatedApplicationClient isolated = clients.getFirst();
    SimulatedApplicationClient majority = clients.getLast();
    var _ = cluster.cutFromPeers(new NodeId(1));
    long sentNanos = cluster.world.nowNanos();
    OperationId id = new OperationId(9, 1, 1, HybridTime.ofMillis(1L << 44));
    isolated.submit(new Call.Named(put("k", ALWAYS), id, AttemptAge.first(0)), _ -> {});
    cluster.world.runFor(SECOND / 20);
    Call get = new Call.Get("t", Key.of("k"), new ReadTerms(Level.eventual(), false, SECOND));
    Item item = requireNonNull(expect(Reply.Read.class, isolated, get).item());
    Condition seen = new Condition.Seen(new Context(item.seen(), item.time()));
    write(majority, new Call.Delete("t", Key.of("k"), seen, LIMIT_NANOS));

    AttemptAge age = AttemptAge.repeated(cluster.world.nowNanos() - sentNanos);
    Reply retry = majority.await(new Call.Named(put("k", ALWAYS), id, age));

    assertEquals(null, expect(Reply.Read.class, majority, get).item(), retry::toString);
  }

  /// Creates a sloppy table with the converged item `k`, whose replicas are far from the client.
  private SimulatedApplicationClient clientOfHandoffNode() {
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(2)
            .withPartitions(1)
            .with(new Quorums(1, 1, true, ConflictPolicy.ADD_WINS)));
    write(cluster.client, put("k", ALWAYS));
    NodeId handoff = cluster.table("t").partitions().getFirst().participants().getLast();
    SimulatedApplicationClient client = cluster.clientNear(handoff);
    cluster.setRoundTripExcept(ROUND_TRIP_NANOS, client, handoff);
    cluster.world.runFor(30 * SECOND);
    return client;
  }

  private SimulatedApplicationClient isolatedClient(NodeId node) {
    SimulatedApplicationClient client = cluster.clientNear(node);
    var _ = cluster.isolate(node, client);
    return client;
  }

  private static Call put(String key, Condition condition) {
    return new Call.Put(
        "t", Key.of(key), Value.document("{\"name\":\"x\"}"), condition, 2 * LIMIT_NANOS);
  }

  private static Call query(Level level) {
    return new Call.Query(
        "t",
        IndexRange.equalTo("names", List.of("x")),
        new PageRequest(10, 1_000, null),
        new ReadTerms(level, false, LIMIT_NANOS));
  }

  private static int scan(SimulatedApplicationClient client) {
    Call scan =
        new Call.Scan(
            "t",
            new ScanRange.All(),
            new PageRequest(20, 4_000, null),
            new ReadTerms(Level.eventual(), false, LIMIT_NANOS));
    return expect(Reply.Page.class, client, scan).rows().size();
  }
}
