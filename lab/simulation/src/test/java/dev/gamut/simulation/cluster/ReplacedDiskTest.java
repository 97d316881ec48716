package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Node;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.nemesis.Nemesis;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/// A node with a replica of a leaderless table gets an empty disk, and loses its power again while
/// it finds out what it had. Whenever that is, its replica must be rebuilt: were it taken for a new
/// one it would count in quorums with nothing, and give dots again that it had given.
final class ReplacedDiskTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int STEPS = 50;
  private static final Quorums TWO = new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS);

  private static boolean isRebuilt(int step) {
    return new Scenario(step).isRebuiltAfter(step * SECOND / 1_000);
  }

  @Test
  void aHomeIsRebuiltWheneverThePowerGoesAgain() {
    for (int step = 0; step < STEPS; step++) {
      assertTrue(isRebuilt(step), "seed " + step);
    }
  }

  private static final class Scenario {
    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final SimulatedMachine replaced;
    private final SimulatedMachine other;

    Scenario(long seed) {
      world = new SimulatedWorld(seed, FaultMix.quiet());
      RunParameters shape =
          new RunParameters(
              3, 1, 1, 1, 1, 1, 1, 3, StrategyKind.LEADERLESS, PartitionBy.HASH, TWO, false, false);
      cluster = new SimulatedCluster(world, shape, (_, _, _) -> {});
      replaced =
          cluster.machines().stream().filter(cluster.damage::mayDamage).findFirst().orElseThrow();
      other = cluster.machines().get(replaced == cluster.machines().getFirst() ? 1 : 0);
    }

    boolean isRebuiltAfter(long untilPowerLostNanos) {
      cluster.start();
      TableSpec table =
          new TableSpec("t", StrategyKind.LEADERLESS, PartitionBy.HASH, 1, 3, List.of(), TWO);
      new SimulatedColocatedClient(world, other, cluster.addresses())
          .await(new Call.CreateTable(table, SECOND), reply -> reply instanceof Reply.Changed);
      world.runFor(SECOND);
      long before = origin();
      replaceDisk();
      world.runFor(untilPowerLostNanos);
      replaced.crash();
      replaced.restart();
      return isSoon(() -> origin() != before && !partition().isRebuilding(id()));
    }

    private void replaceDisk() {
      new Nemesis(
              world, new Nemesis.Targets(cluster.machines(), List.of(), () -> null, cluster.damage))
          .strike(FaultKind.DISK_REPLACED);
      assertTrue(isSoon(replaced::isRunning));
    }

    private NodeId id() {
      return Objects.requireNonNull(replaced.id());
    }

    private long origin() {
      return partition().originOf(id());
    }

    /// As a node knows it that lost nothing.
    private PartitionDescriptor partition() {
      Node node = Objects.requireNonNull(cluster.node(Objects.requireNonNull(other.id())));
      return node.catalog().partitions().values().iterator().next();
    }

    private boolean isSoon(BooleanSupplier condition) {
      return world.runUntil(condition, world.nowNanos() + 20 * SECOND);
    }
  }
}
