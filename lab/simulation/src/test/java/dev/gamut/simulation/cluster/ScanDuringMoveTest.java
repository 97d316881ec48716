package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ReadChangedKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Quorum scans, deletes and conditions see every acknowledged write while a leaderless replica
/// moves.
final class ScanDuringMoveTest {
  private static final Call SCAN = scan(new ReadTerms(Level.regular(), false, TIMEOUT_NANOS));

  private final MigratingCluster cluster = new MigratingCluster(7);

  /// The request for the changed keys of the outgoing replica, as [#staleReader] would send it.
  private @Nullable Call staleChangedKeys;

  private @Nullable NetworkPartition staleCut;

  private static Call scan(ReadTerms terms) {
    return new Call.Scan("t", new ScanRange.All(), PageRequest.first(1_000), terms);
  }

  private Call mergedScan() {
    return new BackupCall.ScanReplicas(
        partition().table(), Bytes.EMPTY, List.of(), List.of(), 1_000, 1 << 20, TIMEOUT_NANOS);
  }

  private Call changedKeys(long epoch, NodeId node) {
    ReadChangedKeys read = new ReadChangedKeys(Bytes.EMPTY, 1_000, 1 << 20, false);
    return new BackupCall.ListChangedKeys(
        partition().table(), Bytes.EMPTY, epoch, node, read, TIMEOUT_NANOS);
  }

  private PartitionDescriptor create(int replicas, int read, int write) {
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(replicas)
            .withPartitions(1)
            .withChanges(Duration.ofHours(1))
            .with(new Quorums(read, write, false, ConflictPolicy.SIBLINGS)));
    cluster.world.runFor(2 * SECOND);
    return partition();
  }

  private PartitionDescriptor partition() {
    return cluster.table("t").partitions().getFirst();
  }

  /// Starts to move the first replica. A held move stops just before it would complete.
  private void startMove(PartitionDescriptor partition, boolean isHeld) {
    NodeId source = partition.replicas().getFirst();
    NodeId target =
        cluster.catalog().members().stream()
            .map(Member::id)
            .filter(node -> !partition.participants().contains(node))
            .toList()
            .getLast();
    if (isHeld) {
      HeldMaintenance.CUTOVER.hold(cluster, partition);
    }
    cluster.change(new CatalogChange.MoveReplica(partition.id(), source, target, false));
  }

  private void cut(List<SimulatedMachine> left, List<SimulatedMachine> right) {
    cluster.world.network().partition(left, right);
  }

  private void put(String key) {
    Reply reply = cluster.call(MigratingCluster.put("t", key, "v", new Condition.Always()));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }

  private SimulatedApplicationClient reader() {
    ClientConfig config = ClientConfig.of(cluster.cluster.addresses());
    return new SimulatedApplicationClient(cluster.world, "reader", config, _ -> {});
  }

  /// Returns a client that, like `read` of the replicas, has not learned that the new replica has
  /// joined. The other replicas have acknowledged a write since then.
  private SimulatedApplicationClient staleReader(int replicas, int read, int write) {
    PartitionDescriptor before = create(replicas, read, write);
    startMove(before, true);
    cluster.world.runFor(3 * SECOND);
    staleChangedKeys = changedKeys(partition().epoch(), before.replicas().getFirst());
    SimulatedApplicationClient reader = reader();
    assertInstanceOf(Reply.CatalogIs.class, reader.await(new Call.GetCatalog(TIMEOUT_NANOS)));

    List<SimulatedMachine> stale = new ArrayList<>(List.of(reader.machine()));
    before.replicas().subList(0, read).forEach(node -> stale.add(cluster.machine(node)));
    List<SimulatedMachine> others = new ArrayList<>(cluster.world.machines());
    others.removeAll(stale);
    staleCut = cluster.world.network().partition(stale, others);
    cluster.world.runFor(10 * SECOND);
    cluster.change(new CatalogChange.AdvanceMove(before.id(), partition().stage(), false));
    put("k");
    return reader;
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "3, 2, 2", "2, 2, 1"})
  void staleReplicasServeNoCompleteRead(int replicas, int read, int write) {
    SimulatedApplicationClient reader = staleReader(replicas, read, write);
    Call export = scan(ReadTerms.allAcknowledged(TIMEOUT_NANOS));
    Call changedKeys = requireNonNull(staleChangedKeys);
    assertAll(
        () -> assertInstanceOf(Reply.Failed.class, reader.await(changedKeys), "archiving"),
        () -> assertInstanceOf(Reply.Failed.class, reader.await(SCAN), "regular scan"),
        () -> assertInstanceOf(Reply.Failed.class, reader.await(export), "export"),
        () ->
            assertFalse(
                assertInstanceOf(Reply.MergedPage.class, reader.await(mergedScan())).isComplete(),
                "backup"));
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "2, 1, 2"})
  void deleteOnTheOutgoingReplicaRemovesTheWritesOfItsSuccessor(int replicas, int read, int write) {
    Call delete = new Call.Delete("t", Key.of("k"), new Condition.Always(), TIMEOUT_NANOS);
    Reply reply = awaitHealed(staleReader(replicas, read, write), delete);
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
    assertNull(cluster.read("t", "k"));
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "2, 1, 2"})
  void conditionOnTheOutgoingReplicaSeesTheWritesOfItsSuccessor(int replicas, int read, int write) {
    Call create = MigratingCluster.put("t", "k", "other", new Condition.Absent());
    Reply reply = awaitHealed(staleReader(replicas, read, write), create);
    assertFalse(SimulatedColocatedClient.isApplied(reply), reply::toString);
    assertEquals("v", cluster.read("t", "k"));
  }

  /// Starts a call just before the network partition of a [#staleReader] ends.
  private Reply awaitHealed(SimulatedApplicationClient client, Call call) {
    cluster.world.after(SECOND / 100, () -> cluster.world.network().mend(requireNonNull(staleCut)));
    return client.await(call);
  }

  /// Holds a move and a rebuild of a table with W = 1, and returns the rebuilding replica.
  private NodeId rebuildDuringMove(int replica) {
    PartitionDescriptor before = create(3, 3, 1);
    put("k");
    cluster.world.runFor(2 * SECOND);
    HeldMaintenance.COPYING.hold(cluster, before);
    startMove(before, false);
    NodeId node = before.replicas().get(replica);
    cluster.change(
        new CatalogChange.RebuildReplica(before.id(), node, before.originOf(node), true));
    cluster.world.runFor(5 * SECOND);
    assertTrue(partition().isRebuilding(node) && partition().peers().move() != null);
    return node;
  }

  /// Separates a new client and the partition's nodes, except for some, from the catalog leader.
  private SimulatedApplicationClient isolatedReader(List<NodeId> unreachable) {
    SimulatedApplicationClient reader = reader();
    assertInstanceOf(Reply.CatalogIs.class, reader.await(new Call.GetCatalog(TIMEOUT_NANOS)));
    List<NodeId> reachable = new ArrayList<>(partition().participants());
    reachable.removeAll(unreachable);
    List<SimulatedMachine> all = cluster.world.machines();
    for (SimulatedMachine machine : all) {
      List<SimulatedMachine> others = new ArrayList<>(all);
      others.remove(machine);
      if (reachable.stream().map(cluster::machine).anyMatch(machine::equals)) {
        others.remove(reader.machine());
      }
      if (machine != reader.machine()) {
        cut(List.of(machine), others);
      }
    }
    cluster.world.runFor(5 * SECOND);
    return reader;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void readsAreCompleteWhileARebuildOverlapsAMove(int replica) {
    var _ = rebuildDuringMove(replica);
    Call backup = mergedScan();
    SimulatedApplicationClient reader = isolatedReader(List.of());
    FeedMirror mirror = new FeedMirror(cluster.world);
    assertAll(
        () -> assertTrue(ThreeSites.expect(Reply.MergedPage.class, reader, backup).isComplete()),
        () -> assertEquals(1, ThreeSites.expect(Reply.Page.class, reader, SCAN).rows().size()),
        () -> {
          var _ = mirror.catchUp(reader, ChangePosition.START);
          assertEquals(Map.of("k", List.of("v")), mirror.items);
        });
  }

  @Test
  void aReplicaThatStaysServesACompleteScanOnItsOwn() {
    PartitionDescriptor before = create(2, 1, 2);
    put("k");
    startMove(before, true);
    cluster.world.runFor(3 * SECOND);
    List<NodeId> unreachable = new ArrayList<>(partition().participants());
    unreachable.remove(before.replicas().getLast());

    Call export = scan(ReadTerms.allAcknowledged(TIMEOUT_NANOS));
    SimulatedApplicationClient reader = isolatedReader(unreachable);
    assertEquals(1, ThreeSites.expect(Reply.Page.class, reader, export).rows().size());
  }

  @Test
  void aJoiningNodeCannotConfirmThatARebuildContinues() {
    NodeId rebuilt = rebuildDuringMove(2);
    Call backup = mergedScan();
    SimulatedApplicationClient reader = isolatedReader(List.of(rebuilt));
    assertFalse(ThreeSites.expect(Reply.MergedPage.class, reader, backup).isComplete());
    assertInstanceOf(Reply.Failed.class, reader.await(SCAN));
  }

  @Test
  void changedKeysAreListedOnlyInTheEpochOfTheSnapshot() {
    PartitionDescriptor before = create(3, 2, 2);
    NodeId staying = before.replicas().getLast();
    startMove(before, false);
    cluster.world.runFor(10 * SECOND);
    assertInstanceOf(Reply.Failed.class, cluster.call(changedKeys(before.epoch(), staying)));
    assertInstanceOf(Reply.Part.class, cluster.call(changedKeys(partition().epoch(), staying)));
  }

  @Test
  void aStaleReplicaDoesNotHideAWriteThatASessionHasRead() {
    SimulatedApplicationClient reader = staleReader(1, 1, 1);
    cluster.world.runFor(5 * SECOND);
    Call scan = scan(ReadTerms.within(TIMEOUT_NANOS).in(new SessionMarks(SessionToken.EMPTY)));
    assertEquals(1, assertInstanceOf(Reply.Page.class, cluster.call(scan)).rows().size());
    assertInstanceOf(Reply.Failed.class, reader.await(scan));
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "3, 2, 2", "3, 3, 1"})
  void scansSucceedThroughoutAMove(int replicas, int read, int write) {
    PartitionDescriptor before = create(replicas, read, write);
    SimulatedApplicationClient reader = reader();
    cluster.setRoundTrip(SECOND / 50);
    startMove(before, false);
    int written = 0;
    do {
      put("k" + written++);
      Reply reply = reader.await(SCAN);
      assertEquals(
          written, assertInstanceOf(Reply.Page.class, reply, reply::toString).rows().size());
      Reply merged = reader.await(mergedScan());
      Reply.MergedPage page = assertInstanceOf(Reply.MergedPage.class, merged, merged::toString);
      assertTrue(page.isComplete());
      assertEquals(written, page.page().rows().size());
    } while (partition().peers().move() != null && written < 200);
    assertTrue(written > 1 && written < 200, "scans during the move: " + written);
  }

  private static ReadTerms overflowed() {
    SessionToken token = new SessionToken(HybridTime.ZERO, new LinkedHashMap<>(), true, false);
    return new ReadTerms(Level.session(), false, TIMEOUT_NANOS).in(new SessionMarks(token));
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "3, 2, 2"})
  void staleReplicasServeNoOverflowedSession(int replicas, int read, int write) {
    SimulatedApplicationClient reader = staleReader(replicas, read, write);

    assertInstanceOf(
        Reply.Failed.class, reader.await(new Call.Get("t", Key.of("k"), overflowed())));
    assertInstanceOf(Reply.Failed.class, reader.await(scan(overflowed())));
  }

  @Test
  void anOverflowedSessionScansDuringARebuild() {
    var _ = rebuildDuringMove(2);

    assertEquals(
        1, ThreeSites.expect(Reply.Page.class, reader(), scan(overflowed())).rows().size());
  }

  @Test
  void anOverflowedSessionScansAfterItsHolderHasLeft() {
    PartitionDescriptor before = create(3, 2, 2);
    put("k");
    SimulatedApplicationClient reader = reader();
    assertInstanceOf(Reply.Page.class, reader.await(SCAN));
    List<SimulatedMachine> others = new ArrayList<>(cluster.world.machines());
    others.remove(reader.machine());
    NetworkPartition cut = cluster.world.network().partition(List.of(reader.machine()), others);
    startMove(before, false);
    assertTrue(cluster.holdsWithin(() -> partition().peers().move() == null, 20));
    ReadTerms terms = overflowed();
    requireNonNull(terms.session()).dependOn(before.originOf(before.replicas().getFirst()));
    cluster.world.network().mend(cut);

    assertEquals(1, ThreeSites.expect(Reply.Page.class, reader, scan(terms)).rows().size());
  }

  @Test
  void aScanDoesNotWaitForAReplicaThatHasMissedTheMove() {
    PartitionDescriptor before = create(3, 2, 2);
    SimulatedMachine stale = cluster.machine(before.replicas().getLast());
    cut(List.of(stale), cluster.cluster.machines().stream().filter(each -> each != stale).toList());
    cluster.world.runFor(10 * SECOND);
    startMove(before, true);
    cluster.world.runFor(3 * SECOND);
    long start = cluster.world.nowNanos();

    assertInstanceOf(Reply.Page.class, cluster.call(scan(ReadTerms.allAcknowledged(60 * SECOND))));
    assertTrue(cluster.world.nowNanos() - start < 5 * SECOND);
  }
}
