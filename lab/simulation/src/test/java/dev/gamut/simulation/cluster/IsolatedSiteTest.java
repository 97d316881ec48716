package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.io.Loop;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every kind of call on an available table succeeds within five seconds in an isolated site.
final class IsolatedSiteTest {
  private static final long LIMIT_NANOS = 5 * SECOND;
  private static final long DAY_MILLIS = 86_400_000;
  private static final Condition ALWAYS = new Condition.Always();
  private static final Key KEY = Key.of("k");

  private final MigratingCluster cluster = new ThreeSites(3);
  private final List<String> failures = new ArrayList<>();
  private NodeId node = new NodeId(3);

  static Stream<TableSpec> tables() {
    return Stream.of(
        TableSpec.multiLeader("t").withPartitions(4).byRange().withReplicas(1),
        TableSpec.leaderless("t")
            .withPartitions(4)
            .byRange()
            .withReplicas(3)
            .with(new Quorums(1, 1, false, ConflictPolicy.ADD_WINS)),
        TableSpec.local("t").withPartitions(4).byRange());
  }

  @ParameterizedTest
  @MethodSource("tables")
  void anUnusedTableServesNewClientsDaysLater(TableSpec spec) {
    cluster.create(spec.withChanges(Duration.ofHours(1)));
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.local("names", "name")));
    cluster.world.runFor(SECOND);
    PartitionDescriptor partition = cluster.table("t").partitions().getFirst();
    node = partition.replicas().getLast();
    isolate(cluster.machine(node));
    cluster.cluster.machines().forEach(machine -> machine.setClock(3 * DAY_MILLIS));
    cluster.stop(node);
    cluster.machine(node).restart();
    cluster.world.runFor(10 * SECOND);

    ReadTerms terms = ReadTerms.within(LIMIT_NANOS);
    call(new Call.Get("t", KEY, terms));
    call(put("t"));
    call(new Call.Scan("t", new ScanRange.All(), PageRequest.first(10), terms));
    call(
        new Call.Query(
            "t", IndexRange.equalTo("names", List.of("x")), PageRequest.first(10), terms));
    call(new Call.Delete("t", KEY, ALWAYS, WriteTerms.within(LIMIT_NANOS)));
    call(new Call.GetTable("t", LIMIT_NANOS));
    call(
        spec.strategy().ordersWrites()
            ? new BackupCall.OpenViews(List.of("t"), 1, 60 * SECOND)
            : new Call.GetCatalog(LIMIT_NANOS));
    follow(ChangePosition.START);
    follow(ChangePosition.NOW);
    assertEquals("", String.join("\n", failures));
  }

  @Test
  void anUnsplitConsensusTableServesEventualReads() {
    cluster.create(TableSpec.consensus("t").withPartitions(4).byRange().withReplicas(3));
    cluster.world.runFor(SECOND);
    isolate(cluster.machine(node));
    cluster.world.runFor(10 * SECOND);
    call(new Call.Get("t", KEY, new ReadTerms(Level.eventual(), false, LIMIT_NANOS)));
    assertEquals(List.of(), failures);
  }

  @Test
  @Tag("slow")
  void aClientKeepsWritingOneKeyBeyondTheLifetimeOfItsId() {
    cluster.create(TableSpec.local("local").withPartitions(1));
    cluster.create(TableSpec.multiLeader("t").withPartitions(1).withReplicas(1));
    cluster.world.runFor(SECOND);
    node = cluster.table("local").partitions().getFirst().replicas().getFirst();
    isolate(cluster.machine(node));
    cluster.world.runFor(10 * SECOND);
    SimulatedApplicationClient client = newClient();
    long endNanos =
        cluster.world.nowNanos()
            + ClientConfig.of(List.of("n1:1")).clientLifetimeMillis() * 1_100_000;
    Call delete = new Call.Delete("t", KEY, ALWAYS, WriteTerms.within(LIMIT_NANOS));
    while (cluster.world.nowNanos() < endNanos) {
      for (Call write : List.of(put("local"), put("t"), delete)) {
        Reply reply = client.await(write);
        assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
      }
      cluster.world.runFor(2 * SECOND);
    }
  }

  @Test
  void aTableIsAvailableAsSoonAsItsCreationReturns() {
    cluster.setRoundTrip(SECOND / 5);
    TableSpec spec = TableSpec.local("t").withPartitions(3).byRange("g", "t");
    assertInstanceOf(
        Reply.Confirmed.class,
        cluster.call(new AdminCall(new CatalogChange.CreateTable(spec), false, LIMIT_NANOS)));
    List<SimulatedMachine> machines = cluster.cluster.machines();
    for (int i = 1; i < machines.size(); i++) {
      var _ = cluster.world.network().partition(machines.subList(0, i), List.of(machines.get(i)));
    }
    cluster.world.runFor(10 * SECOND);
    for (String key : List.of("a", "m", "x")) {
      assertNull(cluster.read("t", key));
    }
  }

  @Test
  void anImportStillSplitsAnAvailableTable() {
    cluster.create(TableSpec.multiLeader("t").withPartitions(4).byRange().withReplicas(1));
    assertTrue(SimulatedColocatedClient.isApplied(cluster.call(put("t"))));
    Table before = cluster.table("t");
    CatalogChange split = new CatalogChange.PreSplitTable(before.id(), List.of(Bytes.utf8("m")));
    cluster.change(split);
    assertInstanceOf(Reply.Failed.class, cluster.tryChange(split));
    assertTrue(cluster.isReplacedWithin(before, 20));
    assertEquals(2, cluster.table("t").partitions().size());
    assertEquals("v", cluster.read("t", "k"));
  }

  private static Call put(String table) {
    return new Call.Put(table, KEY, Value.text("v"), ALWAYS, LIMIT_NANOS);
  }

  private void isolate(SimulatedMachine machine) {
    var _ =
        cluster
            .world
            .network()
            .partition(
                List.of(machine),
                cluster.cluster.machines().stream()
                    .filter(each -> each != cluster.machine(node))
                    .toList());
  }

  private SimulatedApplicationClient newClient() {
    SimulatedApplicationClient client =
        new SimulatedApplicationClient(
            cluster.world,
            "c" + cluster.world.machines().size(),
            ClientConfig.of(List.of(node + ":1")),
            _ -> {});
    isolate(client.machine());
    return client;
  }

  private void call(Call call) {
    long startNanos = cluster.world.nowNanos();
    check(call.getClass().getSimpleName(), startNanos, newClient().await(call));
  }

  private void follow(ChangePosition from) {
    long startNanos = cluster.world.nowNanos();
    SimulatedApplicationClient client = newClient();
    cluster.world.runFor(1_000_000);
    SimulatedProcess process = requireNonNull(client.machine().process());
    Loop loop = process.loops().getFirst();
    ChangeReader reader = new ChangeReader(client::submit, loop, process.clock(), "t", from, -1);
    List<Reply> pages = new ArrayList<>();
    loop.post(() -> reader.nextOrNone(0, pages::add));
    assertTrue(cluster.world.runUntil(() -> !pages.isEmpty(), startNanos + 60 * SECOND));
    check("the feed from " + from, startNanos, pages.getFirst());
    loop.post(reader::close);
  }

  private void check(String step, long startNanos, Reply reply) {
    long nanos = cluster.world.nowNanos() - startNanos;
    if (nanos > LIMIT_NANOS
        || reply instanceof Reply.Failed
        || reply instanceof Reply.Written(Outcome.Unknown _, _)
        || (reply instanceof Reply.Views views && !views.gaps().isEmpty())) {
      failures.add(step + " after " + nanos / 1_000_000 + " ms: " + reply);
    }
  }
}
