package dev.gamut.commands.faults.client;

import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.commands.faults.client.FaultTestResponse.Outcome;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// HTTP and JSON, with the `Gamut-Operation-Id` header.
final class HttpApi implements FaultTestApi, AutoCloseable {
  private static final long CLIENT_LIFETIME_MILLIS = 3_600_000;

  private final Supplier<NodeClientPorts> nodes;
  private final @Nullable FaultTestCredentials login;
  private final HttpClient http;

  /// @param nodes chooses the node for each attempt
  HttpApi(Supplier<NodeClientPorts> nodes, @Nullable FaultTestCredentials login) {
    this.nodes = nodes;
    this.login = login;
    HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    http = (login == null ? builder : builder.sslContext(login.tls())).build();
  }

  @Override
  public String name() {
    return "http";
  }

  /// Requests a client id, which is the text of a successful response.
  FaultTestResponse grantClient() throws InterruptedException {
    FaultTestResponse response =
        send(to("/clients?lifetimeMillis=" + CLIENT_LIFETIME_MILLIS).POST(BodyPublishers.noBody()));
    return response.isAcknowledged()
        ? FaultTestResponse.found(
            JsonMapper.shared().readTree(response.text()).path("client").asString())
        : response;
  }

  @Override
  public FaultTestResponse write(Request request) throws InterruptedException {
    FaultTestWrite.Put put = request.plainPut();
    List<Map<String, Object>> items = request.steps().stream().map(HttpApi::item).toList();
    HttpRequest.Builder builder =
        put == null
            ? to("/transactions").POST(BodyPublishers.ofString(Json.write(Map.of("items", items))))
            : to(path(put.table(), put.key())).PUT(BodyPublishers.ofString(put.text()));
    return send(builder.header("Gamut-Operation-Id", request.operationId()));
  }

  private static Map<String, Object> item(FaultTestWrite step) {
    Map<String, Object> item = JsonFields.of("table", step.table(), "key", step.key());
    switch (step) {
      case FaultTestWrite.Add add ->
          item.put("change", JsonFields.of("add", add.amount(), "atLeast", 0));
      case FaultTestWrite.Append append -> {
        Object change = JsonFields.of("append", "ids", "value", append.element());
        item.put("change", JsonFields.of("steps", List.of(change), "initial", Map.of()));
      }
      case FaultTestWrite.Put put -> item.put("text", put.text());
    }
    return item;
  }

  @Override
  public boolean isIdempotent(Request request) {
    return true;
  }

  @Override
  public FaultTestResponse read(String table, String key) throws InterruptedException {
    FaultTestResponse response = send(to(path(table, key) + "?level=linearizable"));
    return response.code().equals("not_found") ? FaultTestResponse.found(null) : response;
  }

  private static String path(String table, String key) {
    return "/tables/" + table + "/items/" + key;
  }

  private HttpRequest.Builder to(String path) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(nodes.get().httpUrl(login) + "/v1" + path))
            .timeout(SOCKET_TIMEOUT)
            .header("Gamut-Timeout-Millis", Long.toString(TIMEOUT.toMillis()));
    return login == null ? request : request.header("Authorization", "Bearer " + login.token());
  }

  private FaultTestResponse send(HttpRequest.Builder request) throws InterruptedException {
    HttpResponse<String> response;
    try {
      response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    } catch (ConnectException e) {
      return FaultTestResponse.rejected("unavailable", e.toString());
    } catch (IOException e) {
      return FaultTestResponse.unknown(e.toString());
    }
    if (response.statusCode() / 100 == 2) {
      return FaultTestResponse.found(response.body());
    }
    if (!response.body().startsWith("{")) {
      return new FaultTestResponse(
          Outcome.UNKNOWN, "HTTP " + response.statusCode(), response.body());
    }
    JsonNode error = JsonMapper.shared().readTree(response.body());
    return new FaultTestResponse(
        error.path("outcome").asString().equals("refused") ? Outcome.REJECTED : Outcome.UNKNOWN,
        error.path("code").asString(),
        error.path("reason").asString());
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
