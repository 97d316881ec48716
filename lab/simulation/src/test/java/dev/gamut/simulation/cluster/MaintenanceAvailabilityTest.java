package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Flag;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Move;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A move, rebuild or migration does not add to the nodes that a request needs.
@Tag("slow")
final class MaintenanceAvailabilityTest {
  private static final long LIMIT_NANOS = 5 * SECOND;
  private static final Condition ALWAYS = new Condition.Always();

  private final ThreeSites cluster = new ThreeSites(7);
  private boolean isLeaderless;
  private int items;

  /// Letters name nodes: A is replaced by B, while C and D stay.
  @ParameterizedTest
  @CsvSource({
    "3, 2, 2, COPYING, C", "3, 2, 2, COPYING, BC", "1, 1, 1, COPYING, B", "3, 1, 3, COPYING, B",
    "3, 2, 2, CUTOVER, A", "3, 2, 2, CUTOVER, B", "3, 2, 2, CUTOVER, C", "3, 2, 2, CUTOVER, BC",
    "1, 1, 1, CUTOVER, B"
  })
  void aMoveToleratesStoppedNodes(
      int count, int read, int write, HeldMaintenance stage, String stopped) {
    create(TableSpec.leaderless("t"), count, read, write);
    PartitionDescriptor moving = startMove(stage);
    nodes(moving, stopped).forEach(cluster::stop);
    cluster.world.runFor(10 * SECOND);
    assertServes(cluster.client);
    nodes(moving, stopped).forEach(node -> cluster.machine(node).restart());
    assertCompletes();
  }

  @ParameterizedTest
  @CsvSource({"3, 2, COPYING, AC", "1, 1, COPYING, A", "3, 2, CUTOVER, ABC", "1, 1, CUTOVER, AB"})
  void aMoveNeedsNoCatalogEvenAfterRestarts(
      int count, int quorum, HeldMaintenance stage, String running) {
    create(TableSpec.leaderless("t"), count, quorum, quorum);
    List<NodeId> side = nodes(startMove(stage), running);
    List<NodeId> others = stopAllBut(side);
    side.forEach(cluster::restart);
    cluster.world.runFor(10 * SECOND);
    assertServes(cluster.clientNear(side.getFirst()));
    others.forEach(node -> cluster.machine(node).restart());
    assertCompletes();
  }

  @Test
  void aReplicaRemainsLockedForTheCutoverAfterARestart() {
    create(TableSpec.leaderless("t"), 1, 1, 1);
    NodeId replaced = startMove(HeldMaintenance.CUTOVER).replicas().getFirst();
    SimulatedApplicationClient stale = cluster.clientNear(replaced);
    NetworkPartition _ = cluster.isolate(replaced, stale);
    cluster.restart(replaced);
    cluster.world.runFor(10 * SECOND);
    expect(Reply.Failed.class, stale, get(Key.of("k0"), Level.regular()));
    assertFalse(SimulatedColocatedClient.isApplied(stale.await(put(Key.of("k"), ALWAYS))));
  }

  @ParameterizedTest
  @CsvSource({"3, 1, 3", "3, 3, 1", "2, 1, 2"})
  void aQuorumOfAllReplicasFormsDuringARebuild(int count, int read, int write) {
    create(TableSpec.leaderless("t"), count, read, write);
    NodeId _ = startRebuild();
    assertServes(cluster.client);
    assertCompletes();
  }

  @Test
  void anotherSiteServesWhileTheOnlyReplicaOfASiteIsRebuilt() {
    create(TableSpec.multiLeader("t"), 1, 1, 1);
    NodeId rebuilt = startRebuild();
    assertServes(cluster.clientNear(rebuilt));
    SimulatedApplicationClient pinned = cluster.clientOf(rebuilt);
    write(pinned, put(Key.of("k" + items++), ALWAYS));
    assertNotNull(expect(Reply.Read.class, pinned, get(Key.of("k0"), Level.regular())).item());
    assertCompletes();
  }

  @Test
  void replicasAgreeOnAnEpochWithoutACatalogLeader() {
    create(TableSpec.leaderless("t"), 3, 2, 2);
    NodeId outdated = partition().replicas().get(1);
    cluster.stop(outdated);
    var _ = stopAllBut(nodes(startMove(HeldMaintenance.COPYING), "AC"));
    cluster.world.runFor(5 * SECOND);
    cluster.machine(outdated).restart();
    cluster.world.runFor(10 * SECOND);
    assertServes(cluster.clientNear(outdated));
  }

  /// The first relay can fail while its snapshot is being installed.
  @ParameterizedTest
  @ValueSource(ints = {0, 3, 5})
  void replicasAgreeOnAnEpochThatTheLogNoLongerHas(int failureSeconds) {
    create(TableSpec.leaderless("t"), 3, 2, 2);
    NodeId outdated = partition().replicas().get(1);
    cluster.stop(outdated);
    List<NodeId> running = nodes(startMove(HeldMaintenance.COPYING), "AC");
    for (int i = 0; i < 100; i++) {
      cluster.change(new CatalogChange.SetFlag(Flag.on("a-flag-that-enlarges-the-catalog-" + i)));
    }
    cluster.world.runFor(3 * SECOND);
    var _ = stopAllBut(running);
    cluster.world.runFor(5 * SECOND);
    cluster.setRoundTrip(failureSeconds == 0 ? SECOND / 100 : SECOND / 2);
    cluster.machine(outdated).restart();
    if (failureSeconds > 0) {
      cluster.world.runFor(failureSeconds * SECOND);
      cluster.restart(running.getFirst());
    }
    cluster.setRoundTrip(SECOND / 100);
    cluster.world.runFor(10 * SECOND);
    assertServes(cluster.clientNear(outdated));
  }

  /// The faults start at different steps of the copy and the cutover.
  @ParameterizedTest
  @ValueSource(ints = {0, 700, 1_400})
  void aMigrationToleratesAStoppedNode(int afterMillis) {
    create(TableSpec.leaderless("t"), 3, 2, 2);
    NodeId stopped = partition().replicas().getFirst();
    cluster.setRoundTrip(SECOND / 50);
    Table before = cluster.begin(cluster.table("t").spec().withPartitions(2));
    cluster.world.runFor(afterMillis * 1_000_000L);
    cluster.stop(stopped);
    cluster.world.runFor(10 * SECOND);
    for (int i = 0; i < 5; i++) {
      assertServes(cluster.client);
      cluster.world.runFor(SECOND);
    }
    cluster.machine(stopped).restart();
    assertTrue(cluster.isReplacedWithin(before, 60));
    assertServes(cluster.client);
  }

  @Test
  void aReplicaMovesToANodeThatIsSecondsAway() {
    create(TableSpec.leaderless("t"), 1, 1, 1);
    List<NodeId> ends = nodes(startMove(HeldMaintenance.COPYING), "AB");
    LinkProfile slow = new LinkProfile(6 * SECOND / 5, 0, 1L << 30, 1L << 26);
    cluster
        .world
        .network()
        .between(cluster.machine(ends.getFirst()), cluster.machine(ends.getLast()), slow);
    assertCompletes();
    assertEquals(List.of(ends.getLast()), partition().replicas());
  }

  @ParameterizedTest
  @CsvSource({"COPYING, BC", "CUTOVER, AB"})
  void theNewReplicaOfAMoveDoesNotBlockADeleteWithoutAnAge(HeldMaintenance stage, String stopped) {
    create(TableSpec.leaderless("t"), 3, 2, 2);
    nodes(startMove(stage), stopped).forEach(cluster::stop);
    cluster.world.runFor(10 * SECOND);
    write(cluster.client, put(Key.of("k"), ALWAYS));
    Reply.Granted id =
        expect(Reply.Granted.class, cluster.client, new Call.GrantClient(600_000, LIMIT_NANOS));

    Call delete = new Call.Delete("t", Key.of("k"), ALWAYS, WriteTerms.within(LIMIT_NANOS));
    write(cluster.client, new Call.Named(delete, new OperationId(id.client(), 1, 1, id.expires())));
  }

  private void create(TableSpec table, int count, int read, int write) {
    isLeaderless = !table.strategy().isOfSites();
    cluster.create(
        table
            .withPartitions(1)
            .withReplicas(count)
            .with(new Quorums(read, write, false, ConflictPolicy.SIBLINGS)));
    cluster.world.runFor(2 * SECOND);
    assertServes(cluster.client);
    cluster.world.runFor(SECOND);
  }

  private PartitionDescriptor partition() {
    return cluster.table("t").partitions().getFirst();
  }

  private PartitionDescriptor startMove(HeldMaintenance stage) {
    PartitionDescriptor before = partition();
    stage.hold(cluster, before);
    NodeId target =
        cluster.nodes().stream()
            .filter(node -> !before.replicas().contains(node))
            .toList()
            .getLast();
    cluster.change(
        new CatalogChange.MoveReplica(before.id(), before.replicas().getFirst(), target, false));
    cluster.world.runFor(3 * SECOND);
    assertEquals(Move.Stage.JOINING, requireNonNull(partition().peers().move()).stage());
    return partition();
  }

  private NodeId startRebuild() {
    NodeId node = partition().replicas().getFirst();
    HeldMaintenance.COPYING.hold(cluster, partition());
    cluster.rebuild("t", node);
    cluster.world.runFor(3 * SECOND);
    assertTrue(partition().isRebuilding(node));
    return node;
  }

  private static List<NodeId> nodes(PartitionDescriptor moving, String letters) {
    List<NodeId> all = moving.participants();
    return letters
        .chars()
        .mapToObj(letter -> letter == 'B' ? all.getLast() : all.get("ACD".indexOf(letter)))
        .toList();
  }

  private List<NodeId> stopAllBut(List<NodeId> kept) {
    List<NodeId> others = cluster.nodes().stream().filter(node -> !kept.contains(node)).toList();
    others.forEach(cluster::stop);
    return others;
  }

  private void assertCompletes() {
    HeldMaintenance.release(cluster);
    cluster.world.runFor(5 * SECOND);
    assertTrue(
        cluster.holdsWithin(
            () -> partition().peers().move() == null && partition().peers().rebuilding().isEmpty(),
            20));
    assertServes(cluster.client);
  }

  /// Adds an item with every kind of write, and finds it and all earlier ones with strong reads.
  private void assertServes(SimulatedApplicationClient client) {
    Key key = Key.of("k" + items++);
    write(client, put(key, ALWAYS));
    write(client, new Call.Delete("t", key, ALWAYS, WriteTerms.within(LIMIT_NANOS)));
    write(client, put(key, isLeaderless ? new Condition.Absent() : ALWAYS));
    assertNotNull(expect(Reply.Read.class, client, get(key, Level.regular())).item());
    assertEquals(items, scan(client, new ReadTerms(Level.regular(), false, LIMIT_NANOS)));
    if (isLeaderless) {
      assertNotNull(expect(Reply.Read.class, client, get(key, Level.atomic())).item());
      assertNotNull(expect(Reply.Read.class, client, get(key, Level.linearizable())).item());
      assertEquals(items, scan(client, ReadTerms.allAcknowledged(LIMIT_NANOS)));
    }
  }

  private static Call put(Key key, Condition condition) {
    return new Call.Put("t", key, Value.text("v"), condition, LIMIT_NANOS);
  }

  private static Call get(Key key, Level level) {
    return new Call.Get("t", key, new ReadTerms(level, true, LIMIT_NANOS));
  }

  private static int scan(SimulatedApplicationClient client, ReadTerms terms) {
    Call scan = new Call.Scan("t", new ScanRange.All(), PageRequest.first(100), terms);
    return expect(Reply.Page.class, client, scan).rows().size();
  }
}
