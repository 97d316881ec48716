package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.item.LostWrite;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Values that lost to a delete remain listed and restorable wherever their entries are.
final class ConflictLogTest {
  private static final long SECOND = MigratingCluster.SECOND;
  private static final long TIMEOUT_NANOS = MigratingCluster.TIMEOUT_NANOS;
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms ONE_COPY = new WriteTerms(false, 1, TIMEOUT_NANOS);
  private static final List<String> KEYS = List.of("untouched", "deleted");
  private static final TableSpec TABLE =
      TableSpec.leaderless("t").lastWriterWins().withReplicas(3).withPartitions(1);

  private final ThreeSites cluster = new ThreeSites();

  private PartitionDescriptor partition() {
    return cluster.table("t").partitions().getFirst();
  }

  private static Call put(String key, int size) {
    return new Call.Put("t", Key.of(key), Value.text("v".repeat(size)), ALWAYS, ONE_COPY);
  }

  private static Call delete(String key) {
    return new Call.Delete("t", Key.of(key), ALWAYS, ONE_COPY);
  }

  private void loseToDeletes(int largeValues) {
    cluster.create(TABLE);
    SimulatedApplicationClient loser = cluster.clientOf(new NodeId(1));
    SimulatedApplicationClient winner = cluster.clientOf(new NodeId(2));
    NetworkPartition cut = cluster.cutFromPeers(new NodeId(1));
    for (int i = 0; i < KEYS.size() + largeValues; i++) {
      String key = i < KEYS.size() ? KEYS.get(i) : "large" + i;
      ThreeSites.write(loser, put(key, i < KEYS.size() ? 1 : 8_000));
      cluster.world.runFor(SECOND / 10);
      ThreeSites.write(winner, delete(key));
    }
    cluster.heal(cut);
  }

  private LostWrite.Restoration restoration(SimulatedApplicationClient client, String key) {
    Call list = new Call.GetConflicts("t", Key.of(key), 1, TIMEOUT_NANOS);
    List<Reply.Conflict> found = ThreeSites.expect(Reply.Conflicts.class, client, list).conflicts();
    assertEquals(1, found.size(), key);
    return LostWrite.of(LostWrite.Ledger.CONFLICTS, found.getFirst(), cluster.table("t"))
        .restoration(null, false, 0);
  }

  private void assertOnlyUntouchedIsRestorable(SimulatedApplicationClient client) {
    assertInstanceOf(LostWrite.Restoration.Write.class, restoration(client, "untouched"));
    assertEquals(new LostWrite.Restoration.DeletedSince(), restoration(client, "deleted"));
  }

  private void awaitReplicas() {
    assertTrue(cluster.holdsWithin(() -> !TableCopy.isChangingReplicas(partition()), 60));
  }

  private CatalogChange rebuild(NodeId node, boolean isForced) {
    return new CatalogChange.RebuildReplica(
        partition().id(), node, partition().originOf(node), isForced);
  }

  /// A forced rebuild has no handover, so all entries are like those that arrive after one.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRebuiltReplicaRetainsItsEntries(boolean isForced) {
    loseToDeletes(0);
    assertTrue(SimulatedColocatedClient.isApplied(cluster.call(delete("deleted"))));
    for (NodeId node : partition().replicas()) {
      cluster.change(rebuild(node, isForced));
      if (!isForced) {
        cluster.restart(node);
        cluster.world.runFor(10 * SECOND);
      }
      awaitReplicas();
    }
    cluster.world.runFor(15 * SECOND);
    assertOnlyUntouchedIsRestorable(cluster.clientNear(new NodeId(1)));
  }

  @Test
  void aLargeLogDoesNotDelayARebuild() {
    loseToDeletes(40);
    cluster.setRoundTrip(400_000_000);
    for (NodeId node : partition().replicas()) {
      long startNanos = cluster.world.nowNanos();
      cluster.change(rebuild(node, false));
      assertTrue(cluster.world.nowNanos() - startNanos < 5 * SECOND);
      awaitReplicas();
    }
  }

  @Test
  void theEntryOfAKeyIsFoundBehindPagesOfOtherKeys() {
    loseToDeletes(40);
    assertInstanceOf(
        LostWrite.Restoration.Write.class,
        restoration(cluster.clientNear(new NodeId(1)), "untouched"));
  }

  @ParameterizedTest
  @ValueSource(longs = {200_000, 400_000_000})
  void aListingCompletesAlthoughItsPagesExceedTheRequestBudget(long roundTripNanos) {
    cluster.create(TABLE.withPartitions(16));
    cluster.world.runFor(5 * SECOND);
    cluster.setRoundTrip(roundTripNanos);
    Call list = new Call.GetConflicts("t", null, 100, TIMEOUT_NANOS);
    assertEquals(
        List.of(), ThreeSites.expect(Reply.Conflicts.class, cluster.client, list).silent());
  }

  @Test
  void anOrderedSuccessorNeedsOnlyItsQuorum() {
    loseToDeletes(0);
    cluster.convert(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    SimulatedApplicationClient client = cluster.clientNear(new NodeId(1));
    ThreeSites.write(client, MigratingCluster.put("t", "deleted", "v", ALWAYS));
    ThreeSites.write(client, new Call.Delete("t", Key.of("deleted"), ALWAYS, TIMEOUT_NANOS));
    cluster.stop(new NodeId(3));
    cluster.world.runFor(15 * SECOND);
    assertOnlyUntouchedIsRestorable(client);
  }

  @Test
  void aConflictOnAHandoffNodeIsRestorable() {
    cluster.create(
        TableOptions.create(
            "t",
            Map.of(
                "strategy",
                "leaderless",
                "conflict",
                "last-writer-wins",
                "sloppy",
                "true",
                "partitions",
                "1",
                "replicas",
                "2")));
    List<NodeId> nodes = partition().participants();
    List<SimulatedApplicationClient> clients = nodes.stream().map(cluster::clientOf).toList();
    clients.forEach(client -> ThreeSites.write(client, put("other", 1)));
    NetworkPartition cut = cluster.cutFromPeers(nodes.get(1));
    NetworkPartition handoffCut = cluster.cutFromPeers(nodes.get(2));
    cluster.world.runFor(SECOND);
    KEYS.forEach(key -> ThreeSites.write(clients.get(2), put(key, 1)));
    cluster.world.runFor(SECOND / 10);
    cluster.world.network().mend(handoffCut);
    for (String key : KEYS) {
      ThreeSites.write(clients.get(0), new Call.Delete("t", Key.of(key), ALWAYS, TIMEOUT_NANOS));
    }
    ThreeSites.write(clients.get(0), delete("deleted"));
    cluster.heal(cut);
    assertOnlyUntouchedIsRestorable(cluster.clientNear(nodes.get(0)));

    // The handoff node sends its entries again, after the tombstones have been collected.
    cluster.restart(nodes.get(2));
    cluster.world.runFor(15 * SECOND);
    assertOnlyUntouchedIsRestorable(cluster.clientNear(nodes.get(0)));
  }
}
