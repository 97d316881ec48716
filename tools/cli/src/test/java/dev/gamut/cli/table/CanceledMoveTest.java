package dev.gamut.cli.table;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.model.PartitionDescriptor;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class CanceledMoveTest {
  @Test
  void dataThatOnlyTheDestinationMayHaveIsDiscardedOnlyWithLost() throws Exception {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(4))) {
      String create = "table create t --strategy leaderless --partitions 1 -N 3";
      assertEquals(0, run(cluster, create + " --conflict last-writer-wins").exit());
      PartitionDescriptor partition = partition(cluster);
      NodeId to =
          IntStream.rangeClosed(1, 4)
              .mapToObj(NodeId::new)
              .filter(node -> !partition.replicas().contains(node))
              .findFirst()
              .orElseThrow();
      cluster.stop(to.value());
      String move = "table move t --from " + partition.replicas().getFirst() + " --to " + to;
      assertEquals(ExitCode.UNKNOWN.code(), run(cluster, move + " --wait 0").exit());
      assertEquals(0, run(cluster, move + " --cancel").exit());

      Run repeated = run(cluster, move + " --cancel");
      assertEquals(ExitCode.REFUSED.code(), repeated.exit(), repeated.out());
      assertTrue(repeated.err().contains("add --lost"), repeated.err());
      assertNotNull(partition(cluster).peers().move());

      assertEquals(0, run(cluster, move + " --cancel --lost").exit());
      assertNull(partition(cluster).peers().move());
    }
  }

  private static PartitionDescriptor partition(EmbeddedCluster cluster) {
    return requireNonNull(cluster.client().catalog().table("t")).partitions().getFirst();
  }

  private static Run run(EmbeddedCluster cluster, String command) {
    String servers = String.join(",", cluster.addresses());
    return Run.gamut((command + " --server " + servers).split(" ", -1));
  }
}
