package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Release;
import dev.gamut.gateway.http.RealGateway.Sent;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class StatusRouteTest {
  @TempDir private Path folder = Path.of("");

  private static void assertSaid(RealGateway gateway, String path, String... expected)
      throws Exception {
    var answer = gateway.send(new Sent("get", path, Map.of(), ""));
    assertEquals(200, answer.statusCode(), answer.body());
    for (String part : expected) {
      assertTrue(answer.body().contains(part), answer.body());
    }
  }

  @Test
  void aNodeIsShownWithItsMembershipItsReleaseAndTheReplicasThatItTakesOver() throws Exception {
    try (RealGateway gateway = RealGateway.start(folder)) {
      String release = "\"release\":\"" + Release.CURRENT + "\"";
      assertSaid(gateway, "/v1/status", "\"membership\":\"active\"", release);
      String label = "release=\"" + Release.CURRENT + "\"";
      assertSaid(gateway, "/metrics", "gamut_replicas_arriving 0.0", label);
    }
  }
}
