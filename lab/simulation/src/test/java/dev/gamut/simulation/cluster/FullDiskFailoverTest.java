package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Node;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.storage.Store;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Leadership in a cluster of three nodes with full or hanging disks.
final class FullDiskFailoverTest {
  private static final long SECOND = MigratingCluster.SECOND;
  private static final NodeId FULL = new NodeId(1);
  private static final List<NodeId> ALL = List.of(FULL, new NodeId(2), new NodeId(3));
  private static final int KEYS = 12;

  private final MigratingCluster cluster = new MigratingCluster(3);

  @ParameterizedTest
  @EnumSource(names = {"CONSENSUS", "SINGLE_LEADER"})
  void aNodeWithAFullDiskLeadsNothingUntilItHasSpace(StrategyKind strategy) {
    createTable(strategy);
    assertTrue(node(FULL).leadershipWeight() > 0);

    fill(List.of(FULL));
    assertTrue(cluster.holdsWithin(() -> node(FULL).leadershipWeight() == 0, 5), "it still leads");
    for (int key = 0; key < KEYS; key++) {
      assertInstanceOf(Reply.Written.class, put(key));
      assertTrue(
          !cluster.holdsWithin(() -> node(FULL).leadershipWeight() > 0, 2), "it leads again");
    }

    cluster.machine(FULL).disk().full(false);
    assertTrue(
        cluster.holdsWithin(() -> node(FULL).leadershipWeight() > 0, 30), "it never leads again");
  }

  @Test
  void leadershipStaysWhereItIsWhenAllDisksAreFull() {
    cluster.create(TableSpec.consensus("t").withPartitions(3).withReplicas(3));
    fill(ALL);
    cluster.world.runFor(5 * SECOND);
    List<Integer> leading = leading();
    for (int i = 0; i < 100; i++) {
      cluster.world.runFor(SECOND / 10);
      assertEquals(leading, leading());
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"CONSENSUS", "SINGLE_LEADER"})
  void twoDisksThatFillTogetherRejectPutsAndAcceptDeletes(StrategyKind strategy) {
    createTable(strategy);
    fill(ALL.subList(0, 2));
    assertAcceptsOnlyDeletes();
  }

  @ParameterizedTest
  @EnumSource(names = {"CONSENSUS", "SINGLE_LEADER"})
  void twoDisksThatFillInTurnRejectPutsAndAcceptDeletes(StrategyKind strategy) {
    createTable(strategy);
    fill(List.of(FULL));
    assertTrue(cluster.holdsWithin(() -> node(FULL).leadershipWeight() == 0, 5), "it still leads");
    // The node would recover from a full journal by shortening it.
    var stores = requireNonNull(cluster.machine(ALL.get(1)).process()).stores();
    stores.forEach(store -> store.become(new Store.Condition.Full("no space")));
    cluster.world.runFor(SECOND / 100);
    stores.forEach(store -> store.stall(null));
    assertAcceptsOnlyDeletes();
  }

  @Test
  void aFullDiskAndAStoppedNodeRejectPutsAndAcceptDeletes() {
    createTable(StrategyKind.CONSENSUS);
    fill(List.of(FULL));
    cluster.stop(ALL.get(1));
    assertAcceptsOnlyDeletes();
  }

  @Test
  void aNodeWithAFullDiskAppliesADropHoweverMuchWasWrittenSince() {
    createTable(StrategyKind.CONSENSUS);
    // Unflushed entries keep the node from shortening its journal.
    var stores = requireNonNull(cluster.machine(FULL).process()).stores();
    stores.forEach(store -> store.become(new Store.Condition.Full("no space")));
    fill(List.of(FULL));
    assertTrue(cluster.holdsWithin(() -> node(FULL).leadershipWeight() == 0, 5), "it still leads");
    for (int i = 0; i < 200; i++) {
      assertInstanceOf(Reply.Written.class, put(i % KEYS));
    }

    cluster.change(new CatalogChange.DropTable("t"));
    assertTrue(cluster.holdsWithin(() -> node(FULL).catalog().table("t") == null, 5));
  }

  @Test
  void aTableThatWaitsForEveryReplicaRejectsPutsWhileOneDiskIsFull() {
    cluster.create(
        TableSpec.singleLeader("t").withPartitions(3).withReplicas(3).with(Acknowledgement.SYNC));
    var stores = requireNonNull(cluster.machine(FULL).process()).stores();
    stores.forEach(store -> store.become(new Store.Condition.Full("no space")));
    cluster.world.runFor(5 * SECOND);
    for (int key = 0; key < KEYS; key++) {
      Reply.Failed failed = assertInstanceOf(Reply.Failed.class, put(key));
      assertEquals(Failure.Reason.READ_ONLY, failed.failure().reason());
    }
  }

  @Test
  void aTableThatContinuesWithFewerReplicasDoesNotWaitForAFullDisk() {
    Acknowledgement goOn = new Acknowledgement(Acknowledgement.Mode.SYNC, 0, true);
    cluster.create(TableSpec.singleLeader("t").withPartitions(3).withReplicas(3).with(goOn));
    var stores = requireNonNull(cluster.machine(FULL).process()).stores();
    stores.forEach(store -> store.become(new Store.Condition.Full("no space")));
    fill(List.of(FULL));
    cluster.world.runFor(5 * SECOND);
    for (int i = 0; i < 200; i++) {
      Reply.Written written = assertInstanceOf(Reply.Written.class, put(i % KEYS));
      assertInstanceOf(Outcome.Applied.class, written.outcome());
    }
  }

  @Test
  void aNodeWhoseDiskHangsLeadsNothingUntilItResponds() {
    createTable(StrategyKind.CONSENSUS);
    assertTrue(node(FULL).leadershipWeight() > 0);

    cluster.machine(FULL).disk().stall(cluster.world.fault(FaultKind.DISK_STALLED));
    Reply _ = put(0);
    assertTrue(cluster.holdsWithin(() -> node(FULL).leadershipWeight() == 0, 10), "it still leads");
    for (int key = 0; key < KEYS; key++) {
      Reply.Written written = assertInstanceOf(Reply.Written.class, put(key));
      assertInstanceOf(Outcome.Applied.class, written.outcome());
      assertTrue(
          !cluster.holdsWithin(() -> node(FULL).leadershipWeight() > 0, 2), "it leads again");
    }

    cluster.machine(FULL).releaseDisk();
    assertTrue(
        cluster.holdsWithin(() -> node(FULL).leadershipWeight() > 0, 30), "it never leads again");
  }

  private void createTable(StrategyKind strategy) {
    cluster.create(new TableSpec("t", strategy, PartitionBy.HASH, 3, 3, List.of()));
    cluster.world.runFor(5 * SECOND);
  }

  private void assertAcceptsOnlyDeletes() {
    cluster.world.runFor(5 * SECOND);
    for (int key = 0; key < KEYS; key++) {
      Reply.Failed failed = assertInstanceOf(Reply.Failed.class, put(key));
      assertEquals(Failure.Reason.READ_ONLY, failed.failure().reason());
      Call delete =
          new Call.Delete(
              "t", Key.of("k" + key), new Condition.Always(), WriteTerms.within(5 * SECOND));
      assertInstanceOf(Reply.Written.class, cluster.call(delete));
    }
    cluster.change(new CatalogChange.DropTable("t"));

    cluster.machine(FULL).disk().full(false);
    assertTrue(cluster.holdsWithin(() -> node(FULL).mode().equals("serving"), 30), "still full");
    cluster.world.runFor(5 * SECOND);
    createTable(StrategyKind.CONSENSUS);
    assertInstanceOf(Reply.Written.class, put(0));
  }

  private List<Integer> leading() {
    return ALL.stream().map(id -> node(id).leadershipWeight()).toList();
  }

  private void fill(List<NodeId> nodes) {
    nodes.forEach(id -> cluster.machine(id).disk().full(true));
    for (int i = 0; !nodes.stream().allMatch(id -> node(id).mode().startsWith("read-only")); i++) {
      assertTrue(i < 10_000, "the disks never become full");
      Reply _ = put(i % KEYS);
    }
  }

  private Reply put(int key) {
    return cluster.call(
        new Call.Put(
            "t",
            Key.of("k" + key),
            Value.text("v".repeat(1_000)),
            new Condition.Always(),
            WriteTerms.within(5 * SECOND)));
  }

  private Node node(NodeId id) {
    return requireNonNull(cluster.cluster.node(id));
  }
}
