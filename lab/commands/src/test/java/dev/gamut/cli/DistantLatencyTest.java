package dev.gamut.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.cli.local.PreparedNodes;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.model.TableSpec;
import dev.gamut.server.config.SiteLinksFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// `gamut lab latency` on node processes in three distant sites.
@Timeout(300)
@ExtendWith(PreparedNodes.class)
@Tag("slow")
final class DistantLatencyTest {
  private static final int ROUND_TRIP_MILLIS = 50;
  private static final int REQUESTS = 12;

  @TempDir private Path folder = Path.of("replaced");

  private String run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(List.of("--data", folder.toString(), "--timeout", "60"));
    Run run = Run.gamut(all.toArray(String[]::new));
    assertEquals(0, run.exit(), run.err());
    return run.out();
  }

  private static void assertContains(String text, String part) {
    assertTrue(text.contains(part), part + " is not in " + text);
  }

  /// Returns the first number of a JSON field after some text.
  private static double number(String json, String after, String field) {
    Matcher found =
        Pattern.compile(Pattern.quote(after) + ".*?\"" + field + "\":([0-9.]+)").matcher(json);
    assertTrue(found.find(), after + " has no " + field + " in " + json);
    return Double.parseDouble(found.group(1));
  }

  /// Sends requests straight to the leaders, wherever they are.
  private static void useJavaClient(ScratchCluster cluster, int port, String site) {
    ClientOptions options = ClientOptions.of("127.0.0.1:" + port);
    try (Gamut gamut = cluster.cluster().connect(options, site)) {
      var orders = gamut.openTable(TableSpec.consensus("orders")).within(Duration.ofMinutes(1));
      var carts = gamut.openTable(TableSpec.leaderless("carts")).within(Duration.ofMinutes(1));
      for (int i = 0; i < REQUESTS; i++) {
        orders.put("k" + i, "v");
        var _ = orders.get("k" + i);
        carts.put("k" + i, "v");
        gamut.lock("l").acquire().close();
      }
    }
  }

  private static void useHttp(int port) throws IOException, InterruptedException {
    try (HttpClient http = HttpClient.newHttpClient()) {
      for (int i = 0; i < REQUESTS; i++) {
        URI item = URI.create("http://127.0.0.1:" + port + "/v1/tables/users/items/k" + i);
        HttpRequest put =
            HttpRequest.newBuilder(item).PUT(HttpRequest.BodyPublishers.ofString("1")).build();
        HttpResponse<String> response = http.send(put, HttpResponse.BodyHandlers.ofString());
        assertEquals(2, response.statusCode() / 100, response.body());
      }
    }
  }

  private static void useRedis(int port, int commands) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      var replies = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      for (int i = 0; i < commands; i++) {
        socket.getOutputStream().write("SET k v\r\n".getBytes(UTF_8));
        assertEquals("+OK", replies.readLine());
      }
    }
  }

  @Test
  void operationsAreReportedInRoundTripsAndHomeSitesFollowTheApplications()
      throws IOException, InterruptedException {
    int port = ScratchCluster.freePorts(13);
    try (ScratchCluster cluster =
        ScratchCluster.startSites(
            folder, List.of("a", "b", "c"), port, 768, List.of("cache"), true, false)) {
      new SiteLinksFile(
              List.of(
                  new SiteLinksFile.Link("a", "b", ROUND_TRIP_MILLIS, false),
                  new SiteLinksFile.Link("a", "c", ROUND_TRIP_MILLIS, false),
                  new SiteLinksFile.Link("b", "c", ROUND_TRIP_MILLIS, false)))
          .write(folder);
      run("table", "create", "users");
      run("table", "create", "cache", "--partitions", "1", "--home", "a");
      useJavaClient(cluster, port, "b");
      useHttp(port + 5);
      useRedis(port + 12, REQUESTS);
      useRedis(port + 11, 1);

      checkOneTable(run("latency", "orders", "--site", "a", "--seconds", "1", "-o", "json"));

      String tables = run("table", "list");
      checkAllTables(run("lab", "latency", "--seconds", "1"));
      assertEquals(tables, run("table", "list"));
      assertEquals("no locks are held\n", run("lock", "list"));

      run("table", "alter", "orders", "--home", "b", "--reads", "lease");
      run("table", "alter", "gamut.locks", "--home", "b");
      String json = run("latency", "orders", "--seconds", "1", "-o", "json");
      assertContains(json, "\"roundTrips\":{\"site\":\"b\"");
      assertEquals(0, number(json, "\"linearizableGet\"", "limit"));
      assertContains(json, "\"suggestions\":[]");
      assertEquals(REQUESTS + "\n", run("count", "orders"));
    }
  }

  private static void checkOneTable(String json) {
    assertContains(json, "\"name\":\"put, durable on a majority\"");
    assertContains(json, "\"roundTrips\":{\"site\":\"a\"");
    assertTrue(number(json, "\"roundTrips\"", "unitNanos") >= ROUND_TRIP_MILLIS * 1e6, json);
    for (String operation :
        List.of(
            "put",
            "linearizableGet",
            "concurrentGets",
            "transaction",
            "readAndTransaction",
            "lock")) {
      String row = "\"operation\":\"" + operation + "\"";
      assertTrue(number(json, row, "millis") >= ROUND_TRIP_MILLIS, json);
      assertEquals(1, number(json, row, "limit"), 0.1);
    }
    assertContains(json, "gamut table alter orders --home b");
    assertFalse(json.contains("alter users"), json);
  }

  private static void checkAllTables(String text) {
    assertContains(text, "The client is in site a.");
    assertContains(text, "consensus tables, home a, lease reads");
    assertContains(text, "transaction over two tables");
    assertContains(text, "conditional put");
    // The probes of the earlier run, from site a, are not counted.
    assertTrue(
        Pattern.compile("orders \\(no home site\\): \\d+, from b 100%").matcher(text).find(), text);
    assertTrue(
        Pattern.compile("gamut.locks \\(no home site\\): \\d+, from b 100%").matcher(text).find(),
        text);
    assertContains(text, "cache (home a): 13, from c 92%, b 8%");
    for (String command :
        List.of(
            "orders --home b",
            "orders --reads lease",
            "gamut.locks --home b",
            "users --home c",
            "cache --home c")) {
      assertContains(text, "gamut table alter " + command + " --data ");
    }
    assertFalse(text.contains("carts") || text.contains("users --reads"), text);
  }
}
