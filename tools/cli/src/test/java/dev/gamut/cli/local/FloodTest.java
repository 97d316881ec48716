package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.server.config.NodeConfig;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// A real node with as little memory as it may be given, and more large requests at a time than it
/// can take: each within the limits, or refused for them.
@Timeout(value = 300, unit = TimeUnit.SECONDS)
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class FloodTest {
  private static final int ROUNDS = 3;
  private static final int AT_ONCE = 8;
  private static final Duration TIME_MAX = Duration.ofSeconds(60);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @Test
  void aSmallNodeSurvivesFloodsOfLargeRequests(@TempDir Path folder) throws Exception {
    try (ScratchCluster scratch =
        ScratchCluster.start(folder.resolve("cluster"), 1, NodeConfig.MEMORY_MEBIBYTES_MIN)) {
      List<Long> process = scratch.processes();
      LocalNode node = scratch.cluster().nodes().getFirst();
      String root = "http://127.0.0.1:" + node.member().httpPort() + "/v1/tables";
      assertEquals(200, post(root, "{\"name\":\"t\"}").join().statusCode());
      Map<Integer, Integer> answers = new TreeMap<>();
      for (int round = 0; round < ROUNDS; round++) {
        flood(root + "/t/batch/put", documents(), answers);
        flood(root + "/t/batch/put", "{\"items\":[" + "{},".repeat(2_700_000) + "{}]}", answers);
        flood(root + "/t/batch/get", "{\"keys\":[\"d0\",\"d1\",\"d2\",\"d3\",\"d4\"]}", answers);
      }
      assertEquals(process, scratch.processes(), () -> "the node ended: " + answers);
      assertTrue(answers.getOrDefault(200, 0) >= ROUNDS, answers::toString);
      assertTrue(List.of(200, 413, 429).containsAll(answers.keySet()), answers::toString);
      assertEquals(200, post(root + "/t/batch/get", "{\"keys\":[\"d0\"]}").join().statusCode());
    }
  }

  private static String documents() {
    String document = "[" + "{\"x\":1,\"y\":2},".repeat(74_000) + "{}]";
    StringBuilder items = new StringBuilder("{\"items\":[");
    for (int i = 0; i < 7; i++) {
      items.append(i == 0 ? "" : ",").append("{\"key\":\"d").append(i).append("\",\"document\":");
      items.append(document).append('}');
    }
    return items.append("]}").toString();
  }

  private void flood(String uri, String body, Map<Integer, Integer> answers) {
    List<CompletableFuture<HttpResponse<byte[]>>> all = new ArrayList<>();
    for (int i = 0; i < AT_ONCE; i++) {
      all.add(post(uri, body));
    }
    all.forEach(answer -> answers.merge(answer.join().statusCode(), 1, Integer::sum));
  }

  private CompletableFuture<HttpResponse<byte[]>> post(String uri, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(uri))
            .timeout(TIME_MAX)
            .POST(BodyPublishers.ofString(body))
            .build();
    return http.sendAsync(request, BodyHandlers.ofByteArray());
  }
}
