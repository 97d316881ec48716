package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Requests to isolated leaderless replicas from a client that knows of a move that they missed.
final class LaterEpochsTest {
  private static final long LIMIT_NANOS = 5 * SECOND;

  private final MigratingCluster cluster = new MigratingCluster(5);
  private final List<NetworkPartition> cuts = new ArrayList<>();

  @Test
  void oneReplicaServesTheRequestsThatNeedNoOther() {
    isolateAndMove(new Quorums(3, 1, false, ConflictPolicy.LAST_WRITER_WINS), 1, false);
    Call get = new Call.Get("t", Key.of("k"), new ReadTerms(Level.eventual(), false, LIMIT_NANOS));
    Call scan =
        new Call.Scan(
            "t", new ScanRange.All(), PageRequest.first(10), ReadTerms.within(LIMIT_NANOS));

    assertAll(
        () -> assertNotNull(expect(Reply.Read.class, cluster.client, get).item()),
        () -> assertEquals(1, expect(Reply.Page.class, cluster.client, scan).rows().size()),
        () -> put("isolated"));

    cuts.forEach(cluster.world.network()::mend);
    assertTrue(
        cluster.holdsWithin(
            () -> cluster.table("t").partitions().getFirst().peers().move() == null, 30));
    assertEquals("v", cluster.read("t", "isolated"));
  }

  @Test
  void aDiscardedReplicaDoesNotAcknowledgeAWrite() {
    isolateAndMove(new Quorums(3, 1, false, ConflictPolicy.LAST_WRITER_WINS), 1, true);

    Call put = MigratingCluster.put("t", "k", "v", new Condition.Always());
    assertFalse(SimulatedColocatedClient.isApplied(cluster.call(put)));
  }

  @Test
  void aWriteAfterAForcedRebuildAvoidsTheDiscardedReplica() {
    Quorums quorums = new Quorums(3, 1, false, ConflictPolicy.LAST_WRITER_WINS);
    cluster.create(TableSpec.leaderless("t").withPartitions(1).withReplicas(3).with(quorums));
    put("k");
    var partition = cluster.table("t").partitions().getFirst();
    NodeId node = partition.replicas().getFirst();
    var others = new ArrayList<>(cluster.cluster.machines());
    others.remove(cluster.machine(node));
    var cut = cluster.world.network().partition(List.of(cluster.machine(node)), others);
    cluster.world.runFor(10 * SECOND);
    cluster.change(
        new CatalogChange.RebuildReplica(partition.id(), node, partition.originOf(node), true));
    assertTrue(cluster.table("t").partitions().getFirst().isRebuilding(node));

    put("later");

    cluster.world.network().mend(cut);
    cluster.world.runFor(15 * SECOND);
    assertEquals("v", cluster.read("t", "later"));
  }

  @Test
  void aMajorityServesABackup() {
    TableId table = isolateAndMove(Quorums.majorities(3), 2, false);
    Call scan =
        new BackupCall.ScanReplicas(
            table, Bytes.EMPTY, List.of(), List.of(), 10, 1_000, LIMIT_NANOS);

    Reply.MergedPage merged = expect(Reply.MergedPage.class, cluster.client, scan);

    assertTrue(merged.isComplete());
    assertEquals(1, merged.page().rows().size());
  }

  /// Isolates replicas, starts a move, and then confines the client to the isolated side.
  ///
  /// @param isLost whether the move discards an isolated replica, instead of moving another one
  private TableId isolateAndMove(Quorums quorums, int count, boolean isLost) {
    cluster.create(TableSpec.leaderless("t").withPartitions(1).withReplicas(3).with(quorums));
    put("k");
    cluster.world.runFor(SECOND);
    var partition = cluster.table("t").partitions().getFirst();
    var replicas = partition.replicas().stream().map(cluster::machine).toList();
    var isolated = replicas.subList(0, count);
    var others = new ArrayList<>(cluster.cluster.machines());
    others.removeAll(isolated);
    cuts.add(cluster.world.network().partition(isolated, others));
    cluster.world.runFor(10 * SECOND);
    var spare = others.stream().filter(each -> !replicas.contains(each)).findFirst().orElseThrow();
    NodeId from = isLost ? partition.replicas().getFirst() : partition.replicas().getLast();
    cluster.change(
        new CatalogChange.MoveReplica(partition.id(), from, requireNonNull(spare.id()), isLost));
    cluster.world.runFor(3 * SECOND);
    assertTrue(cluster.table("t").partitions().getFirst().epoch() > partition.epoch());
    cuts.add(cluster.world.network().partition(List.of(cluster.client.machine()), others));
    cluster.world.runFor(10 * SECOND);
    return partition.table();
  }

  private void put(String key) {
    write(cluster.client, MigratingCluster.put("t", key, "v", new Condition.Always()));
  }
}
