package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.invariant.ReplicaEquality;
import dev.gamut.simulation.invariant.ReplicaStoreInspector;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedStore;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DroppedTableDataTest {
  private static final long SECOND = 1_000_000_000L;

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedServerCluster cluster =
      new SimulatedServerCluster(world, 3, SimulatedServerCluster.Setup.USUAL);

  @Test
  void aRestartRepeatsADeletionThatWasNotFlushed() {
    world.enableInternalChecks();
    cluster.start();
    world.runFor(3 * SECOND);
    SimulatedApplicationClient client =
        new SimulatedApplicationClient(
            world, "admin", ClientConfig.of(cluster.addresses()), _ -> {});
    for (String name : List.of("dropped", "retained")) {
      TableSpec spec = TableSpec.consensus(name).withReplicas(3).withPartitions(1);
      assertInstanceOf(Reply.Changed.class, client.await(new Call.CreateTable(spec, 10 * SECOND)));
      assertInstanceOf(Reply.Written.class, client.await(put(name)));
    }
    world.runFor(3 * SECOND);
    SimulatedMachine node = cluster.machines().getFirst();
    SimulatedProcess process = requireNonNull(node.process());
    SimulatedStore store = process.stores().getFirst();
    process.loop(0).post(store::flush);
    world.runFor(SECOND);
    assertInstanceOf(Reply.Changed.class, client.await(new Call.DropTable("dropped", 10 * SECOND)));
    world.runFor(10 * SECOND);

    store.loseUnflushed();
    node.crash();
    node.restart();
    world.runFor(10 * SECOND);

    assertNull(requireNonNull(cluster.checks()).leftover());
    ReplicaEquality equality = new ReplicaEquality(new ReplicaStoreInspector(cluster.machines()));
    for (var partition :
        requireNonNull(cluster.node(new NodeId(1))).catalog().partitions().values()) {
      assertNull(equality.lag(partition));
      assertNull(equality.difference(partition));
    }
    world.end();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void everyRestartRepeatsTheDeletionOfAMovedReplica(boolean isLeaderless) {
    world.enableInternalChecks();
    cluster.start();
    world.runFor(3 * SECOND);
    SimulatedApplicationClient client =
        new SimulatedApplicationClient(
            world, "admin", ClientConfig.of(cluster.addresses()), _ -> {});
    TableSpec spec = isLeaderless ? TableSpec.leaderless("moved") : TableSpec.consensus("moved");
    client.await(new Call.CreateTable(spec.withReplicas(2).withPartitions(1), 10 * SECOND));
    assertInstanceOf(Reply.Written.class, client.await(put("moved")));
    world.runFor(3 * SECOND);
    var catalog = requireNonNull(cluster.node(new NodeId(1))).catalog();
    var partition = requireNonNull(catalog.table("moved")).partitions().getFirst();
    NodeId from = partition.replicas().getFirst();
    NodeId to = new NodeId(1 + 2 + 3 - from.value() - partition.replicas().getLast().value());
    SimulatedMachine node = cluster.machines().get(from.value() - 1);
    SimulatedProcess process = requireNonNull(node.process());
    Call move = new Call.MoveReplica(partition.id(), from, to, false, 10 * SECOND);
    process.loop(0).post(process.stores().getFirst()::flush);
    assertInstanceOf(Reply.Changed.class, client.await(move));
    world.runFor(10 * SECOND);

    for (int i = 0; i < 3; i++) {
      requireNonNull(node.process()).stores().getFirst().loseUnflushed();
      node.crash();
      node.restart();
      world.runFor(5 * SECOND);
    }

    assertNull(requireNonNull(cluster.checks()).leftover());
    assertInstanceOf(Reply.Changed.class, client.await(new Call.DropTable("moved", 10 * SECOND)));
    world.runFor(10 * SECOND);
    assertNull(requireNonNull(cluster.checks()).leftover());
    world.end();
  }

  private static Call put(String table) {
    return new Call.Put(
        table,
        Key.of("k"),
        Value.bytes(Bytes.utf8("v")),
        new Condition.Always(),
        new WriteTerms(true, 0, 10 * SECOND));
  }
}
