package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.item.LostWrite;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Cutover;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.CatalogChange.MigrationStep;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// When a copy takes over from its table, and what remains of that table afterwards.
final class CutoverTest {
  private static final long SECOND = MigratingCluster.SECOND;
  private static final Condition ALWAYS = new Condition.Always();
  private static final TableSpec CONSENSUS = TableSpec.consensus("t").withReplicas(3);
  private static final TableSpec LEADERLESS =
      TableSpec.leaderless("t").lastWriterWins().withReplicas(3).withPartitions(2);

  private MigratingCluster cluster = new MigratingCluster(3);

  private void put(String key, String text, Condition condition) {
    Reply reply = cluster.call(MigratingCluster.put("t", key, text, condition));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }

  private Cutover cutover() {
    return requireNonNull(Cutover.of(cluster.table("t").spec()));
  }

  private void proceed(Table table, MigrationStep step, long argument) {
    cluster.change(new CatalogChange.AdvanceMigration(table.id(), step, argument));
  }

  private List<String> lostValues(@Nullable Key key) {
    Reply reply = cluster.call(new Call.GetConflicts("t", key, 10, MigratingCluster.TIMEOUT_NANOS));
    return assertInstanceOf(Reply.Conflicts.class, reply, reply::toString).conflicts().stream()
        .map(each -> each.key() + "=" + each.lost().value().asText())
        .toList();
  }

  @Test
  void itSucceedsBetweenDistantSites() {
    cluster.create(CONSENSUS.withPartitions(2));
    put("k", "v", ALWAYS);
    cluster.setRoundTrip(150_000_000);
    cluster.convert(CONSENSUS.withPartitions(3));
    cluster.convert(LEADERLESS);
    cluster.convert(CONSENSUS.byRange("m").forNodes(3));
    assertEquals("v", cluster.read("t", "k"));
  }

  @Test
  void itsBudgetStopsAtTheLimitAndFailedAttemptsAreRecorded() {
    cluster.create(CONSENSUS.withPartitions(2));
    cluster.setRoundTrip(200_000_000);
    Table before = cluster.begin(CONSENSUS.withPartitions(3));
    proceed(before, MigrationStep.LIMIT_BUDGET, 1_000);
    assertTrue(
        cluster.holdsWithin(
            () -> cutover().failedAttempts() >= 2 && cutover().failedStep() != Cutover.Step.UNKNOWN,
            90));
    assertEquals(1_000, cutover().budgetMillis());
    put("k", "between attempts", ALWAYS);
    proceed(before, MigrationStep.LIMIT_BUDGET, 10_000);
    assertTrue(cluster.isReplacedWithin(before, 90));
    assertEquals("between attempts", cluster.read("t", "k"));
  }

  @Tag("slow")
  @Test
  void manyOutcomesAreTransferredBeforeTheLock() {
    cluster.create(CONSENSUS.withPartitions(1));
    Reply.Granted client = (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, SECOND));
    for (int number = 1; number <= 1_500; number++) {
      OperationId id = new OperationId(client.client(), number, 1, client.expires());
      Reply _ = cluster.call(new Call.Named(MigratingCluster.put("t", "k", "v", ALWAYS), id));
    }
    // Their pages take more round trips than fit into a second.
    cluster.setRoundTrip(40_000_000);
    Table before = cluster.begin(CONSENSUS.withPartitions(2));
    proceed(before, MigrationStep.LIMIT_BUDGET, 1_000);
    assertTrue(cluster.isReplacedWithin(before, 60));
  }

  @Test
  @Tag("slow")
  void aConsensusTableIsNotLockedWithABacklogOfLargeValues() {
    assertBacklogIsCopiedBeforeTheLock(CONSENSUS.withPartitions(1));
  }

  @Tag("slow")
  @Test
  void aLeaderlessTableIsNotLockedWithABacklogOfLargeValues() {
    assertBacklogIsCopiedBeforeTheLock(LEADERLESS.withPartitions(1));
  }

  /// Each page of changes reaches its size limit with a few dozen changes.
  private void assertBacklogIsCopiedBeforeTheLock(TableSpec table) {
    cluster.create(table);
    cluster.setWorkerRoundTrip(80_000_000);
    Table before = cluster.begin(CONSENSUS.withPartitions(2));
    proceed(before, MigrationStep.LIMIT_BUDGET, 1_000);
    String large = "v".repeat(2_000);
    for (int i = 0; i < 4_000; i++) {
      put("k", large + i, ALWAYS);
    }
    assertTrue(
        cluster.holdsWithin(
            () -> {
              Table now = cluster.table("t");
              Cutover cutover = Cutover.of(now.spec());
              assertEquals(0, cutover == null ? 0 : cutover.failedAttempts(), "failed attempts");
              return !now.id().equals(before.id());
            },
            90));
    assertEquals(large + 3_999, cluster.read("t", "k"));
  }

  @Test
  void aLeaderlessTableIsNotLockedWhileAReplicaIsDown() {
    cluster.create(LEADERLESS);
    put("k", "v", ALWAYS);
    // Values that are left over keep the copy waiting once it is filled.
    Table before = cluster.begin(LEADERLESS.counters());
    cluster.world.runFor(5 * SECOND);
    cluster.stop(new NodeId(3));
    cluster.world.runFor(5 * SECOND);
    proceed(before, MigrationStep.TAKE_LATEST, 0);
    assertFalse(cluster.isReplacedWithin(before, 20));
    assertEquals(0, cutover().failedAttempts());
    cluster.machine(new NodeId(3)).restart();
    assertTrue(cluster.isReplacedWithin(before, 60));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aNodeFailureEndsAnAttemptBeforeItsBudget(int node) {
    cluster.create(LEADERLESS);
    cluster.setRoundTrip(200_000_000);
    Table before = cluster.begin(CONSENSUS.withPartitions(1));
    proceed(before, MigrationStep.EXTEND_BUDGET, 8_000);
    assertTrue(cluster.holdsWithin(() -> TableCopy.switching(cluster.table("t").spec()) != 0, 60));
    cluster.world.runFor(SECOND / 5);
    cluster.machine(new NodeId(node)).pause(60 * SECOND);
    cluster.copier.machine().pause(60 * SECOND);

    assertTrue(cluster.holdsWithin(() -> cutover().failedAttempts() == 1, 5));
    put("k", "v", ALWAYS);
  }

  /// Returns the former leader, which is down and alone has the acknowledged write `paid`.
  private NodeId loseAWrite() {
    cluster.create(
        TableSpec.singleLeader("t").with(Acknowledgement.ASYNC).withReplicas(3).withPartitions(1));
    put("first", "v", ALWAYS);
    Call get =
        new Call.Get("t", Key.of("first"), new ReadTerms(Level.linearizable(), true, 5 * SECOND));
    NodeId leader = requireNonNull(((Reply.Read) cluster.call(get)).receipt()).servedBy();
    SimulatedMachine machine = cluster.machine(leader);
    List<SimulatedMachine> others =
        cluster.cluster.machines().stream().filter(each -> each != machine).toList();
    NetworkPartition cut = cluster.world.network().partition(List.of(machine), others);
    put("paid", "10", ALWAYS);
    cluster.stop(leader);
    cluster.world.runFor(20 * SECOND);
    cluster.world.network().mend(cut);
    assertNull(cluster.read("t", "paid"));
    return leader;
  }

  @Test
  void itWaitsForAFormerLeaderAndKeepsItsReportThroughLaterConversions() {
    NodeId former = loseAWrite();
    Table before = cluster.begin(CONSENSUS.withPartitions(2));
    assertFalse(cluster.isReplacedWithin(before, 20));
    assertEquals(0, cutover().failedAttempts());
    cluster.machine(former).restart();
    assertTrue(cluster.isReplacedWithin(before, 60));
    assertEquals(List.of("paid=10"), lostValues(null));
    cluster.convert(CONSENSUS.byRange("m").forNodes(3));
    assertEquals(List.of("paid=10"), lostValues(Key.of("paid")));
  }

  private LostWrite.Restoration restorationOfLoss() {
    Table table = cluster.table("t");
    String source = LostWrite.Ledger.LOSSES.sources(cluster.catalog(), table).getFirst().name();
    Key key = Key.of("paid");
    Reply read =
        cluster.call(new Call.Get("t", key, LostWrite.readTerms(table.spec(), 5 * SECOND)));
    Reply listed = cluster.call(new Call.GetConflicts(source, key, 1, 5 * SECOND));
    Reply.Conflict loss = assertInstanceOf(Reply.Conflicts.class, listed).conflicts().getFirst();
    Reply all = cluster.call(new Call.GetConflicts(source, null, 1, 5 * SECOND));
    Reply.Conflict known = assertInstanceOf(Reply.Conflicts.class, all).conflicts().getFirst();
    assertEquals(listed, cluster.call(new MigrationCall.RefreshLoss(source, known, 5 * SECOND)));
    return LostWrite.of(LostWrite.Ledger.LOSSES, loss, table)
        .restorationAfter(assertInstanceOf(Reply.Read.class, read), false, 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void aLossIsRestorableAfterMigrationsUnlessItsKeyWasDeleted(int migrationsBeforeDelete) {
    cluster.machine(loseAWrite()).restart();
    assertTrue(cluster.holdsWithin(() -> !lostValues(null).isEmpty(), 60));
    List<TableSpec> successors =
        List.of(
            CONSENSUS.byRange("m").forNodes(3),
            LEADERLESS,
            TableSpec.leaderless("t").withReplicas(3).withPartitions(1));
    for (TableSpec successor : successors.subList(0, migrationsBeforeDelete)) {
      cluster.convert(successor);
      assertInstanceOf(LostWrite.Restoration.Write.class, restorationOfLoss());
    }

    assertTrue(SimulatedColocatedClient.isApplied(cluster.call(delete("paid"))));
    cluster.convert(CONSENSUS.withPartitions(1));
    cluster.world.runFor(70 * SECOND);

    assertEquals(new LostWrite.Restoration.DeletedSince(), restorationOfLoss());
  }

  @Test
  void updatingAKnownLossDoesNotReadTheReportAgain() {
    cluster.machine(loseAWrite()).restart();
    cluster.convert(CONSENSUS.withPartitions(1));
    cluster.world.runFor(5 * SECOND);
    Reply all = cluster.call(new Call.GetConflicts("t", null, 1, 5 * SECOND));
    Reply.Conflict known = assertInstanceOf(Reply.Conflicts.class, all).conflicts().getFirst();
    cluster.setRoundTrip(SECOND / 10);
    long listing = roundTripsOf(new Call.GetConflicts("t", known.key(), 1, 5 * SECOND));
    assertEquals(listing - 1, roundTripsOf(new MigrationCall.RefreshLoss("t", known, 5 * SECOND)));
  }

  private long roundTripsOf(Call list) {
    long startNanos = cluster.world.nowNanos();
    assertInstanceOf(Reply.Conflicts.class, cluster.call(list));
    return (cluster.world.nowNanos() - startNanos) / (SECOND / 10);
  }

  @Test
  void aFormerLeaderStillReportsAfterAForcedCutover() {
    NodeId former = loseAWrite();
    Table before = cluster.begin(CONSENSUS.withPartitions(2));
    proceed(before, MigrationStep.ACCEPT_LOSS, 0);
    assertTrue(cluster.isReplacedWithin(before, 60));
    cluster.machine(former).restart();
    assertTrue(cluster.holdsWithin(() -> lostValues(null).equals(List.of("paid=10")), 60));
  }

  @Test
  void itDoesNotWaitForAFormerLeaderThatWasDeclaredLost() {
    cluster = new MigratingCluster(4);
    NodeId former = loseAWrite();
    cluster.change(new CatalogChange.SetMemberState(former, Member.State.LOST));
    cluster.convert(CONSENSUS.withPartitions(2));
    assertNotNull(cluster.catalog().replacedBy(cluster.table("t").id()), "it keeps the warning");
  }

  /// Makes a value of each key lose to a concurrent write.
  private void loseTo(Function<String, Call> winner, List<String> keys) {
    loseTo(LEADERLESS.with(LEADERLESS.quorums().with(1, 1)), winner, keys);
  }

  private void loseTo(TableSpec table, Function<String, Call> winner, List<String> keys) {
    cluster.create(table);
    WriteTerms oneCopy = new WriteTerms(false, 1, MigratingCluster.TIMEOUT_NANOS);
    List<SimulatedMachine> nodes = cluster.cluster.machines();
    SimulatedColocatedClient isolated =
        new SimulatedColocatedClient(cluster.world, nodes.getFirst(), cluster.cluster.addresses());
    SimulatedColocatedClient other =
        new SimulatedColocatedClient(cluster.world, nodes.getLast(), cluster.cluster.addresses());
    isolated.await(
        MigratingCluster.put("t", "a", "v", ALWAYS), SimulatedColocatedClient::isApplied);
    isolated.leaveWithItsNode(nodes);
    other.leaveWithItsNode(nodes);
    NetworkPartition cut =
        cluster.world.network().partition(nodes.subList(0, 1), nodes.subList(1, 3));
    for (String key : keys) {
      isolated.await(
          new Call.Put("t", Key.of(key), Value.text("first"), ALWAYS, oneCopy),
          SimulatedColocatedClient::isApplied);
      cluster.world.runFor(SECOND / 10);
      other.await(winner.apply(key), SimulatedColocatedClient::isApplied);
    }
    cluster.world.network().mend(cut);
    assertTrue(
        cluster.holdsWithin(() -> lostValues(null).size() == keys.size(), 60),
        () -> lostValues(null).toString());
  }

  private static Call delete(String key) {
    return new Call.Delete("t", Key.of(key), ALWAYS, MigratingCluster.TIMEOUT_NANOS);
  }

  private LostWrite.Restoration restorationIfAbsent(String key) {
    Reply reply =
        cluster.call(new Call.GetConflicts("t", Key.of(key), 1, MigratingCluster.TIMEOUT_NANOS));
    Reply.Conflict loss = assertInstanceOf(Reply.Conflicts.class, reply).conflicts().getFirst();
    return LostWrite.of(LostWrite.Ledger.CONFLICTS, loss, cluster.table("t"))
        .restoration(null, false, 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aConflictIsRestorableAfterMigrationsUnlessItsKeyWasWritten(boolean doesWinnerExpire) {
    Value expiring = Value.text("v").expiringAfter(Duration.ofSeconds(30));
    Function<String, Call> vanishing =
        key ->
            doesWinnerExpire
                ? new Call.Put("t", Key.of(key), expiring, ALWAYS, MigratingCluster.TIMEOUT_NANOS)
                : delete(key);
    List<TableSpec> successors = List.of(CONSENSUS.byRange("m").forNodes(3), LEADERLESS);
    loseTo(vanishing, List.of("untouched", "k0", "k1"));
    for (int i = 0; i < successors.size(); i++) {
      cluster.convert(successors.get(i));
      assertTrue(SimulatedColocatedClient.isApplied(cluster.call(vanishing.apply("k" + i))));
      cluster.world.runFor(45 * SECOND);
      assertInstanceOf(LostWrite.Restoration.Write.class, restorationIfAbsent("untouched"));
      assertEquals(new LostWrite.Restoration.DeletedSince(), restorationIfAbsent("k0"));
    }
    assertEquals(new LostWrite.Restoration.DeletedSince(), restorationIfAbsent("k1"));
  }

  /// Replaces every replica of the table in turn.
  private void replaceReplicas(boolean isMove) {
    for (PartitionDescriptor before : cluster.table("t").partitions()) {
      for (NodeId node : before.replicas()) {
        NodeId next = new NodeId(node.value() % 3 + 1);
        cluster.change(
            isMove
                ? new CatalogChange.MoveReplica(before.id(), node, next, false)
                : new CatalogChange.RebuildReplica(
                    before.id(), node, before.originOf(node), false));
        assertTrue(
            cluster.holdsWithin(
                () ->
                    cluster.table("t").partitions().stream()
                        .noneMatch(TableCopy::isChangingReplicas),
                30));
      }
    }
  }

  @Test
  void conflictsSurviveTheRebuildOfAllReplicas() {
    loseTo(LEADERLESS, CutoverTest::delete, List.of("untouched", "deleted"));
    assertTrue(SimulatedColocatedClient.isApplied(cluster.call(delete("deleted"))));
    replaceReplicas(false);
    assertEquals(2, lostValues(null).size());
    assertInstanceOf(LostWrite.Restoration.Write.class, restorationIfAbsent("untouched"));
    assertEquals(new LostWrite.Restoration.DeletedSince(), restorationIfAbsent("deleted"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void newReplicasOfAMigratedTableKnowItsRemovedWrites(boolean isMove) {
    loseTo(CutoverTest::delete, List.of("untouched", "before", "after"));
    TableSpec single = LEADERLESS.with(LEADERLESS.quorums().with(1, 1)).withReplicas(1);
    cluster.convert((isMove ? single : LEADERLESS).withPartitions(1));
    assertTrue(SimulatedColocatedClient.isApplied(cluster.call(delete("before"))));
    cluster.world.runFor(20 * SECOND);
    replaceReplicas(isMove);
    cluster.world.runFor(40 * SECOND);
    for (SimulatedMachine machine : cluster.cluster.machines()) {
      machine.kill();
      machine.restart();
    }
    cluster.world.runFor(20 * SECOND);
    assertTrue(SimulatedColocatedClient.isApplied(cluster.call(delete("after"))));
    cluster.world.runFor(20 * SECOND);
    assertInstanceOf(LostWrite.Restoration.Write.class, restorationIfAbsent("untouched"));
    assertEquals(new LostWrite.Restoration.DeletedSince(), restorationIfAbsent("before"));
    assertEquals(new LostWrite.Restoration.DeletedSince(), restorationIfAbsent("after"));
  }

  @Test
  void theConflictLogRemainsReadable() {
    loseTo(key -> MigratingCluster.put("t", key, "second", ALWAYS), List.of("k"));
    cluster.convert(CONSENSUS.withPartitions(1));
    cluster.world.runFor(70 * SECOND);
    assertEquals(List.of("k=first"), lostValues(null));
  }

  @Test
  void aReplacedTableDoesNotPreventTheRemovalOfALostNode() {
    cluster = new MigratingCluster(4);
    cluster.create(TableSpec.local("t").withPartitions(4).withChanges(Duration.ofDays(7)));
    put("k", "v", ALWAYS);
    cluster.convert(CONSENSUS.withPartitions(2).withChanges(Duration.ofDays(7)));
    NodeId lost = new NodeId(4);
    cluster.stop(lost);
    cluster.world.runFor(20 * SECOND);
    cluster.change(new CatalogChange.SetMemberState(lost, Member.State.LOST));
    assertTrue(
        cluster.holdsWithin(
            () -> cluster.tryChange(new CatalogChange.RemoveMember(lost)) instanceof Reply.Changed,
            60));
    assertEquals("v", cluster.read("t", "k"));
  }

  @Test
  void lossReportsSurviveShrinkingToOneNode() {
    cluster.machine(loseAWrite()).restart();
    shrinkToOneNode();
    assertEquals(List.of("paid=10"), lostValues(null));
  }

  @Test
  void theConflictLogSurvivesShrinkingToOneNode() {
    loseTo(key -> MigratingCluster.put("t", key, "second", ALWAYS), List.of("k"));
    shrinkToOneNode();
    assertEquals(List.of("k=first"), lostValues(null));
  }

  private void shrinkToOneNode() {
    cluster.convert(CONSENSUS.withReplicas(1).withPartitions(1));
    for (int node : List.of(1, 3)) {
      cluster.change(new CatalogChange.SetMemberState(new NodeId(node), Member.State.DRAINING));
    }
    assertTrue(
        cluster.holdsWithin(
            () ->
                cluster.catalog().partitions().values().stream()
                    .allMatch(each -> each.participants().equals(List.of(new NodeId(2)))),
            60));
  }
}
