package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.PartitionDescriptor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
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

  @Test
  void anIsolatedNodeIsReadyAlthoughItCannotFinishARebuild(@TempDir Path folder)
      throws IOException {
    try (SeededNodes nodes = new SeededNodes(folder)) {
      nodes.simulateLinks();
      nodes.startAll(3, Map.of());
      nodes.request(0, "/v1/tables", "{\"name\":\"t\",\"strategy\":\"local\"}");
      nodes.request(0, "/v1/tables", "{\"name\":\"r\",\"strategy\":\"leaderless\"}");
      nodes.stop(2);
      NodeId node = nodes.identity(0).nodeId();
      try (Gamut client = Gamut.connect(nodes.address(0))) {
        long timeoutNanos = TimeUnit.SECONDS.toNanos(30);
        Reply.TableIs found = (Reply.TableIs) client.call(new Call.GetTable("r", timeoutNanos));
        PartitionDescriptor partition = found.table().partitions().getFirst();
        Call rebuild =
            new Call.RebuildReplica(
                partition.id(), node, partition.originOf(node), true, timeoutNanos);
        assertInstanceOf(Reply.Changed.class, client.call(rebuild));
      }
      nodes.awaitMode(0, "catching up");

      nodes.isolate(0);
      nodes.await(() -> nodes.probe(0, "/readyz").matches("200.*isolated.*"));
      assertEquals("503 {\"mode\":\"catching up\"}", nodes.probe(0, "/health"));
    }
  }
}
