package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.GuaranteedCopies;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Changes of W, and rebuilds without force, neither hide nor destroy an acknowledged write.
final class WriteQuorumChangeTest {
  private static final ReadTerms REGULAR = new ReadTerms(Level.regular(), false, 2 * SECOND);

  private final MigratingCluster cluster = new MigratingCluster(5);
  private final SimulatedWorld world = cluster.world;

  private List<NodeId> create(int read, int write, boolean sloppy) {
    Quorums quorums = new Quorums(read, write, sloppy, ConflictPolicy.SIBLINGS);
    cluster.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    world.runFor(2 * SECOND);
    return partition().replicas();
  }

  private PartitionDescriptor partition() {
    return cluster.table("t").partitions().getFirst();
  }

  private Reply alter(int write, boolean isForced) {
    return alter(write, isForced, TIMEOUT_NANOS);
  }

  private Reply alter(int write, boolean isForced, long timeoutNanos) {
    var quorums = TableAlteration.parse(Map.of("readQuorum", 4 - write, "writeQuorum", write));
    return cluster.call(
        new AdminCall(new CatalogChange.AlterTable("t", quorums), isForced, timeoutNanos));
  }

  private boolean put(String key) {
    return SimulatedColocatedClient.isApplied(
        cluster.call(
            new Call.Put("t", Key.of(key), Value.text("v"), new Condition.Always(), 2 * SECOND)));
  }

  private Reply rebuild(NodeId node, boolean isForced) {
    PartitionDescriptor partition = partition();
    return cluster.call(
        new Call.RebuildReplica(
            partition.id(), node, partition.originOf(node), isForced, TIMEOUT_NANOS));
  }

  private boolean rebuild(NodeId node) {
    return rebuild(node, false) instanceof Reply.Changed;
  }

  private void assertRebuildAwaitsSynchronization(NodeId node) {
    String reply = rebuild(node, false).toString();
    assertTrue(reply.contains("have not synchronized"), reply);
  }

  private void restart(NodeId node) {
    cluster.machine(node).restart();
  }

  private void awaitSynchronized() {
    assertTrue(
        cluster.holdsWithin(
            () -> GuaranteedCopies.of(cluster.table("t").spec()).isSynchronized(), 30));
  }

  /// Writes a key that only the given nodes have, and leaves them stopped.
  private void putOnlyOn(List<NodeId> holders, String key) {
    List<NodeId> others = new ArrayList<>(partition().participants());
    others.removeAll(holders);
    others.forEach(cluster::stop);
    world.runFor(SECOND);
    assertTrue(put(key));
    holders.forEach(cluster::stop);
    others.forEach(this::restart);
    world.runFor(8 * SECOND);
  }

  private Reply scan() {
    return cluster.call(new Call.Scan("t", new ScanRange.All(), PageRequest.first(99), REGULAR));
  }

  @Test
  void aRaisedQuorumCountsOnlyOnceTheReplicasHaveSynchronized() {
    NodeId holder = create(3, 1, false).getFirst();
    putOnlyOn(List.of(holder), "k");
    assertTrue(assertInstanceOf(Reply.Confirmed.class, alter(2, false)).isInForce());
    for (Level level :
        List.of(Level.OF_TABLE, Level.regular(), Level.atomic(), Level.linearizable())) {
      assertInstanceOf(
          Reply.Failed.class,
          cluster.call(new Call.Get("t", Key.of("k"), REGULAR.with(level, SECOND))));
    }
    assertInstanceOf(Reply.Failed.class, scan());
    assertRebuildAwaitsSynchronization(holder);
    assertTrue(put("other"));

    restart(holder);
    awaitSynchronized();
    cluster.stop(holder);
    assertEquals("v", cluster.read("t", "k"));
    restart(holder);
    world.runFor(5 * SECOND);
    assertTrue(rebuild(holder));
  }

  @Test
  void aLoweredQuorumNeedsForceWhileAnUnreachableReplicaCouldServeReads() {
    cluster.stop(create(1, 3, false).getLast());
    assertFalse(assertInstanceOf(Reply.Confirmed.class, alter(2, false)).isInForce());
    assertFalse(put("k"));
    WriteTerms ownQuorum = new WriteTerms(false, 2, 2 * SECOND);
    assertTrue(
        SimulatedColocatedClient.isApplied(
            cluster.call(
                new Call.Put(
                    "t", Key.of("own"), Value.text("v"), new Condition.Always(), ownQuorum))));
    assertTrue(assertInstanceOf(Reply.Confirmed.class, alter(2, true)).isInForce());
    assertTrue(put("k"));
  }

  @Test
  void aCommittedAlterationIsNotReportedAsFailedIfItCannotBeForced() {
    SimulatedMachine isolated = cluster.machine(create(1, 3, false).getLast());
    List<SimulatedMachine> others = new ArrayList<>(cluster.cluster.machines());
    others.remove(isolated);
    others.add(cluster.client.machine());
    world.network().partition(List.of(isolated), others);
    world.runFor(5 * SECOND);

    // The deadline passes while the client waits for the isolated node.
    Reply reply = alter(2, true, SECOND / 2);
    assertFalse(assertInstanceOf(Reply.Confirmed.class, reply, reply::toString).isInForce());
    assertTrue(assertInstanceOf(Reply.Confirmed.class, alter(2, true)).isInForce());
  }

  @Test
  void aLoweredQuorumAppliesWhenTheAlterationReturns() {
    List<NodeId> replicas = create(1, 3, false);
    assertTrue(assertInstanceOf(Reply.Confirmed.class, alter(1, false)).isInForce());
    assertTrue(GuaranteedCopies.of(cluster.table("t").spec()).isSynchronized());
    replicas.subList(1, 3).forEach(cluster::stop);
    world.runFor(SECOND);
    assertTrue(put("k"));
  }

  @Test
  void theHoldersOfASloppyWriteCannotBeRebuiltInTurn() {
    NodeId replica = create(2, 2, true).getFirst();
    NodeId handoff = partition().hintHolders().getFirst();
    putOnlyOn(List.of(replica, handoff), "k");
    assertInstanceOf(Reply.Changed.class, rebuild(replica, true));
    restart(replica);
    assertTrue(cluster.holdsWithin(() -> !partition().isRebuilding(replica), 30));
    assertRebuildAwaitsSynchronization(handoff);

    restart(handoff);
    awaitSynchronized();
    assertTrue(rebuild(handoff));
    assertEquals("v", cluster.read("t", "k"));
  }

  @Test
  void randomAlterationsRebuildsAndRestartsKeepEveryAcknowledgedWrite() {
    List<NodeId> replicas = create(2, 2, false);
    RandomSource random = RandomSource.seeded(Long.getLong("seed", 1));
    List<Key> acknowledged = new ArrayList<>();
    for (int round = 0; round < 12; round++) {
      NodeId stopped = replicas.get(random.below(3));
      cluster.stop(stopped);
      alter(1 + random.below(3), false);
      if (put("k" + round)) {
        acknowledged.add(Key.of("k" + round));
      }
      rebuild(replicas.get(random.below(3)));
      if (scan() instanceof Reply.Page page) {
        assertContains(acknowledged, page);
      }
      restart(stopped);
      world.runFor(random.below(4 * SECOND));
    }
    awaitSynchronized();
    world.runFor(5 * SECOND);
    assertFalse(acknowledged.isEmpty());
    assertContains(acknowledged, assertInstanceOf(Reply.Page.class, scan()));
  }

  private static void assertContains(List<Key> keys, Reply.Page page) {
    assertTrue(page.rows().stream().map(Reply.Row::key).toList().containsAll(keys), page::toString);
  }

  @Test
  void aReplicaThatMissedTheLoweringStillCountsForWrites() {
    List<SimulatedMachine> pair =
        create(2, 2, false).stream().limit(2).map(cluster::machine).toList();
    List<SimulatedMachine> others = new ArrayList<>(cluster.cluster.machines());
    others.remove(pair.getFirst());
    var cut = world.network().partition(pair.subList(0, 1), others);
    world.runFor(5 * SECOND);
    assertInstanceOf(Reply.Confirmed.class, alter(1, false));
    others.remove(pair.getLast());
    others.forEach(SimulatedMachine::kill);
    world.runFor(5 * SECOND);
    world.network().mend(cut);
    world.runFor(5 * SECOND);

    WriteTerms both = new WriteTerms(false, 2, 5 * SECOND);
    Reply reply =
        cluster.call(new Call.Put("t", Key.of("k"), Value.text("v"), new Condition.Always(), both));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }
}
