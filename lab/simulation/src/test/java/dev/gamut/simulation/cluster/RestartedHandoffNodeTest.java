package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A handoff node of a last-writer-wins table accepts writes after it restarts in isolation.
final class RestartedHandoffNodeTest {
  private static final Condition ALWAYS = new Condition.Always();

  @ParameterizedTest
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void itAcceptsWrites(boolean hasMoved, boolean wasWritten) {
    ThreeSites sites = new ThreeSites(3);
    Quorums sloppy = new Quorums(1, 1, true, ConflictPolicy.LAST_WRITER_WINS);
    sites.create(TableSpec.leaderless("t").withReplicas(2).withPartitions(1).with(sloppy));
    if (wasWritten) {
      ThreeSites.write(sites.client, MigratingCluster.put("t", "earlier", "v", ALWAYS));
    }
    if (hasMoved) {
      PartitionDescriptor before = partition(sites);
      NodeId to = before.peers().fallbacks().getFirst();
      sites.change(
          new CatalogChange.MoveReplica(before.id(), before.replicas().getFirst(), to, false));
      assertTrue(sites.holdsWithin(() -> !partition(sites).peers().fallbacks().isEmpty(), 30));
    }
    sites.world.runFor(5 * SECOND);
    NodeId handoff = partition(sites).peers().fallbacks().getFirst();

    NetworkPartition cut = sites.cutFromPeers(handoff);
    sites.restart(handoff);
    sites.world.runFor(10 * SECOND);
    ThreeSites.write(sites.clientOf(handoff), MigratingCluster.put("t", "k", "v", ALWAYS));

    sites.heal(cut);
    assertEquals("v", sites.read("t", "k"));
  }

  private static PartitionDescriptor partition(ThreeSites sites) {
    return sites.table("t").partitions().getFirst();
  }
}
