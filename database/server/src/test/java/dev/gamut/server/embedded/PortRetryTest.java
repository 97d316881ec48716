package dev.gamut.server.embedded;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedConfig;
import dev.gamut.model.TableSpec;
import dev.gamut.server.config.MemberAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Ports that are taken after a new embedded cluster has chosen them.
final class PortRetryTest {
  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"2, false", "1, true"})
  void aNewClusterOnDiskMovesToFreePorts(int nodes, boolean isHttp, @TempDir Path directory)
      throws IOException {
    EmbeddedConfig config = new EmbeddedConfig(nodes, directory, isHttp);
    EmbeddedClusterDirectory chosen = EmbeddedClusterDirectory.fresh(nodes);
    MemberAddress last = chosen.members().getLast();
    int port = isHttp ? last.httpPort() : last.framePort();
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        var cluster = EmbeddedNodes.create(config, chosen)) {
      TableSpec table = TableSpec.consensus("t").withPartitions(1).withReplicas(1);
      assertTrue(cluster.client().createTable(table).put("k", "v").isApplied());
    }
  }
}
