package dev.gamut.cli.table;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class PendingQuorumTest {
  @Test
  void commandsReportALowerWriteQuorumThatDoesNotApplyYet() throws Exception {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3))) {
      expect(cluster, "table create t --strategy leaderless --partitions 1 -W 3 -R 1", "created");
      cluster.stop(3);

      expect(cluster, "table alter t -W 2 -R 2", "writes still need the previous W");
      expect(cluster, "status t", "W=2 (3 until 3 replicas confirm the lower W)");
      expect(cluster, "put t k v", "table t needs 3");
      expect(cluster, "table alter absent -W 2", "does not exist");

      expect(cluster, "table alter t -W 2 --force", "write quorum 2");
      assertFalse(run(cluster, "status t").contains("confirm the lower W"));
    }
  }

  private static void expect(EmbeddedCluster cluster, String command, String text) {
    String output = run(cluster, command);
    assertTrue(output.contains(text), output);
  }

  private static String run(EmbeddedCluster cluster, String command) {
    Run run = Run.gamut((command + " --server " + cluster.addresses().getFirst()).split(" ", -1));
    return run.out() + run.err();
  }
}
