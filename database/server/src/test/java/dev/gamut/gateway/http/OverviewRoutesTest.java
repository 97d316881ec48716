package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.http.RealGateway.Sent;
import dev.gamut.model.Right;
import dev.gamut.model.TableSpec;
import dev.gamut.model.User;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.CatalogChange;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// The state of a whole cluster as `GET /v1/cluster` tells it.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class OverviewRoutesTest {
  private static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir private Path folder = Path.of("");

  private static JsonNode get(String address, String query) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + address + "/v1/cluster" + query)).build();
    HttpResponse<String> answer = CLIENT.send(request, BodyHandlers.ofString());
    assertEquals(200, answer.statusCode(), answer.body());
    return JsonResponses.JSON.readTree(answer.body());
  }

  /// Asks until the answer is as expected: leaders are elected, and change, in their own time.
  private static JsonNode await(String address, Predicate<JsonNode> expected) throws Exception {
    JsonNode answer = get(address, "");
    while (!expected.test(answer)) {
      LockSupport.parkNanos(50_000_000);
      answer = get(address, "");
    }
    return answer;
  }

  private static String state(JsonNode answer) {
    return answer.at("/health/state").stringValue();
  }

  @Test
  void aStoppedNodeIsNamedWithTheCommandThatStartsIt() throws Exception {
    EmbeddedConfig config = EmbeddedConfig.inMemory().withNodes(3).withHttp();
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      try (Gamut gamut = Gamut.connect(cluster.addresses().toArray(String[]::new))) {
        gamut.createTable(TableSpec.consensus("carts").withPartitions(4));
      }
      String first = cluster.httpAddresses().getFirst();
      JsonNode well =
          await(
              first,
              answer ->
                  state(answer).equals("healthy")
                      && answer.at("/tables/0/byNode/n3/replicas").asInt(0) == 4);
      assertEquals("3 nodes are serving", well.at("/health/what").stringValue());
      assertEquals("", well.get("user").stringValue());
      assertTrue(well.get("isAdministrator").booleanValue());
      assertEquals(4, well.at("/tables/0/partitionList").size());

      assertEquals(0, well.at("/tables/0/troubles").size());

      String third = cluster.addresses().get(2);
      cluster.stop(3);
      JsonNode degraded =
          await(
              first,
              answer ->
                  answer.at("/tables/0/troubles").toString().contains("are missing n3")
                      && answer.at("/health/what").stringValue().equals("n3 is stopped")
                      && answer.at("/tables/0/byNode/n3/missing").asInt(0) == 4);
      assertEquals(
          "[{\"text\":\"Start it: n3 at " + third + "\"}]",
          degraded.at("/health/remedies").toString());
      assertEquals("stopped", degraded.at("/nodes/2/state").stringValue());

      assertFalse(get(first, "?partitions=other").at("/tables/0").has("partitionList"));
      assertTrue(get(first, "?partitions=carts").at("/tables/0").has("partitionList"));
    }
  }

  private static void add(Gamut gamut, String name, Map<String, Right> rights) {
    User user = new User(name, User.digest(name), rights);
    CatalogChange added = new CatalogChange.SetUser(user, CatalogChange.SetUser.Part.NEW);
    assertInstanceOf(Reply.Changed.class, gamut.call(new Call.Change(added, 5_000_000_000L)));
  }

  private static String ask(RealGateway gateway, String user) throws Exception {
    return ask(gateway, user, "/v1/cluster?partitions=all");
  }

  private static String ask(RealGateway gateway, String user, String path) throws Exception {
    Map<String, String> headers = Map.of("authorization", "Bearer " + user);
    var answer = gateway.send(new Sent("get", path, headers, ""));
    assertEquals(200, answer.statusCode(), answer.body());
    return answer.body();
  }

  /// What the node says of itself to a user's program.
  private static String status(RealGateway gateway, Path authority, String user) {
    String address = gateway.node().config().self().frameAddress();
    try (Gamut gamut = Gamut.connect(ClientOptions.of(address).withCredentials(authority, user))) {
      return gamut.call(new Call.GetStatus(5_000_000_000L)).toString();
    }
  }

  /// Ann may not read the table.
  private static void assertKeysAreHidden(RealGateway gateway, Path authority, Table salaries)
      throws Exception {
    String hot = "";
    while (!hot.contains("\"key\":\"director\"")) {
      for (int i = 0; i < 500; i++) {
        salaries.get("director");
      }
      hot = ask(gateway, "boss", "/v1/hot");
    }
    assertFalse(ask(gateway, "ann", "/v1/hot").contains("salaries"));
    while (!ask(gateway, "boss", "/v1/slow").contains("\"table\":\"salaries\"")) {
      // Concurrent large writes queue behind each other, so some take over 10 ms.
      String large = "x".repeat(500_000);
      IntStream.range(0, 16)
          .mapToObj(i -> salaries.async().put("bonus-" + i, large))
          .toList()
          .forEach(CompletableFuture::join);
    }
    assertFalse(ask(gateway, "ann", "/v1/slow").contains("salaries"));
    assertTrue(status(gateway, authority, "boss").contains("key/read/"));
    assertFalse(status(gateway, authority, "ann").contains("key/read/"));
  }

  @Test
  void aUserSeesOnlyTablesThatItMayRead() throws Exception {
    TestCertificates authority = new TestCertificates(folder.resolve("certificates"));
    TlsConfig tls = new TlsConfig(authority.node(1), false);
    Path data = folder.resolve("data");
    try (RealGateway gateway =
        RealGateway.start(data, tls).encrypted(authority.none().resolve("ca.crt"))) {
      String address = gateway.node().config().self().frameAddress();
      ClientOptions options = ClientOptions.of(address).withCredentials(authority.administrator());
      try (Gamut gamut = Gamut.connect(options)) {
        gamut.createTable(TableSpec.consensus("carts").withPartitions(2));
        gamut.createTable(TableSpec.consensus("salaries").withPartitions(5));
        add(gamut, "ann", Map.of("carts", Right.READ));
        add(gamut, "boss", Map.of(User.ALL_TABLES, Right.ADMINISTER));
        assertKeysAreHidden(gateway, authority.none(), gamut.table("salaries"));
      }
      String all = ask(gateway, "boss");
      JsonNode boss = JsonResponses.JSON.readTree(all);
      assertEquals(2, boss.get("tables").size());
      assertTrue(boss.get("isAdministrator").booleanValue());
      assertTrue(boss.at("/nodes/0").has("dataBytes"));

      String some = ask(gateway, "ann");
      assertFalse(some.contains("salaries"), some);
      JsonNode ann = JsonResponses.JSON.readTree(some);
      assertEquals("ann", ann.get("user").stringValue());
      assertFalse(ann.get("isAdministrator").booleanValue());
      assertEquals(List.of("carts"), ann.get("tables").findValuesAsString("name"));
      // One of them is the catalog's.
      assertEquals(3, ann.at("/nodes/0/replicas").asInt());
      assertFalse(ann.at("/nodes/0").has("dataBytes"));
      assertTrue(ann.at("/nodes/0/heapBytes").asLong(0) > 0, some);
      assertEquals(List.of("carts"), awaitHistory(gateway, "ann").findValuesAsString("name"));
      assertEquals(2, awaitHistory(gateway, "boss").get("tables").size());
    }
  }

  /// Waits for a sample, which the node takes without being asked.
  private static JsonNode awaitHistory(RealGateway gateway, String user) throws Exception {
    while (true) {
      JsonNode history = JsonResponses.JSON.readTree(ask(gateway, user, "/v1/cluster/history"));
      if (history.at("/nodes/0/freeDiskBytes/0").asLong(0) > 0) {
        return history;
      }
      LockSupport.parkNanos(100_000_000);
    }
  }
}
