package dev.gamut.cli;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class GatewayTrainingTest {
  @Test
  void aNodeAcceptsTheHandWrittenRequests() throws IOException {
    try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withHttp())) {
      cluster.client().createTable(TableSpec.consensus("t").withPartitions(2));
      int port = URI.create("http://" + cluster.httpAddresses().getFirst()).getPort();
      assertTrue(GatewayTraining.grpc(port, "t", Duration.ZERO) > 0);
      assertTrue(GatewayTraining.http(port, "t", Duration.ZERO) > 0);
      assertTrue(GatewayTraining.transactions(port, "t", Duration.ZERO) > 0);
      for (String key : new String[] {"key3", "item0", "c0"}) {
        assertTrue(cluster.client().table("t").get(key).text().isPresent(), key);
      }
    }
  }
}
