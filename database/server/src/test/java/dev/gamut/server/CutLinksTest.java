package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// What the HTTP port of a node reports and serves while its links are cut.
@Timeout(120)
@Tag("slow")
final class CutLinksTest {
  @Test
  void aNodeReportsACutLinkAndBecomesReadyInIsolation(@TempDir Path folder) throws IOException {
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.simulateLinks();
      nodes.startAll(3, Map.of());
      String created = nodes.request(0, "/v1/tables", "{\"name\":\"t\",\"strategy\":\"local\"}");
      assertTrue(created.startsWith("200"), created);

      nodes.cut(0, 1);
      // Links are reported only if all nodes respond, so the gateway has found a relay.
      nodes.await(() -> nodes.probe(0, "/v1/cluster").contains("has no connection to"));
      nodes.await(() -> nodes.probe(0, "/v1/tables/t/items").startsWith("200"));

      nodes.isolate(0);
      nodes.stop(0);
      nodes.start(0, Map.of());
      nodes.await(() -> nodes.probe(0, "/readyz").matches("200.*isolated.*"));
      String granted = nodes.request(0, "/v1/clients", "{}");
      assertTrue(granted.startsWith("200"), granted);
    }
  }
}
