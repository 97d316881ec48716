package dev.gamut.commands.verify.driver;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.contract.driver.ContractStatus;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The HTTP requests of one call, which share their headers and session. Not thread-safe.
final class HttpExchange {
  /// How long a response may take after the node's own timeout.
  private static final Duration GRACE = Duration.ofSeconds(5);

  private final HttpClient http;
  private final String url;
  private final Map<String, String> headers = new TreeMap<>();
  private Duration timeout;
  private @Nullable String session;
  private @Nullable HttpHeaders received;

  /// @param token empty if the requests need no bearer token
  HttpExchange(HttpClient http, String url, String token, Duration deadline) {
    this.http = http;
    this.url = url;
    timeout = deadline.plus(GRACE);
    headers.put("Content-Type", "application/json");
    headers.put("Gamut-Timeout-Millis", Long.toString(deadline.toMillis()));
    if (!token.isEmpty()) {
      headers.put("Authorization", "Bearer " + token);
    }
  }

  void header(String name, String value) {
    headers.put(name, value);
  }

  void extendTimeout(long millis) {
    timeout = timeout.plusMillis(millis);
  }

  /// Continues a session, or starts one if the token is empty. Does nothing if it is null.
  void join(@Nullable String token) {
    if (token != null) {
      headers.put("Gamut-Session", token.isEmpty() ? "new" : token);
    }
  }

  /// Returns the latest session token that the node sent.
  @Nullable String session() {
    return session;
  }

  /// Returns a header of the latest response, or an empty string.
  String received(String name) {
    return received == null ? "" : received.firstValue(name).orElse("");
  }

  /// Returns a query string from alternating names and values, without the empty values.
  static String query(String... parameters) {
    StringBuilder query = new StringBuilder();
    for (int i = 0; i < parameters.length; i += 2) {
      if (!parameters[i + 1].isEmpty()) {
        query.append(query.isEmpty() ? '?' : '&').append(parameters[i]).append('=');
        query.append(URLEncoder.encode(parameters[i + 1], StandardCharsets.UTF_8));
      }
    }
    return query.toString();
  }

  /// Sends a request, and returns the body of a successful response.
  @CanIgnoreReturnValue
  JsonNode json(String method, String path, String body) {
    HttpResponse<String> response = send(method, path, body);
    if (response.statusCode() / 100 != 2) {
      throw failure(response);
    }
    return json(response);
  }

  /// Returns the body, or a missing node if it is not a JSON object, as from a proxy.
  static JsonNode json(HttpResponse<String> response) {
    return json(response.body());
  }

  static JsonNode json(String body) {
    return JsonMapper.shared().readTree(body.startsWith("{") ? body : "");
  }

  static CallFailure failure(HttpResponse<String> response) {
    return failure(response.statusCode(), response.body());
  }

  static CallFailure failure(int code, String body) {
    JsonNode error = json(body);
    return new CallFailure(
        status(error), "HTTP " + code + ": " + DriverItemConverter.text(error, "reason"));
  }

  static ContractStatus status(JsonNode error) {
    return CallFailure.statusOf(
        DriverItemConverter.text(error, "outcome"), DriverItemConverter.text(error, "code"));
  }

  /// Opens a stream of server-sent events.
  InputStream events(String path) throws IOException {
    header("Accept", "text/event-stream");
    HttpResponse<InputStream> response =
        send("GET", path, "", HttpResponse.BodyHandlers.ofInputStream());
    InputStream body = response.body();

    if (response.statusCode() != 200) {
      var _ = limitPages(body);
      throw failure(response.statusCode(), new String(body.readAllBytes(), StandardCharsets.UTF_8));
    }
    return body;
  }

  PageDeadline limitPages(InputStream stream) {
    return new PageDeadline(timeout, stream);
  }

  HttpResponse<String> send(String method, String path, String body) {
    return send(method, path, body, HttpResponse.BodyHandlers.ofString());
  }

  private <T> HttpResponse<T> send(
      String method, String path, String body, HttpResponse.BodyHandler<T> handler) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url + "/v1" + path))
            .timeout(timeout)
            .method(method, HttpRequest.BodyPublishers.ofString(body));
    headers.forEach(request::header);
    try {
      HttpResponse<T> response = http.send(request.build(), handler);
      received = response.headers();
      if (headers.containsKey("Gamut-Session")) {
        session = response.headers().firstValue("Gamut-Session").orElse(session);
        join(session);
      }
      return response;
    } catch (ConnectException _) {
      throw new CallFailure(ContractStatus.UNAVAILABLE, "cannot connect to " + url);
    } catch (IOException e) {
      throw new CallFailure(ContractStatus.UNKNOWN, e.toString());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CallFailure(ContractStatus.UNKNOWN, "interrupted");
    }
  }
}
