package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Flag;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Five nodes return to snapshots of different times, so some partitions have no current replica.
@Tag("slow")
final class ClusterRollbackTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int NODES = 5;
  private static final int KEYS = 12;
  private static final Quorums TWO = new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS);
  private static final List<TableSpec> TABLES =
      List.of(TableSpec.consensus("c"), TableSpec.leaderless("l").withReplicas(3).with(TWO));

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedCluster cluster =
      new SimulatedCluster(
          world,
          new RunParameters(
              NODES,
              1,
              1,
              1,
              1,
              1,
              1,
              3,
              StrategyKind.LEADERLESS,
              PartitionBy.HASH,
              TWO,
              false,
              false),
          (_, _, _) -> {});
  private final SimulatedColocatedClient client =
      new SimulatedColocatedClient(world, cluster.machines().getFirst(), cluster.addresses());

  /// The stride determines the order of the snapshots.
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4})
  void earlierAndNewWritesSurvive(int stride) {
    cluster.start();
    for (TableSpec table : TABLES) {
      change(new Call.CreateTable(table.withReplicas(3).withPartitions(NODES), 5 * SECOND));
    }
    write("before");
    List<Runnable> reverts = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      change(new Call.Change(new CatalogChange.SetFlag(Flag.on("f" + i)), 5 * SECOND));
      world.runFor(SECOND);
      SimulatedMachine machine = cluster.machines().get(i * stride % NODES);
      StorageImage image = requireNonNull(StorageImage.of(machine));
      reverts.add(() -> cluster.replaceDisk(machine, image));
    }
    cluster.machines().forEach(SimulatedMachine::crash);
    reverts.forEach(Runnable::run);
    cluster.machines().forEach(SimulatedMachine::restart);
    world.runFor(12 * SECOND);
    write("after");
    world.runFor(3 * SECOND);
    assertNull(cluster.divergence());
    for (TableSpec table : TABLES) {
      for (int i = 0; i < KEYS; i++) {
        assertExists(table, "before" + i);
        assertExists(table, "after" + i);
      }
    }
  }

  private void change(Call call) {
    client.await(call, reply -> reply instanceof Reply.Changed);
  }

  private void write(String prefix) {
    for (TableSpec table : TABLES) {
      for (int i = 0; i < KEYS; i++) {
        client.await(
            new Call.Put(
                table.name(), Key.of(prefix + i), Value.text("v"), new Condition.Always(), SECOND),
            SimulatedColocatedClient::isApplied);
      }
    }
  }

  private void assertExists(TableSpec table, String key) {
    client.await(
        new Call.Get(table.name(), Key.of(key), ReadTerms.within(SECOND)),
        reply -> reply instanceof Reply.Read read && read.item() != null);
  }
}
