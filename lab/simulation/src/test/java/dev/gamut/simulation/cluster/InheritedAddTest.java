package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.MessageFormat;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// An add-wins put without an age replaces a value that converged before its coordinator started.
final class InheritedAddTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final TableSpec TABLE =
      TableSpec.leaderless("t")
          .withReplicas(3)
          .withPartitions(1)
          .with(new Quorums(3, 1, false, ConflictPolicy.ADD_WINS));
  private static final int KEYS = 30;

  private boolean dropsFrontiers;

  /// Without frontiers, the nodes log no converged writes, like those of release 0.5.0.
  @Test
  void afterAnUpgrade() {
    SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
    var shape =
        new RunParameters(
            3,
            1,
            1,
            1,
            1,
            1,
            1,
            3,
            StrategyKind.CONSENSUS,
            PartitionBy.HASH,
            Quorums.NONE,
            false,
            true);
    SimulatedCluster cluster = new SimulatedCluster(world, shape, (_, _, _) -> {});
    for (SimulatedMachine node : cluster.machines()) {
      cluster.startup.install(requireNonNull(node.id()), ClusterVersion.V0_5);
    }
    cluster.start();
    var client =
        new SimulatedApplicationClient(
            world, "client", ClientConfig.of(cluster.addresses()), _ -> {});
    world.runFor(5 * SECOND);
    ThreeSites.expect(Reply.Changed.class, client, new Call.CreateTable(TABLE, TIMEOUT_NANOS));
    world.runFor(2 * SECOND);
    dropFrontiers(world);
    Reply.Granted id = putOldValues(world, client);

    for (SimulatedMachine node : cluster.machines()) {
      cluster.startup.install(requireNonNull(node.id()), ClusterVersion.V0_6);
      node.kill();
      node.restart();
      world.runFor(5 * SECOND);
    }

    assertReplaced(world, client, id);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void afterAMigration(boolean restarts) {
    ThreeSites sites = new ThreeSites();
    sites.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    Reply.Granted id = putOldValues(sites.world, sites.client);
    dropFrontiers(sites.world);

    sites.convert(TABLE);
    if (restarts) {
      sites.nodes().forEach(sites::restart);
      sites.world.runFor(5 * SECOND);
    }

    assertReplaced(sites.world, sites.client, id);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  void onANewReplica(boolean moves, boolean restarts) {
    ThreeSites sites = new ThreeSites(4);
    sites.create(TABLE);
    PartitionDescriptor partition = sites.table("t").partitions().getFirst();
    NodeId old = partition.replicas().getFirst();
    NodeId spare =
        sites.nodes().stream()
            .filter(node -> !partition.replicas().contains(node))
            .findFirst()
            .orElseThrow();
    SimulatedApplicationClient client = sites.clientOf(moves ? spare : old);
    Reply.Granted id = putOldValues(sites.world, client);

    if (moves) {
      sites.change(new CatalogChange.MoveReplica(partition.id(), old, spare, false));
    } else {
      sites.rebuild("t", old);
    }
    if (restarts) {
      while (sites.table("t").partitions().getFirst().epoch() < partition.epoch() + 2) {
        sites.world.runFor(SECOND / 100);
      }
      dropFrontiers(sites.world);
      sites.restart(moves ? spare : old);
      sites.world.runFor(5 * SECOND);
    }

    assertReplaced(sites.world, client, id);
  }

  private void dropFrontiers(SimulatedWorld world) {
    dropsFrontiers = true;
    world.network().dropFrames(frame -> dropsFrontiers && hasFrontier(frame));
  }

  private static boolean hasFrontier(Bytes frame) {
    try {
      return new SimulatedWireFormat(_ -> true)
          .split(MessageFormat.Traffic.PEER, frame).stream()
              .anyMatch(message -> message.type().equals("FrontierUpdate"));
    } catch (IllegalStateException handshake) {
      return false;
    }
  }

  private static Reply.Granted putOldValues(
      SimulatedWorld world, SimulatedApplicationClient client) {
    for (int i = 1; i <= KEYS; i++) {
      write(client, MigratingCluster.put("t", "k" + i, "old", ALWAYS));
    }
    world.runFor(31 * SECOND);
    return ThreeSites.expect(
        Reply.Granted.class, client, new Call.GrantClient(600_000, TIMEOUT_NANOS));
  }

  /// A value that is only hidden returns when the new one expires.
  private void assertReplaced(
      SimulatedWorld world, SimulatedApplicationClient client, Reply.Granted id) {
    Value value = Value.text("new").withTtl(1_000);
    for (int i = 1; i <= KEYS; i++) {
      Call put = new Call.Put("t", Key.of("k" + i), value, ALWAYS, TIMEOUT_NANOS);
      write(client, new Call.Named(put, new OperationId(id.client(), i, 1, id.expires())));
      world.runFor(SECOND / 10);
    }
    dropsFrontiers = false;
    world.runFor(31 * SECOND);
    for (int i = 1; i <= KEYS; i++) {
      Call get = new Call.Get("t", Key.of("k" + i), ReadTerms.within(TIMEOUT_NANOS));
      assertNull(ThreeSites.expect(Reply.Read.class, client, get).item(), "k" + i);
    }
  }
}
