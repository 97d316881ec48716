package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.io.Loop;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.CopyRules;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.OperationId;
import dev.gamut.model.Priority;
import dev.gamut.model.Table;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableLineage;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.RestoredTableSwap;
import dev.gamut.resilience.CircuitBreaker;
import dev.gamut.rpc.ChannelConfig;
import dev.gamut.rpc.ChannelRequest;
import dev.gamut.rpc.RequestChannels;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Request;
import dev.gamut.wire.Response;
import dev.gamut.wire.RestoreStep;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Drops, renames, replacements and their reversal, with unreachable and distant nodes.
final class NameChangesTest {
  private static final TableSpec TABLE = TableSpec.consensus("t").withPartitions(1).withReplicas(3);

  private final MigratingCluster cluster = new MigratingCluster(5);

  private CatalogChange prepare(String command) {
    return switch (command) {
      case "drop" -> new CatalogChange.DropTable("t");
      case "rename" -> new CatalogChange.RenameTable("t", "u");
      case "replace" -> {
        cluster.change(new CatalogChange.OfRestore(new RestoreStep.Stage(TABLE, null, "backup")));
        TableId staged = requireNonNull(TableRestore.stagedFor(cluster.catalog(), "t")).id();
        yield new CatalogChange.OfRestore(new RestoreStep.Swap(List.of(staged)));
      }
      default -> {
        cluster.change(prepare("replace"));
        long number = requireNonNull(RestoredTableSwap.thatPublished(cluster.table("t"))).number();
        yield new CatalogChange.OfRestore(new RestoreStep.Undo(number, List.of("t")));
      }
    };
  }

  /// Separates replicas of the table from the other nodes. The client reaches both sides.
  private List<NodeId> isolate(int count) {
    List<NodeId> nodes =
        cluster.table("t").partitions().getFirst().replicas().stream()
            .sorted()
            .limit(count)
            .toList();
    var others =
        cluster.catalog().members().stream().map(Member::id).filter(node -> !nodes.contains(node));
    var _ =
        cluster
            .world
            .network()
            .partition(
                nodes.stream().map(cluster::machine).toList(),
                others.map(cluster::machine).toList());
    cluster.world.runFor(5 * SECOND);
    return nodes;
  }

  private List<NodeId> unreachableBy(CatalogChange change, boolean isForced) {
    Reply reply = cluster.call(new AdminCall(change, isForced, 15 * SECOND));
    Reply.Confirmed confirmed = assertInstanceOf(Reply.Confirmed.class, reply, reply::toString);
    assertTrue(confirmed.isInForce());
    return confirmed.unreachable();
  }

  @ParameterizedTest
  @ValueSource(strings = {"drop", "rename", "replace", "undo"})
  void aChangeFailsUnlessForcedWhileAQuorumIsCutOff(String command) {
    cluster.create(TABLE);
    CatalogChange change = prepare(command);
    TableId before = cluster.table("t").id();
    List<NodeId> isolated = isolate(2);

    String message =
        assertInstanceOf(Reply.Failed.class, cluster.tryChange(change)).failure().message();
    assertTrue(message.contains(isolated.toString()), message);
    assertEquals(before, cluster.table("t").id());
    assertEquals(isolated, unreachableBy(change, true));
  }

  @Test
  void aMinorityIsNamedAndPreventsNothing() {
    cluster.create(TABLE);
    assertEquals(isolate(1), unreachableBy(prepare("rename"), false));
    assertNull(cluster.read("u", "k"));
  }

  @ParameterizedTest
  @CsvSource({"readQuorum, 1", "writeQuorum, 1", "writeQuorum, 3"})
  void oneNodeIsAQuorumOfOne(String option, String count) {
    cluster.create(
        TableOptions.create("t", Map.of("strategy", "leaderless", "partitions", "1", option, count))
            .forNodes(3));
    var _ = isolate(1);
    assertInstanceOf(Reply.Failed.class, cluster.tryChange(prepare("drop")));
  }

  /// Creates a table with the first of some `R/W` pairs, and applies the others with a node down.
  private NodeId missAlterations(String pairs, boolean isSloppy, boolean isForced) {
    List<TableAlteration> steps =
        Stream.of(pairs.split(" ", -1))
            .map(pair -> pair.split("/", -1))
            .map(pair -> Map.of("readQuorum", pair[0], "writeQuorum", pair[1]))
            .map(TableAlteration::parse)
            .toList();
    var options = Map.of("strategy", "leaderless", "partitions", "1", "sloppy", isSloppy);
    cluster.create(steps.getFirst().of(TableOptions.create("t", options).forNodes(5)));
    cluster.world.runFor(2 * SECOND);
    NodeId node = cluster.table("t").partitions().getFirst().participants().getLast();
    cluster.stop(node);
    for (TableAlteration step : steps.subList(1, steps.size())) {
      Call alter = new AdminCall(new CatalogChange.AlterTable("t", step), isForced, 15 * SECOND);
      assertInstanceOf(Reply.Confirmed.class, cluster.call(alter));
    }
    cluster.world.runFor(3 * SECOND);
    return node;
  }

  @ParameterizedTest
  @CsvSource({
    "drop, 3/1 3/2, false, false",
    "rename, 3/1 2/2, false, false",
    "replace, 3/1 2/2, false, false",
    "drop, 1/3 2/2, false, false",
    "drop, 2/3 2/2, false, true",
    "drop, 1/2 2/2, false, false",
    "drop, 3/1 3/3 2/2 3/2, false, true",
    "drop, 2/1 2/2, true, false",
    "drop, 1/2 2/2, true, false"
  })
  void formerQuorumsCountUntilEveryNodeKnowsTheNewOnes(
      String command, String pairs, boolean isSloppy, boolean isForced) {
    NodeId node = missAlterations(pairs, isSloppy, isForced);
    CatalogChange change = prepare(command);
    String reply = cluster.tryChange(change).toString();
    assertTrue(reply.contains("could continue to serve"), reply);

    cluster.machine(node).restart();
    cluster.world.runFor(10 * SECOND);
    cluster.stop(node);
    assertEquals(List.of(node), unreachableBy(change, false));
  }

  @Test
  void aNodeThatWasNeverAQuorumPreventsNothingByMissingAlterations() {
    NodeId node = missAlterations("2/2 3/2 2/2", false, false);
    assertEquals(List.of(node), unreachableBy(prepare("drop"), false));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMigrationWaitsForANodeWithFormerQuorums(boolean isSloppy) {
    NodeId node = missAlterations("3/1 2/2", isSloppy, false);
    Table before = cluster.begin(TABLE);
    assertFalse(cluster.isReplacedWithin(before, 30));
    cluster.machine(node).restart();
    assertTrue(cluster.isReplacedWithin(before, 60));
  }

  @Test
  void aReplacementRetainsTheMigrationHistoryOfItsBackup() {
    cluster.create(TABLE.withPartitions(2));
    TableSpec original = TABLE.withPartitions(3);
    cluster.change(new CatalogChange.OfRestore(new RestoreStep.Stage(TABLE, original, "backup")));
    cluster.change(prepare("replace"));
    assertEquals(original, TableCopy.before(cluster.table("t").spec()));
  }

  @Test
  void aHandoffNodeDoesNotRepeatADeleteFromBeforeAMigration() {
    TableSpec sloppy =
        TableOptions.create(
                "t", Map.of("strategy", "leaderless", "partitions", "1", "sloppy", true))
            .forNodes(5);
    cluster.create(sloppy.withPartitions(2));
    var client = (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, 5 * SECOND));
    Call put = MigratingCluster.put("t", "k", "v", new Condition.Always());
    Call delete =
        new Call.Named(
            new Call.Delete(
                "t", Key.of("k"), new Condition.Always(), WriteTerms.within(10 * SECOND)),
            new OperationId(client.client(), 1, 1, client.expires()));
    for (Call call : List.of(put, delete, put)) {
      assertTrue(SimulatedColocatedClient.isApplied(cluster.call(call)));
    }
    cluster.convert(sloppy);
    NodeId handoff = cluster.table("t").partitions().getFirst().peers().fallbacks().getFirst();
    var others =
        cluster.catalog().members().stream().map(Member::id).filter(node -> !node.equals(handoff));
    var cut =
        cluster
            .world
            .network()
            .partition(List.of(cluster.client.machine()), others.map(cluster::machine).toList());
    for (int i = 0; i < 5; i++) {
      Reply _ = cluster.call(new Call.GetStatus(2 * SECOND));
    }

    assertInstanceOf(Reply.Written.class, cluster.call(delete));
    cluster.world.network().mend(cut);
    cluster.world.runFor(10 * SECOND);
    assertEquals("v", cluster.read("t", "k"));
  }

  @ParameterizedTest
  @ValueSource(ints = {8, 18})
  void distantNodesAreWaitedFor(int tenths) {
    cluster.create(TABLE);
    cluster.setRoundTrip(SECOND * tenths / 10);
    cluster.world.runFor(10 * SECOND);
    assertEquals(List.of(), unreachableBy(prepare("rename"), false));
  }

  @Test
  void aLaggingNodeDoesNotServeAnOldNameOnceTheNewOneIsVisible() {
    cluster.create(TableSpec.local("t").withPartitions(5).forNodes(5));
    List<Key> keys = Stream.iterate(0, i -> i + 1).limit(40).map(i -> Key.of("k" + i)).toList();
    Call read = new Call.GetMany("t", keys, ReadTerms.within(15 * SECOND));
    SimulatedApplicationClient reader =
        new SimulatedApplicationClient(
            cluster.world, "reader", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
    assertInstanceOf(Reply.Many.class, reader.await(read));
    LinkProfile slow = new LinkProfile(SECOND * 4 / 10, 0, 1L << 30, 1L << 26);
    for (int node = 1; node < 5; node++) {
      cluster
          .world
          .network()
          .between(cluster.machine(new NodeId(node)), cluster.machine(new NodeId(5)), slow);
    }

    cluster.client.submit(new Call.Change(prepare("rename"), 15 * SECOND), _ -> {});
    assertTrue(cluster.holdsWithin(() -> cluster.catalog().table("u") != null, 15));
    for (Reply reply : assertInstanceOf(Reply.Many.class, reader.await(read)).replies()) {
      assertInstanceOf(Reply.Failed.class, reply);
    }
  }

  @Test
  void theLockOfAnAbandonedChangeDelaysRequestsUntilItExpires() {
    cluster.create(TABLE);
    long startNanos = cluster.world.nowNanos();
    cluster.change(new CatalogChange.PrepareNameChange(prepare("drop"), 3_000));
    cluster.world.runFor(SECOND);

    assertNull(cluster.read("t", "k"));
    assertTrue(cluster.world.nowNanos() - startNanos >= 3 * SECOND);
  }

  @Test
  void aFeedPositionIsGoneAfterMoreRenamesThanItsTableRecords() {
    cluster.create(TABLE);
    ChangePosition position = ChangePosition.of(cluster.table("t").id());
    for (String name = "t"; name.length() < 7; name += "t") {
      cluster.change(new CatalogChange.RenameTable(name, name + "t"));
    }
    cluster.create(TABLE);
    assertTrue(
        TableLineage.of(cluster.catalog(), cluster.table("t")).isGone(position, cluster.catalog()));
  }

  @Test
  void aMigrationIsRejectedIfAnotherTableHasTakenTheName() {
    cluster.create(TABLE);
    TableSpec planned =
        CopyRules.plannedFor(cluster.table("t"), TABLE.withPartitions(2), cluster.catalog());
    cluster.change(prepare("rename"));
    cluster.create(TABLE);
    assertInstanceOf(
        Reply.Failed.class, cluster.tryChange(new CatalogChange.MigrateTable(planned)));
  }

  @Test
  void aLockedTableOpensNoSnapshot() {
    cluster.create(TABLE);
    cluster.change(new CatalogChange.PrepareNameChange(prepare("drop"), 30_000));
    cluster.world.runFor(SECOND);
    Reply reply = cluster.call(new BackupCall.OpenViews(List.of("t"), 1, 3 * SECOND));
    assertEquals(1, assertInstanceOf(Reply.Views.class, reply).gaps().size());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aReleasedClientDropsATableOnlyIfNoQuorumIsCutOff(int count) {
    cluster.create(TABLE);
    var _ = isolate(count);
    SimulatedProcess process = requireNonNull(cluster.client.machine().process());
    Loop loop = process.loops().getFirst();
    var world =
        new RequestChannels.Dependencies(
            loop, process.clock(), process.dialer(), process.entropy());
    var config =
        new ChannelConfig(1 << 20, 5 * SECOND, SECOND, SECOND, CircuitBreaker.Config.defaults());
    List<Result> results = new ArrayList<>();
    loop.post(
        () -> {
          RequestChannels channels = new RequestChannels(world, config, _ -> {});
          cluster
              .cluster
              .addresses()
              .forEach(node -> channels.at(node).enqueue(new ReleasedDrop(results)));
        });
    cluster.world.runFor(3 * SECOND);
    assertEquals(5, results.size());
    assertEquals(
        count == 1, results.stream().anyMatch(Result.Changed.class::isInstance), results::toString);
  }

  @Test
  void aNewCatalogLeaderDoesNotExtendTheLockOfAnAbandonedChange() {
    cluster.create(TABLE);
    cluster.world.runFor(5 * SECOND);
    cluster.change(new CatalogChange.PrepareNameChange(prepare("drop"), 20_000));
    cluster.world.runFor(15 * SECOND);
    cluster.stop(new NodeId(1));

    assertTrue(cluster.holdsWithin(() -> cluster.catalog().history().fences().isEmpty(), 8));
  }

  @Test
  void aSlowProbeDoesNotLengthenTheLockOfAnAbandonedChange() {
    cluster.create(TABLE);
    cluster.world.runFor(5 * SECOND);
    SimulatedApplicationClient operator =
        new SimulatedApplicationClient(
            cluster.world, "operator", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
    assertTrue(
        SimulatedColocatedClient.isApplied(
            operator.await(MigratingCluster.put("t", "k", "v", new Condition.Always()))));
    var nodes = cluster.catalog().members().stream().map(Member::id).map(cluster::machine).toList();
    var cut = cluster.world.network().partition(List.of(operator.machine()), nodes);
    operator.submit(new Call.Change(prepare("drop"), 60 * SECOND), _ -> {});
    cluster.world.runFor(6 * SECOND);
    cluster.world.network().mend(cut);
    awaitLock();
    var _ = cluster.world.network().partition(List.of(operator.machine()), nodes);

    assertServedInTime();
  }

  @ParameterizedTest
  @CsvSource({"drop, single-leader", "rename, leaderless", "replace, local", "undo, consensus"})
  void aChangeThatFailsAfterLockingDelaysRequestsByLessThanFiveSeconds(
      String command, String strategy) {
    cluster.create(
        TableOptions.create("t", Map.of("strategy", strategy, "partitions", "1")).forNodes(5));
    CatalogChange change = prepare(command);
    SimulatedApplicationClient operator =
        new SimulatedApplicationClient(
            cluster.world, "operator", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
    var replicas = cluster.table("t").partitions().getFirst().participants().stream();
    // The distance leaves time to cut the links between the lock and its confirmation.
    LinkProfile slow = new LinkProfile(SECOND / 200, 0, 1L << 30, 1L << 26);
    for (Member member : cluster.catalog().members()) {
      cluster.world.network().between(operator.machine(), cluster.machine(member.id()), slow);
    }
    List<Reply> replies = new ArrayList<>();
    operator.submit(new Call.Change(change, 15 * SECOND), replies::add);
    awaitLock();
    var _ =
        cluster
            .world
            .network()
            .partition(List.of(operator.machine()), replicas.map(cluster::machine).toList());

    assertServedInTime();
    assertInstanceOf(Reply.Failed.class, replies.getFirst());
  }

  private void awaitLock() {
    for (int i = 0; i < 100_000 && cluster.catalog().history().fences().isEmpty(); i++) {
      cluster.world.runFor(SECOND / 10_000);
    }
    assertFalse(cluster.catalog().history().fences().isEmpty());
  }

  private void assertServedInTime() {
    long startNanos = cluster.world.nowNanos();
    cluster.world.runFor(SECOND / 10);
    assertNull(cluster.read("t", "absent"));
    long nanos = cluster.world.nowNanos() - startNanos;
    assertTrue(nanos < 5 * SECOND, nanos + " ns");
  }

  /// A drop as release 0.5.0 sends it: without a probe, and without a catalog format.
  private static final class ReleasedDrop extends ChannelRequest {
    private final List<Result> results;

    ReleasedDrop(List<Result> results) {
      this.results = results;
    }

    @Override
    protected long size() {
      return 100;
    }

    @Override
    protected boolean isQuick() {
      return false;
    }

    @Override
    protected TableId table() {
      return TableId.CATALOG;
    }

    @Override
    protected void write(MessageBatch out, long requestId, long nowNanos) {
      OperationId id = new OperationId(9, 1, 1, HybridTime.ofMillis(1L << 44));
      Envelope envelope =
          Envelope.own(Priority.INTERACTIVE, SECOND, PartitionId.CATALOG, 0, id, false);
      out.add(
          new Request(envelope.forwarded(requestId, 2 * SECOND), new CatalogChange.DropTable("t"))
              ::write);
    }

    @Override
    protected void answered(Response response) {
      results.add(response.result());
    }

    @Override
    protected void lost(String why) {
      throw new AssertionError(why);
    }

    @Override
    protected void unsent(String why) {
      throw new AssertionError(why);
    }
  }
}
