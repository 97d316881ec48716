package dev.gamut.cli.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class NoCatalogMajorityTest {
  @Test
  void anAlterationFailsAfterOneTimeoutWithCauseAndRemedy() throws Exception {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3))) {
      String server = cluster.addresses().getFirst();
      assertEquals(
          0,
          Run.gamut("table", "create", "t", "--strategy", "leaderless", "--server", server).exit());
      cluster.stop(2);
      cluster.stop(3);

      long startNanos = System.nanoTime();
      Run run =
          Run.gamut("table", "alter", "t", "--ttl", "1h", "--timeout", "4", "--server", server);
      double seconds = (System.nanoTime() - startNanos) / 1e9;

      assertTrue(seconds < 3 * 4, seconds + " s");
      assertTrue(run.err().contains("the catalog needs 2"), run.err());
      assertTrue(run.err().contains("Start one"), run.err());
    }
  }
}
