package dev.gamut.tutorial.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.cli.local.PreparedNodes;
import dev.gamut.cli.local.ScratchCluster;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The lab on three node processes, through its HTTP port.
@Timeout(300)
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class LabTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final int MEMORY_MEBIBYTES = 192;
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

  /// That of customers, who share the machine with other tests.
  private static final Duration PATIENCE = Duration.ofSeconds(4);

  @TempDir private Path temporary = Path.of("replaced");

  private final HttpClient browser = HttpClient.newHttpClient();
  private LabOriginCheck guard = new LabOriginCheck("", 1);

  private HttpResponse<String> send(String path, String body)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + guard.port() + path))
            .header(LabServer.KEY_HEADER, guard.key());
    if (!body.isEmpty()) {
      request.POST(HttpRequest.BodyPublishers.ofString(body));
    }
    return browser.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  private int statusOfForeignPage(String path) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + guard.port() + path))
            .header(LabServer.KEY_HEADER, guard.key())
            .header("origin", "https://example.com")
            .build();
    return browser.send(request, HttpResponse.BodyHandlers.ofString()).statusCode();
  }

  private void act(String body) throws IOException, InterruptedException {
    HttpResponse<String> answer = send("/lab/do", body);
    assertEquals("{}", answer.body());
  }

  private void await(String what, Predicate<JsonNode> wanted)
      throws IOException, InterruptedException {
    long begun = System.nanoTime();
    JsonNode state = JSON.readTree(send("/lab/state", "").body());
    while (!wanted.test(state)) {
      String last = state.toPrettyString();
      assertFalse(state.path("rules").findValuesAsString("state").contains("broken"), last);
      assertTrue(System.nanoTime() - begun < WAIT_NANOS_MAX, () -> "not " + what + ": " + last);
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
      state = JSON.readTree(send("/lab/state", "").body());
    }
    System.out.println(Text.format("%s after %.1f s", what, (System.nanoTime() - begun) / 1e9));
  }

  private static int last(JsonNode state, String table, String site, String figure) {
    for (JsonNode each : state.path("tables")) {
      if (each.path("name").asString().equals(table)) {
        return each.path("bySite").path(site).path(figure).asInt();
      }
    }
    throw new AssertionError("there is no table " + table);
  }

  private static boolean areHeld(JsonNode state) {
    return !state.path("rules").isEmpty()
        && state
            .path("rules")
            .valueStream()
            .allMatch(it -> it.path("state").asString("").equals("holds"));
  }

  @Test
  void aSiteThatIsCutOffRefusesOrdersAndFillsCarts() throws Exception {
    int first = ScratchCluster.freePorts(7);
    guard = LabOriginCheck.create(first);
    try (ScratchCluster scratch =
            ScratchCluster.startSites(
                temporary.resolve("cluster"), LabCommand.SITES, first + 1, MEMORY_MEBIBYTES);
        Lab lab = Lab.open(scratch.cluster(), PATIENCE);
        LabServer _ = LabServer.open(guard, lab.nodes(), lab::state, lab)) {
      await("orders at n3", state -> last(state, "orders", "n3", "answered") > 0);
      await("rules hold", LabTest::areHeld);

      act("{\"action\": \"cut\", \"node\": \"n3\"}");
      await(
          "orders refused at n3, carts filled",
          state ->
              last(state, "orders", "n3", "refused") > 0
                  && last(state, "orders", "n3", "answered") == 0
                  && last(state, "carts", "n3", "answered") > 0
                  && last(state, "orders", "n1", "answered") > 0);
      await("old carts at n3", state -> last(state, "carts", "n3", "staleMillis") > 2_000);

      act("{\"action\": \"heal\", \"node\": \"n3\"}");
      await("orders again at n3", state -> last(state, "orders", "n3", "answered") > 0);
      await("rules hold again", LabTest::areHeld);
      assertEquals(403, statusOfForeignPage("/lab/state"));
      assertEquals(403, statusOfForeignPage("/console/"));
      assertTrue(send("/console/", "").body().contains("<html"));
      assertTrue(send("/v1/tables", "").body().contains("payments"), "a node answers");
      assertEquals(
          400, send("/lab/do", "{\"action\": \"explode\", \"node\": \"n3\"}").statusCode());
    }
  }
}
