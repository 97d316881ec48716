package dev.gamut.cli.diagnosis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Run;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.testing.ClosedPort;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// What commands say of nodes that are named by their addresses.
@Timeout(120)
@Tag("slow")
final class UnreachedClusterTest {
  @Test
  void aMinoritySaysWhichNodesToStart() {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3))) {
      String first = cluster.addresses().getFirst();
      assertEquals(0, Run.gamut("table", "create", "cities", "--server", first).exit());
      cluster.stop(2);
      cluster.stop(3);
      for (String[] command :
          new String[][] {
            {"get", "cities", "a", "--server", first, "--timeout", "2"},
            {"put", "cities", "a", "1", "--server", first, "--timeout", "2"}
          }) {
        Run run = Run.gamut(command);
        assertEquals(ExitCode.UNAVAILABLE.code(), run.exit(), run.err());
        assertEquals(
            Text.format(
                """
                gamut: 1 of 3 nodes responds, and table cities needs 2
                       Start one: n2 at %s or n3 at %s
                """,
                cluster.addresses().get(1), cluster.addresses().get(2)),
            run.err());
      }
    }
  }

  @Test
  void aNodesHttpPortIsAnsweredWithItsClientPort() {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withHttp())) {
      String http = cluster.httpAddresses().getFirst();
      Run run = Run.gamut("get", "cities", "a", "--server", http, "--timeout", "2");
      assertEquals(ExitCode.UNAVAILABLE.code(), run.exit());
      String right = "is a node's HTTP port; its native port is ";
      assertTrue(run.err().contains(right + cluster.addresses().getFirst()), run.err());
    }
  }

  @Test
  void anAddressWithoutANodeIsNamed() throws IOException {
    try (ClosedPort closed = new ClosedPort()) {
      Run run = Run.gamut("get", "cities", "a", "--server", closed.address(), "--timeout", "2");
      assertEquals(ExitCode.UNAVAILABLE.code(), run.exit());
      assertTrue(run.err().contains("connection refused at " + closed.address()), run.err());
    }
  }
}
