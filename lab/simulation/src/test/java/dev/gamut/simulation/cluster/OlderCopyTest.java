package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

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

/// A node's disk is copied, a leaderless table is made that the copy does not know, and the node
/// starts again with the copy. Its replica of that table must be rebuilt: were it taken for a new
/// one it would give dots again that it had given.
final class OlderCopyTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int SEEDS = 8;
  private static final Quorums TWO = new Quorums(2, 2, false, ConflictPolicy.LAST_WRITER_WINS);

  @Test
  void aHomeThatTheCopyDoesNotKnowIsRebuilt() {
    for (int seed = 0; seed < SEEDS; seed++) {
      assertTrue(new Scenario(seed).isRebuilt(), "seed " + seed);
    }
  }

  private static final class Scenario {
    private final SimulatedWorld world;
    private final SimulatedCluster cluster;
    private final SimulatedMachine restored;
    private final SimulatedMachine other;

    Scenario(long seed) {
      world = new SimulatedWorld(seed, FaultMix.quiet());
      RunParameters shape =
          new RunParameters(
              3, 1, 1, 1, 1, 1, 1, 3, StrategyKind.LEADERLESS, PartitionBy.HASH, TWO, false, false);
      cluster = new SimulatedCluster(world, shape, (_, _, _) -> {});
      restored =
          cluster.machines().stream().filter(cluster.damage::mayDamage).findFirst().orElseThrow();
      other = cluster.machines().get(restored == cluster.machines().getFirst() ? 1 : 0);
    }

    boolean isRebuilt() {
      cluster.start();
      SimulatedColocatedClient client =
          new SimulatedColocatedClient(world, other, cluster.addresses());
      createTable(client, "before");
      new Nemesis(
              world, new Nemesis.Targets(cluster.machines(), List.of(), () -> null, cluster.damage))
          .strike(FaultKind.DISK_ROLLED_BACK);
      createTable(client, "since");
      List<Long> origins = origins();
      assertTrue(isSoon(() -> !restored.isRunning()));
      assertTrue(isSoon(restored::isRunning));
      return isSoon(() -> isAllNew(origins));
    }

    private static void createTable(SimulatedColocatedClient client, String name) {
      TableSpec table =
          new TableSpec(name, StrategyKind.LEADERLESS, PartitionBy.HASH, 1, 3, List.of(), TWO);
      client.await(new Call.CreateTable(table, SECOND), reply -> reply instanceof Reply.Changed);
    }

    private boolean isAllNew(List<Long> before) {
      return origins().stream().noneMatch(before::contains)
          && partitions().stream()
              .noneMatch(each -> each.isRebuilding(Objects.requireNonNull(restored.id())));
    }

    private List<Long> origins() {
      return partitions().stream()
          .map(each -> each.originOf(Objects.requireNonNull(restored.id())))
          .toList();
    }

    /// As a node knows them that lost nothing.
    private List<PartitionDescriptor> partitions() {
      Node node = Objects.requireNonNull(cluster.node(Objects.requireNonNull(other.id())));
      return List.copyOf(node.catalog().partitions().values());
    }

    private boolean isSoon(BooleanSupplier condition) {
      return world.runUntil(condition, world.nowNanos() + 30 * SECOND);
    }
  }
}
