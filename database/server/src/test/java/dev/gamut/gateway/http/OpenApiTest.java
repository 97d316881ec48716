package dev.gamut.gateway.http;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.server.ServiceConfig;
import com.linecorp.armeria.server.grpc.GrpcService;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.http.RealGateway.Sent;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import dev.gamut.model.Right;
import dev.gamut.model.User;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.server.config.TlsConfig;
import dev.gamut.server.jobs.TableJobLauncher;
import dev.gamut.testing.TestCertificates;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// `GET /openapi.json` says what the HTTP port does: all of it but the console's files, and nothing
/// else. On a node that knows its callers.
@Timeout(value = 180, unit = TimeUnit.SECONDS)
final class OpenApiTest {
  private static final String BOSS = "boss";
  private static final Set<String> METHODS = Set.of("get", "put", "post", "patch", "delete");

  @TempDir private static Path folder;
  private static RealGateway gateway;
  private static TableJobLauncher jobs;
  private static JsonNode page;
  private static SchemaCheck schemas;

  @BeforeAll
  static void start() throws Exception {
    TestCertificates authority = new TestCertificates(folder.resolve("certificates"));
    TlsConfig tls = new TlsConfig(authority.node(1), false);
    gateway =
        RealGateway.start(folder.resolve("data"), tls)
            .encrypted(authority.none().resolve("ca.crt"));
    jobs = TableJobLauncher.start(gateway.node());
    addUsers(authority.administrator());
    page = json(send(new Sent("get", "/openapi.json", Map.of(), "")));
    schemas = new SchemaCheck(page);
  }

  @AfterAll
  static void stop() throws IOException {
    jobs.close();
    gateway.close();
  }

  /// An operation as the page describes it.
  private record Described(String method, String path, JsonNode body, List<JsonNode> parameters) {
    private String names(String where) {
      return parameters.stream()
          .filter(parameter -> parameter.get("in").stringValue().equals(where))
          .map(parameter -> parameter.get("name").stringValue())
          .sorted()
          .collect(Collectors.joining(" "));
    }

    private String line() {
      String headers = names("header").toLowerCase(Locale.ROOT);
      return OpenApiTest.line(method, path, names("query"), headers);
    }
  }

  private static String line(String method, String path, String query, String headers) {
    return Text.format(
        "%s %s query: %s headers: %s", method.toUpperCase(Locale.ROOT), path, query, headers);
  }

  private static List<Described> operations() {
    List<Described> operations = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : page.get("paths").properties()) {
      for (Map.Entry<String, JsonNode> entry : path.getValue().properties()) {
        if (METHODS.contains(entry.getKey())) {
          List<JsonNode> parameters = new ArrayList<>();
          path.getValue().path("parameters").forEach(each -> parameters.add(each));
          entry.getValue().path("parameters").forEach(each -> parameters.add(each));
          parameters.replaceAll(schemas::resolved);
          operations.add(
              new Described(entry.getKey(), path.getKey(), entry.getValue(), parameters));
        }
      }
    }
    return operations;
  }

  @Test
  void everyRouteAndParameterIsDescribedAndNoOther() {
    Set<String> real = new TreeSet<>();
    for (ServiceConfig service : gateway.http().services()) {
      HttpRoutePipeline.Served served = service.service().as(HttpRoutePipeline.Served.class);
      if (served != null) {
        HttpEndpoint endpoint = served.endpoint();
        assertEquals(Set.of(endpoint.method()), service.route().methods());
        real.add(
            line(
                endpoint.method().name(),
                service.route().patternString().replaceAll(":(\\w+)", "{$1}"),
                String.join(" ", new TreeSet<>(endpoint.query())),
                String.join(" ", new TreeSet<>(endpoint.headers()))));
      } else if (service.service().as(GrpcService.class) == null
          && service.service().as(ConsoleFiles.class) == null) {
        assertTrue(service.route().methods().contains(HttpMethod.GET));
        real.add(line("GET", service.route().patternString(), "", ""));
      }
    }
    Set<String> described = new TreeSet<>();
    operations().forEach(operation -> described.add(operation.line()));
    assertEquals(String.join("\n", real), String.join("\n", described));
  }

  @Test
  void everyErrorCodeIsDescribedWithItsStatusAndAdvice() {
    Map<String, String> described = new TreeMap<>();
    for (JsonNode response : page.at("/components/responses")) {
      for (JsonNode example : response.at("/content/application~1json/examples")) {
        JsonNode error = example.get("value");
        assertEquals(List.of(), schemas.faults(page.at("/components/schemas/Error"), error));
        described.put(
            error.get("code").stringValue(),
            error.get("outcome").stringValue() + ": " + error.get("advice").stringValue());
      }
    }
    Map<String, String> real = new TreeMap<>();
    for (Refusal code : Refusal.values()) {
      real.put(code.label(), code.outcome() + ": " + code.advice());
    }
    ApiError duplicate = duplicate();
    real.put(duplicate.label(), duplicate.code().outcome() + ": " + duplicate.advice());
    assertEquals(real, described);
    for (Described operation : operations()) {
      for (Map.Entry<String, JsonNode> response : operation.body().get("responses").properties()) {
        for (JsonNode example :
            schemas.resolved(response.getValue()).at("/content/application~1json/examples")) {
          String code = example.at("/value/code").stringValue();
          int status =
              code.equals(duplicate.label())
                  ? duplicate.httpStatus()
                  : Refusal.valueOf(code.toUpperCase(Locale.ROOT)).http();
          assertEquals(response.getKey(), "" + status, operation.path());
        }
      }
    }
  }

  private static ApiError duplicate() {
    String reason = new DuplicateValue("by-email", Key.of("alice")).reason();
    return requireNonNull(
        ApiError.of(new Reply.Written(new Outcome.Impossible(Version.NONE, reason), null)));
  }

  private static JsonNode json(HttpResponse<String> answer) {
    return JsonResponses.JSON.readTree(answer.body());
  }

  /// Whether the page says of this answer what it is.
  private static void assertDescribed(Described operation, HttpResponse<String> answer) {
    String what = operation.method() + " " + answer.uri() + " " + answer.body();
    JsonNode response = operation.body().get("responses").get("" + answer.statusCode());
    assertTrue(response != null, () -> answer.statusCode() + " is not described: " + what);
    JsonNode described = schemas.resolved(response);
    for (String header : answer.headers().map().keySet()) {
      if (header.equals("etag") || header.equals("retry-after") || header.startsWith("gamut-")) {
        assertTrue(
            described.path("headers").propertyNames().stream().anyMatch(header::equalsIgnoreCase),
            () -> header + " is not described: " + what);
      }
    }
    if (answer.body().isEmpty()) {
      return;
    }
    String type = answer.headers().firstValue("content-type").orElse("").replaceAll(";.*", "");
    JsonNode content = described.path("content").get(type);
    assertTrue(content != null, () -> type + " is not described: " + what);
    if (type.equals("application/json")) {
      assertEquals(List.of(), schemas.faults(content.get("schema"), json(answer)), what);
    }
  }

  /// First what makes the table, its items and the lock, last what takes them away again.
  private static int order(Described operation) {
    return switch (operation.method()) {
      case "put" -> 1;
      case "post" -> Set.of("/v1/tables", "/v1/locks/{lock}").contains(operation.path()) ? 0 : 2;
      case "patch" -> 3;
      case "get" -> 3;
      default -> 1_000 - operation.path().length();
    };
  }

  private static Sent as(String user, Sent sent) {
    Map<String, String> headers = new TreeMap<>(sent.headers());
    headers.put("authorization", "Bearer " + user);
    return new Sent(sent.method(), sent.path(), headers, sent.body());
  }

  private static void addUsers(Path administrator) {
    String address = gateway.node().config().self().frameAddress();
    try (Gamut gamut = Gamut.connect(ClientOptions.of(address).withCredentials(administrator))) {
      addUser(gamut, BOSS, Map.of(User.ALL_TABLES, Right.ADMINISTER));
      addUser(gamut, "guest", Map.of());
    }
  }

  /// Whose token is its name.
  private static void addUser(Gamut gamut, String name, Map<String, Right> rights) {
    User user = new User(name, User.digest(name), rights);
    CatalogChange added = new CatalogChange.SetUser(user, CatalogChange.SetUser.Part.NEW);
    Reply reply = gamut.call(new Call.Change(added, 5_000_000_000L));
    assertInstanceOf(Reply.Changed.class, reply);
  }

  /// As somebody who may do everything, unless it says who asks.
  private static HttpResponse<String> send(Sent sent) throws IOException, InterruptedException {
    return gateway.send(sent.headers().containsKey("authorization") ? sent : as(BOSS, sent));
  }

  /// What needs no right is named here; everything else is refused to who has none.
  @Test
  void theExamplesWorkForWhoeverMayAndTheirAnswersFitTheSchemas() throws Exception {
    List<Described> operations = new ArrayList<>(operations());
    operations.sort(Comparator.comparingInt(OpenApiTest::order));
    Set<String> allowed = new TreeSet<>();
    for (Described operation : operations) {
      // Each item of a batch has an answer of its own.
      boolean isBatch = operation.path().contains("/batch/");
      for (Sent example : examples(operation)) {
        HttpResponse<String> answer = send(as("guest", example));
        assertDescribed(operation, answer);
        if (answer.statusCode() != 403 && !(isBatch && answer.body().contains("forbidden"))) {
          allowed.add(operation.method() + " " + operation.path());
        }
        HttpResponse<String> done = send(example);
        // A single node has lost nothing that could be restored.
        boolean isKnown = done.statusCode() != 404 || !operation.path().endsWith("/restore");
        assertTrue(done.statusCode() < 400 || !isKnown, example + " " + done.body());
        assertDescribed(operation, done);
      }
    }
    assertEquals(
        """
        get /health
        get /livez
        get /metrics
        get /openapi.json
        get /readyz
        get /v1/cluster
        get /v1/cluster/history
        get /v1/flags
        get /v1/flags/{flag}
        get /v1/hot
        get /v1/slow
        get /v1/status
        get /v1/tables
        get /v1/tables/{table}
        get /v1/tables/{table}/indexes
        get /v1/tables/{table}/indexes/{index}
        get /v1/tables/{table}/indexes/{index}/duplicates
        post /ofrep/v1/evaluate/flags
        post /ofrep/v1/evaluate/flags/{flag}
        post /v1/clients
        """,
        String.join("\n", allowed) + "\n");
    Sent tables = new Sent("get", "/v1/tables", Map.of(), "");
    assertEquals(401, described("/v1/tables", as("nobody", tables)).statusCode());
    assertEquals(200, send(as("nobody", new Sent("get", "/health", Map.of(), ""))).statusCode());
  }

  /// Each body; and for a read each parameter, alone.
  private static List<Sent> examples(Described operation) {
    String path = operation.path();
    for (JsonNode parameter : operation.parameters()) {
      if (parameter.get("in").stringValue().equals("path")) {
        String name = "{" + parameter.get("name").stringValue() + "}";
        path = path.replace(name, parameter.get("example").stringValue());
      }
    }
    List<Sent> examples = new ArrayList<>();
    for (Map.Entry<String, JsonNode> content :
        operation.body().at("/requestBody/content").properties()) {
      for (JsonNode example : content.getValue().get("examples")) {
        JsonNode value = example.get("value");
        assertEquals(List.of(), schemas.faults(content.getValue().get("schema"), value));
        Map<String, String> type = Map.of("content-type", content.getKey().replace("*", "x"));
        String body = value.isString() ? value.stringValue() : value.toString();
        examples.add(new Sent(operation.method(), path, type, body));
      }
    }
    if (examples.isEmpty()) {
      String query = path.endsWith("/delete-range") ? "?prefix=none" : "";
      examples.add(new Sent(operation.method(), path + query, Map.of(), ""));
    }
    if (operation.method().equals("get")) {
      for (JsonNode parameter : operation.parameters()) {
        if (parameter.has("example")) {
          examples.add(with(parameter, path));
        }
      }
    }
    return examples;
  }

  private static Sent with(JsonNode parameter, String path) {
    String name = parameter.get("name").stringValue();
    String value = parameter.get("example").asString();
    return switch (parameter.get("in").stringValue()) {
      case "query" -> new Sent("get", path + "?" + name + "=" + value, Map.of(), "");
      case "header" -> new Sent("get", path, Map.of(name, value), "");
      default -> new Sent("get", path, Map.of(), "");
    };
  }

  private static HttpResponse<String> described(String route, Sent sent) throws Exception {
    HttpResponse<String> answer = send(sent);
    Described operation =
        operations().stream()
            .filter(each -> each.path().equals(route) && each.method().equals(sent.method()))
            .findFirst()
            .orElseThrow();
    assertDescribed(operation, answer);
    return answer;
  }

  /// Only the empty report of an index that is ready needs no privilege.
  @Test
  void duplicatesRequireTheReadPrivilege() throws Exception {
    String table = "/v1/tables/twins";
    Map<String, String> json = Map.of("content-type", "application/json");
    send(new Sent("post", "/v1/tables", json, "{\"name\":\"twins\",\"partitions\":1}"));
    send(new Sent("put", table + "/items/a", json, "{\"n\":1}"));
    send(new Sent("put", table + "/items/b", json, "{\"n\":1}"));
    String index = "{\"name\":\"by-n\",\"fields\":[\"n\"],\"unique\":true}";
    String route = "/v1/tables/{table}/indexes";
    assertEquals(
        409, described(route, new Sent("post", table + "/indexes", json, index)).statusCode());
    Sent list = new Sent("get", table + "/indexes/by-n/duplicates", Map.of(), "");
    assertEquals(200, described(route + "/{index}/duplicates", list).statusCode());
    assertEquals(403, described(route + "/{index}/duplicates", as("guest", list)).statusCode());
  }

  @Test
  void administratorsSeeUsersAndNothingOfTheirTokens() throws Exception {
    HttpResponse<String> users = described("/v1/users", new Sent("get", "/v1/users", Map.of(), ""));
    assertEquals(200, users.statusCode());
    assertTrue(
        users
            .body()
            .startsWith(
                "{\"users\":[{\"user\":\"boss\",\"read\":[],\"write\":[],\"admin\":[\"*\"],"),
        users.body());
    assertTrue(users.body().contains("\"guest\""), users.body());
  }

  @Test
  void refusalsAndConcurrentValuesFitTheSchemasToo() throws Exception {
    String tables = "/v1/tables";
    Sent create =
        new Sent("post", tables, Map.of(), "{\"name\": \"bags\", \"strategy\": \"leaderless\"}");
    assertEquals(200, described(tables, create).statusCode());
    assertEquals(409, described(tables, create).statusCode());
    assertEquals(200, described(tables, new Sent("get", tables, Map.of(), "")).statusCode());
    String item = tables + "/{table}/items/{key}";
    String bag = tables + "/bags/items/u";
    described(item, new Sent("put", bag, Map.of(), "1"));
    described(item, new Sent("put", bag, Map.of(), "2"));
    assertEquals(300, described(item, new Sent("get", bag, Map.of(), "")).statusCode());
    Sent absent = new Sent("put", bag, Map.of("if-none-match", "*"), "3");
    assertEquals(412, described(item, absent).statusCode());
    Sent none = new Sent("get", bag + "2", Map.of(), "");
    assertEquals(404, described(item, none).statusCode());
    Sent zipped = new Sent("put", bag, Map.of("content-encoding", "gzip"), "3");
    assertEquals(415, described(item, zipped).statusCode());
  }

  @Test
  void aSingleLeaderTableIsShownWithWhatItWasMadeWith() throws Exception {
    String tables = "/v1/tables";
    String chosen = "\"acknowledge\":\"sync\",\"whenTooFew\":\"go-on\"";
    String events = "{\"name\":\"events\",\"strategy\":\"single-leader\"," + chosen + "}";
    HttpResponse<String> made = described(tables, new Sent("post", tables, Map.of(), events));
    assertEquals(200, made.statusCode(), made.body());
    String other = events.replace("events", "clicks").replace("go-on", "continue");
    String standard = described(tables, new Sent("post", tables, Map.of(), other)).body();
    assertTrue(standard.contains(chosen), standard);
    Sent describe = new Sent("get", tables + "/events", Map.of(), "");
    HttpResponse<String> shown = described(tables + "/{table}", describe);
    HttpResponse<String> listed = described(tables, new Sent("get", tables, Map.of(), ""));
    for (HttpResponse<String> answer : List.of(made, shown, listed)) {
      assertTrue(answer.body().contains(chosen), answer.body());
    }
  }

  @Test
  void aReadNamesParametersThatItIgnored() throws Exception {
    String tables = "/v1/tables";
    Sent read = new Sent("get", tables + "?levl=1&n%C3%A9=%20", Map.of(), "");
    HttpResponse<String> answer = described(tables, read);
    assertEquals(200, answer.statusCode());
    assertEquals(
        "levl, n%C3%A9", answer.headers().firstValue(ReceivedHttpRequest.IGNORED).orElse(""));
    HttpResponse<String> plain = send(new Sent("get", tables, Map.of(), ""));
    assertTrue(plain.headers().firstValue(ReceivedHttpRequest.IGNORED).isEmpty());
  }
}
