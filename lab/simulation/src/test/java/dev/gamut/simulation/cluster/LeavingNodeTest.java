package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Member;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/// A node leaves a cluster of two. A majority of the catalog's voters is both until that is in the
/// log of both, so the one that leaves must not end before.
final class LeavingNodeTest {
  private static final long SECOND = 1_000_000_000L;

  private static RunParameters shape() {
    return new RunParameters(
        2,
        1,
        1,
        1,
        1,
        1,
        1,
        1,
        StrategyKind.CONSENSUS,
        PartitionBy.HASH,
        Quorums.NONE,
        false,
        true);
  }

  private static void leaves(int gone, long seed) {
    SimulatedWorld world = new SimulatedWorld(seed, FaultMix.quiet());
    SimulatedCluster cluster = new SimulatedCluster(world, shape(), (_, _, _) -> {});
    cluster.start();
    int other = 3 - gone;
    SimulatedColocatedClient client =
        new SimulatedColocatedClient(world, cluster.machines().get(other - 1), cluster.addresses());
    client.await(
        new Call.Change(new CatalogChange.RemoveMember(new NodeId(gone)), SECOND),
        reply -> reply instanceof Reply.Changed);
    cluster.remove(new NodeId(gone));
    world.runFor(5 * SECOND);
    client.await(
        new Call.CreateTable(TableSpec.consensus("t").withPartitions(1).withReplicas(1), SECOND),
        reply -> reply instanceof Reply.Changed);
    assertEquals(
        List.of(new NodeId(other)),
        Objects.requireNonNull(cluster.node(new NodeId(other))).catalog().members().stream()
            .map(Member::id)
            .toList());
  }

  @Test
  void theOtherOfTwoGoesOnAlone() {
    for (long seed = 1; seed <= 4; seed++) {
      leaves(1, seed);
      leaves(2, seed);
    }
  }
}
