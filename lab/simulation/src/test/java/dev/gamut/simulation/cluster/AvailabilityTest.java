package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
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
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Node;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Requests succeed wherever the quorum that they need is connected.
final class AvailabilityTest {
  private static final long LIMIT_NANOS = 5 * SECOND;
  private static final long DAY_MILLIS = 86_400_000;

  private final ThreeSites cluster = new ThreeSites();

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void anIsolatedSiteServesNewClientsForDaysAndAcrossRestarts(int number) {
    NodeId node = new NodeId(number);
    cluster.create(
        TableSpec.multiLeader("carts").lastWriterWins().withPartitions(1).withReplicas(1));
    cluster.create(
        TableSpec.leaderless("likes")
            .withPartitions(1)
            .withReplicas(3)
            .with(new Quorums(1, 1, false, ConflictPolicy.LAST_WRITER_WINS)));
    String local = createOn(node, TableSpec.local("local"));
    cluster.world.runFor(SECOND);
    NetworkPartition cut = cluster.cutFromPeers(node);
    // A catalog leader is left with an uncommitted entry.
    cluster.client.submit(new Call.GrantClient(60_000, SECOND), _ -> {});
    cluster.world.runFor(SECOND);
    List<String> tables = List.of("carts", "likes", local);
    for (int day = 1; day <= 3; day++) {
      for (SimulatedMachine machine : cluster.cluster.machines()) {
        machine.setClock(day * DAY_MILLIS);
      }
      cluster.restart(node);
      cluster.world.runFor(5 * SECOND);
      for (String table : tables) {
        write(cluster.clientOf(node), put(table, "plain" + day));
        SimulatedApplicationClient client = cluster.clientOf(node);
        Reply.Granted id =
            expect(Reply.Granted.class, client, new Call.GrantClient(60_000, LIMIT_NANOS));
        Call named =
            new Call.Named(
                put(table, "named" + day), new OperationId(id.client(), 1, 1, id.expires()));
        Outcome first = expect(Reply.Written.class, client, named).outcome();
        assertInstanceOf(Outcome.Applied.class, first);
        assertEquals(first, expect(Reply.Written.class, client, named).outcome());
        assertNotNull(expect(Reply.Read.class, client, get(table, "plain1")).item());
      }
    }
    cluster.heal(cut);
    tables.forEach(table -> assertEquals("v", cluster.read(table, "named3")));
  }

  @Test
  void aWrongClockInAnIsolatedSiteDoesNotExpireTheIdsOfOtherClients() {
    NodeId node = new NodeId(2);
    String local = createOn(node, TableSpec.local("local"));
    write(cluster.client, put(local, "before"));
    NetworkPartition _ = cluster.cutFromPeers(node);
    cluster.machine(node).setClock(DAY_MILLIS);
    cluster.restart(node);
    cluster.world.runFor(5 * SECOND);
    write(cluster.clientOf(node), put(local, "isolated"));
    write(cluster.client, put(local, "after"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aNodeNeverServesWithAnOlderCatalogThanBeforeItsCrash(int number) {
    NodeId node = new NodeId(number);
    cluster.create(
        TableSpec.multiLeader("carts").lastWriterWins().withPartitions(1).withReplicas(1));
    cluster.world.runFor(SECOND);
    Node before = running(node);
    cluster.client.submit(new Call.DropTable("carts", LIMIT_NANOS), _ -> {});
    await(() -> before.catalog().table("carts") == null);
    NetworkPartition _ = cluster.cutFromPeers(node);
    cluster.restart(node);
    await(
        () ->
            cluster.cluster.node(node) != null
                && !running(node).equals(before)
                && running(node).mode().equals("serving"));
    assertEquals(before.catalog().version(), running(node).catalog().version());
  }

  @ParameterizedTest
  @CsvSource({"1, 2, true", "1, 3, true", "2, 3, true", "1, 2, false", "2, 1, false"})
  void everyNodeServesEverythingWhileOneLinkIsCut(int from, int to, boolean isBothWays) {
    List<String> tables = new ArrayList<>();
    for (NodeId node : cluster.nodes()) {
      tables.add(createOn(node, TableSpec.consensus("three").withReplicas(3)));
      tables.add(createOn(node, TableSpec.consensus("one").withReplicas(1)));
    }
    cluster.world.runFor(3 * SECOND);
    write(cluster.client, transaction(tables, "before"));
    SimulatedMachine left = cluster.machine(new NodeId(from));
    SimulatedMachine right = cluster.machine(new NodeId(to));
    NetworkPartition cut =
        isBothWays
            ? cluster.world.network().partition(List.of(left), List.of(right))
            : cluster.world.network().cutOneWay(left, right);
    cluster.world.runFor(10 * SECOND);
    assertTrue(reportsCutLink());
    for (NodeId node : cluster.nodes()) {
      SimulatedApplicationClient client = cluster.clientOf(node);
      for (String table : tables) {
        write(client, put(table, "k" + node));
        assertNotNull(expect(Reply.Read.class, client, get(table, "k" + node)).item());
        write(
            client,
            transaction(
                List.of(table, table.equals(tables.get(1)) ? tables.get(3) : tables.get(1)),
                "t" + node));
      }
      client.submit(
          new Call.CreateTable(TableSpec.local("by" + node).withPartitions(1), LIMIT_NANOS),
          _ -> {});
      await(
          () ->
              cluster.nodes().stream()
                  .allMatch(each -> running(each).catalog().table("by" + node) != null));
    }
    cluster.world.network().mend(cut);
    cluster.world.runFor(3 * SECOND);
    assertFalse(reportsCutLink());
  }

  @Test
  void aNodeIsUnhealthyWhileItsDiskHangs() {
    NodeId node = new NodeId(2);
    cluster.create(TableSpec.consensus("t").withPartitions(1).withReplicas(3));
    cluster.world.runFor(SECOND);
    cluster.machine(node).disk().stall(cluster.world.fault(FaultKind.DISK_STALLED));
    cluster.client.submit(put("t", "k"), _ -> {});
    cluster.world.runFor(8 * SECOND);
    assertEquals(
        List.of("serving", "disk stalled", "serving"),
        cluster.nodes().stream().map(each -> running(each).health()).toList());
    cluster.machine(node).releaseDisk();
    await(() -> running(node).health().equals("serving"));
  }

  @Test
  void aLeaderResignsWhileItsDiskReadsHang() {
    NodeId node = new NodeId(2);
    String table = createOn(node, TableSpec.consensus("t").withReplicas(3));
    cluster.world.runFor(3 * SECOND);
    var fault = cluster.world.fault(FaultKind.READS_SLOW);
    requireNonNull(cluster.machine(node).process())
        .stores()
        .forEach(store -> store.slowReads(3_600 * SECOND, fault));
    cluster.client.submit(get(table, "cold"), _ -> {});
    cluster.world.runFor(10 * SECOND);
    write(cluster.client, put(table, "k"));
    assertNotNull(expect(Reply.Read.class, cluster.client, get(table, "k")).item());
    assertNull(expect(Reply.Read.class, cluster.client, get(table, "cold")).item());
    assertEquals("disk stalled", running(node).health());
  }

  @Test
  void aWriteThatCannotLeaveAnIsolatedSiteIsRejected() {
    NodeId node = new NodeId(1);
    String remote = createOn(new NodeId(2), TableSpec.local("local"));
    cluster.world.runFor(SECOND);
    NetworkPartition _ = cluster.cutFromPeers(node);
    cluster.world.runFor(11 * SECOND);
    SimulatedApplicationClient client = cluster.clientOf(node);
    for (int i = 0; i < 5; i++) {
      assertEquals(
          Failure.Reason.UNAVAILABLE,
          expect(Reply.Failed.class, client, put(remote, "k")).failure().reason());
    }
  }

  private boolean reportsCutLink() {
    return expect(Reply.Statuses.class, cluster.client, new Call.GetStatus(LIMIT_NANOS))
        .members()
        .stream()
        .flatMap(member -> requireNonNull(member.status()).figures().keySet().stream())
        .anyMatch(figure -> figure.startsWith("link_down_"));
  }

  private void await(BooleanSupplier condition) {
    assertTrue(cluster.world.runUntil(condition, cluster.world.nowNanos() + LIMIT_NANOS));
  }

  private Node running(NodeId node) {
    return requireNonNull(cluster.cluster.node(node));
  }

  @Test
  void anIsolatedSiteServesAClientThatKnowsOfARebuildElsewhere() {
    cluster.create(TableSpec.multiLeader("t").lastWriterWins().withPartitions(1).withReplicas(1));
    cluster.world.runFor(SECOND);
    NodeId isolated = new NodeId(3);
    NetworkPartition _ = cluster.cutFromPeers(isolated);
    cluster.world.runFor(10 * SECOND);
    cluster.rebuild("t", new NodeId(2));
    SimulatedApplicationClient client =
        new SimulatedApplicationClient(
            cluster.world, "app", ClientConfig.of(List.of("n1:1")).withSite("n3:1"), _ -> {});
    long origin = cluster.table("t").partitions().getFirst().originOf(new NodeId(2));
    Condition seen =
        new Condition.Seen(new Context(Frontier.ofRange(origin, 1, 1), HybridTime.ZERO));
    write(client, new Call.Put("t", Key.of("k"), Value.text("v"), seen, LIMIT_NANOS));
    assertNotNull(expect(Reply.Read.class, client, get("t", "k")).item());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anIsolatedMajorityOfReplicasServesAClientThatKnowsOfAMove(boolean isSloppy) {
    MigratingCluster five = new MigratingCluster(5);
    five.create(
        TableSpec.leaderless("t")
            .withPartitions(1)
            .withReplicas(3)
            .with(new Quorums(2, 2, isSloppy, ConflictPolicy.LAST_WRITER_WINS)));
    five.world.runFor(SECOND);
    var partition = five.table("t").partitions().getFirst();
    var isolated = partition.replicas().subList(0, 2).stream().map(five::machine).toList();
    var others = new ArrayList<>(five.cluster.machines());
    others.removeAll(isolated);
    NetworkPartition cut = five.world.network().partition(isolated, others);
    five.world.runFor(10 * SECOND);
    NodeId from = partition.replicas().getLast();
    others.remove(five.machine(from));
    NodeId to = requireNonNull(others.getFirst().id());
    five.change(new CatalogChange.MoveReplica(partition.id(), from, to, false));
    assertTrue(five.table("t").partitions().getFirst().epoch() > partition.epoch());

    write(five.client, MigratingCluster.put("t", "k", "v", new Condition.Absent()));
    write(five.client, put("t", "plain"));
    ReadTerms terms = new ReadTerms(Level.linearizable(), false, LIMIT_NANOS);
    assertNotNull(
        expect(Reply.Read.class, five.client, new Call.Get("t", Key.of("k"), terms)).item());
    if (!isSloppy) {
      Call scan =
          new Call.Scan(
              "t",
              new ScanRange.All(),
              new PageRequest(10, 1_000, null),
              terms.with(Level.atomic(), LIMIT_NANOS));
      assertEquals(2, expect(Reply.Page.class, five.client, scan).rows().size());
    }

    five.world.network().mend(cut);
    assertTrue(
        five.holdsWithin(
            () -> five.table("t").partitions().getFirst().replicas().contains(to), 30));
    assertEquals("v", five.read("t", "k"));
  }

  @Test
  void aNodeForwardsRequestsWhileItsReplicaIsRebuilt() {
    cluster.create(
        TableSpec.leaderless("t")
            .withPartitions(1)
            .withReplicas(3)
            .with(new Quorums(1, 1, false, ConflictPolicy.LAST_WRITER_WINS)));
    cluster.stop(new NodeId(3));
    cluster.world.runFor(5 * SECOND);
    cluster.rebuild("t", new NodeId(2));
    cluster.world.runFor(5 * SECOND);
    write(cluster.clientOf(new NodeId(2)), put("t", "k"));
  }

  @Test
  void aNodeDoesNotForwardAWriteOnAConnectionThatWasCutLongAgo() {
    cluster.create(
        TableSpec.leaderless("t")
            .withPartitions(1)
            .withReplicas(2)
            .with(new Quorums(1, 1, false, ConflictPolicy.SIBLINGS)));
    List<NodeId> replicas = cluster.table("t").partitions().getFirst().replicas();
    SimulatedApplicationClient client =
        cluster.clientOf(
            cluster.nodes().stream()
                .filter(node -> !replicas.contains(node))
                .findFirst()
                .orElseThrow());
    write(client, put("t", "before"));
    NetworkPartition _ = cluster.cutFromPeers(replicas.getFirst());
    cluster.world.runFor(15 * SECOND);
    write(client, put("t", "after"));
  }

  /// Creates a table whose preferred leader is `node`, and returns its name.
  private String createOn(NodeId node, TableSpec spec) {
    for (int i = 0; i < 10; i++) {
      String name = spec.name() + node + i;
      cluster.create(spec.named(name).withPartitions(1));
      if (cluster.table(name).partitions().getFirst().replicas().getFirst().equals(node)) {
        return name;
      }
    }
    throw new AssertionError("no table was placed on " + node);
  }

  private static Call.Put put(String table, String key) {
    return new Call.Put(table, Key.of(key), Value.text("v"), new Condition.Always(), LIMIT_NANOS);
  }

  private static Call get(String table, String key) {
    return new Call.Get(table, Key.of(key), ReadTerms.within(LIMIT_NANOS));
  }

  private static Call transaction(List<String> tables, String key) {
    return new Call.Transact(
        tables.stream().map(table -> Call.Part.of(put(table, key))).toList(),
        WriteTerms.within(LIMIT_NANOS));
  }
}
