package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.HexFormat;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Handoff nodes do not know the writes that the replicas acknowledged.
final class SloppyRetryTest {
  @Test
  void aRetryOnAHandoffNodeWaitsForDistantReplicas() {
    MigratingCluster cluster = new MigratingCluster(5);
    SimulatedWorld world = cluster.world;
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .with(Quorums.majorities(3).orSloppy()));
    world.runFor(5 * SECOND);
    OperationId id = new OperationId(9, 1, 1, HybridTime.ofMillis(1L << 44));
    Call put = MigratingCluster.put("t", "k", "v", new Condition.Always());
    long sentNanos = world.nowNanos();
    assertTrue(
        SimulatedColocatedClient.isApplied(
            cluster.call(new Call.Named(put, id, AttemptAge.first(0)))));
    assertTrue(
        SimulatedColocatedClient.isApplied(
            cluster.call(
                new Call.Delete("t", Key.of("k"), new Condition.Always(), TIMEOUT_NANOS))));
    world.runFor(12 * SECOND);

    PartitionDescriptor partition = cluster.table("t").partitions().getFirst();
    // The coordinator of the first attempt would notice a duplicate, and remove it.
    cluster.stop(partition.replicas().getFirst());
    SimulatedMachine handoff = cluster.machine(partition.hintHolders().getFirst());
    partition
        .replicas()
        .forEach(
            node ->
                world
                    .network()
                    .between(handoff, cluster.machine(node), LinkProfile.remote(SECOND / 20)));
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(world, handoff, cluster.cluster.addresses());
    client.leaveWithItsNode(cluster.cluster.machines());
    client.await(
        new Call.Named(put, id, AttemptAge.repeated(world.nowNanos() - sentNanos)),
        SimulatedColocatedClient::isApplied);
    world.runFor(5 * SECOND);
    assertEquals(null, cluster.read("t", "k"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandoffNodeThatIsIsolatedAfterAMigrationDoesNotRepeatAPut(boolean hasNumbers) {
    ThreeSites cluster = new ThreeSites();
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    var id = expect(Reply.Granted.class, cluster.client, new Call.GrantClient(600_000, SECOND));
    Condition always = new Condition.Always();
    LongFunction<Call> put =
        number ->
            new Call.Named(
                MigratingCluster.put("t", "k" + number, "v", always),
                new OperationId(id.client(), number, 1, id.expires()));
    write(cluster.client, put.apply(1));
    write(cluster.client, new Call.Delete("t", Key.of("k1"), always, TIMEOUT_NANOS));
    Quorums sloppy = new Quorums(1, 1, true, ConflictPolicy.SIBLINGS);
    Table before =
        cluster.begin(TableSpec.leaderless("t").withReplicas(2).withPartitions(1).with(sloppy));
    Table copy = requireNonNull(cluster.catalog().copyOf(cluster.table("t")));
    NodeId handoff = copy.partitions().getFirst().hintHolders().getFirst();
    var node = requireNonNull(cluster.cluster.node(handoff));
    SimulatedApplicationClient client = cluster.clientNear(handoff);
    String clientId = hex(new ByteWriter().varint(id.client()).take());
    cluster.world.network().dropFrames(frame -> !hasNumbers && hex(frame).contains(clientId));
    assertTrue(
        cluster.world.runUntil(
            () -> !requireNonNull(node.catalog().table("t")).id().equals(before.id()),
            cluster.world.nowNanos() + 60 * SECOND));
    cluster.world.runFor(SECOND / 10);
    var cut = cluster.isolate(handoff, client);
    cluster.world.runFor(10 * SECOND);

    Reply retry = client.await(put.apply(1));
    assertFalse(SimulatedColocatedClient.isApplied(retry), retry::toString);
    assertEquals(hasNumbers, SimulatedColocatedClient.isApplied(client.await(put.apply(2))));
    cluster.world.network().dropFrames(_ -> false);
    cluster.heal(cut);
    assertEquals(null, cluster.read("t", "k1"));
  }

  private static String hex(Bytes bytes) {
    return HexFormat.of().formatHex(bytes.array(), bytes.offset(), bytes.offset() + bytes.length());
  }
}
