package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.JsonNode;

/// Lists a lost write over HTTP while the current state of its key cannot be read.
@Tag("slow")
@Timeout(120)
final class UnavailableLossesTest {
  private static final String EVENTS = "/v1/tables/events";
  private static final List<String> OTHER_SITES = List.of("us", "asia");

  @AutoClose
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @AutoClose
  private final EmbeddedCluster cluster =
      Gamut.embedded(
          EmbeddedConfig.inMemory().withNodes(3).withSites("eu", "us", "asia").withHttp());

  @Test
  void onlyTheStoppedNodesAreMissing() throws Exception {
    loseWrite();
    cluster.stop(2);
    cluster.stop(3);

    JsonNode listed = losses();
    assertEquals(1, listed.get("writes").size(), listed.toString());
    assertEquals("[\"n2\",\"n3\"]", listed.get("missing").toString());
  }

  private void loseWrite() throws Exception {
    String table =
        """
        {"name": "events", "strategy": "single-leader", "acknowledge": "async",
         "partitions": 1, "home": "eu"}""";
    HttpResponse<String> created = send(0, "POST", "/v1/tables", table);
    assertEquals(200, created.statusCode(), created.body());
    awaitStatus(200, 0, "PUT", "/items/kept", "v");
    awaitStatus(200, 1, "GET", "/items/kept", "");

    OTHER_SITES.forEach(site -> cluster.cut("eu", site));
    assertEquals(200, send(0, "PUT", EVENTS + "/items/lost", "v").statusCode());
    awaitStatus(200, 1, "PUT", "/items/later", "v");
    OTHER_SITES.forEach(site -> cluster.heal("eu", site));
    while (losses().path("writes").isEmpty()) {
      LockSupport.parkNanos(50_000_000);
    }
    // The first node has applied the loss report once it has this later write.
    awaitStatus(200, 1, "PUT", "/items/last", "v");
    awaitStatus(200, 0, "GET", "/items/last?level=eventual", "");
  }

  private JsonNode losses() throws Exception {
    return JsonResponses.JSON.readTree(send(0, "GET", EVENTS + "/losses", "").body());
  }

  private void awaitStatus(int status, int node, String method, String path, String body)
      throws Exception {
    while (send(node, method, EVENTS + path, body).statusCode() != status) {
      LockSupport.parkNanos(50_000_000);
    }
  }

  private HttpResponse<String> send(int node, String method, String path, String body)
      throws Exception {
    return client.send(
        HttpRequest.newBuilder(URI.create("http://" + cluster.httpAddresses().get(node) + path))
            .method(method, BodyPublishers.ofString(body))
            .build(),
        BodyHandlers.ofString());
  }
}
