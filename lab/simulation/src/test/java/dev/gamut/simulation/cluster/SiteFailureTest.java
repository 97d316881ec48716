package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Member;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.workload.RunParameters;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tables can be created and written while all nodes of one site are down.
final class SiteFailureTest {
  /// The first site has two of four nodes, or three of the first five.
  @ParameterizedTest
  @ValueSource(ints = {4, 7})
  void theCatalogAndTablesSurviveTheLargestSite(int nodes) {
    ConvertingCluster cluster =
        new ConvertingCluster(
            new RunParameters(
                nodes,
                1,
                1,
                1,
                1,
                1,
                1,
                1,
                StrategyKind.MULTI_LEADER,
                PartitionBy.HASH,
                Quorums.majorities(1),
                false,
                true));
    cluster.create(TableSpec.consensus("old").withPartitions(8).withReplicas(3));
    cluster.world.runFor(10 * SECOND);
    requireNonNull(Member.sites(cluster.catalog().members()).get("s0")).forEach(cluster::stop);
    cluster.world.runFor(10 * SECOND);
    cluster.create(TableSpec.consensus("new").withPartitions(8).withReplicas(3));
    assertWritable(cluster, "old");
    assertWritable(cluster, "new");
  }

  @Test
  void aNewLocalTableDoesNotDependOnAStoppedNode() {
    ConvertingCluster cluster = new ConvertingCluster(3);
    NodeId stopped = new NodeId(1);
    cluster.create(TableSpec.local("old").withPartitions(6));
    assertWritable(cluster, "old");
    Table old = cluster.table("old");
    cluster.stop(stopped);
    cluster.world.runFor(5 * SECOND);
    cluster.create(TableSpec.local("new").withPartitions(12));
    assertWritable(cluster, "new");
    cluster.machine(stopped).restart();
    cluster.world.runFor(5 * SECOND);
    assertEquals(old, cluster.table("old"));
    IntStream.range(0, 30).forEach(i -> assertEquals("v", cluster.read("new", "k" + i)));
  }

  private static void assertWritable(ConvertingCluster cluster, String table) {
    for (int i = 0; i < 30; i++) {
      Reply reply =
          cluster.call(ConvertingCluster.put(table, "k" + i, "v", new Condition.Always()));
      assertTrue(reply instanceof Reply.Written(Outcome.Applied _, _), reply::toString);
    }
  }
}
