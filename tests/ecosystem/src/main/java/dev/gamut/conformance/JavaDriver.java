package dev.gamut.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Session;
import dev.gamut.io.Connection;
import dev.gamut.io.Credentials;
import dev.gamut.world.ClientWorld;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The conformance driver for the Java client. See `driver.py` for the protocol.
public final class JavaDriver {
  static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS).build();

  private JavaDriver() {}

  public static void main(String[] arguments) throws IOException {
    JsonNode settings = JSON.readTree(arguments[0]);
    Path credentials = Path.of(settings.path("credentials").asString());
    List<String> addresses =
        settings.path("addresses").valueStream().map(JsonNode::asString).toList();
    List<String> nodes = settings.path("nodes").valueStream().map(JsonNode::asString).toList();
    ClientOptions options =
        ClientOptions.of(addresses.toArray(String[]::new))
            .withLoopNotices(false)
            .withDeadline(Duration.ofMillis(settings.path("timeoutMs").asLong()));
    ClientWorld world =
        ServiceLoader.load(ClientWorld.Provider.class)
            .findFirst()
            .orElseThrow()
            .open(Credentials.in(credentials.toString()));
    var input = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    var output = new PrintStream(System.out, true, UTF_8);
    PlainHttp plain = new PlainHttp(credentials);
    try (Gamut gamut = Gamut.connect(options, throughProxy(world, nodes, addresses))) {
      for (String line = input.readLine(); line != null; line = input.readLine()) {
        JsonNode request = JSON.readTree(line);
        Thread.ofPlatform()
            .daemon()
            .start(() -> output.println(JSON.writeValueAsString(serve(gamut, plain, request))));
      }
    }
  }

  /// The client learns the nodes' own addresses from the catalog, which would bypass the proxy.
  private static ClientWorld throughProxy(
      ClientWorld world, List<String> nodes, List<String> proxies) {
    Connection.Dialer dialer =
        (address, handler) -> {
          int node = nodes.indexOf("localhost" + address.substring(address.lastIndexOf(':')));
          world.dialer().dial(node < 0 ? address : proxies.get(node), handler);
        };
    return new ClientWorld(
        world.loop(), world.clock(), world.entropy(), dialer, world.alarm(), world.resources());
  }

  private static Map<String, @Nullable Object> serve(
      Gamut gamut, PlainHttp plain, JsonNode request) {
    Map<String, @Nullable Object> response = new HashMap<>();
    Session session = null;
    if (request.has("session")) {
      String token = request.path("session").asString();
      session = token.isEmpty() ? gamut.session() : gamut.session(token);
    }
    String name = request.path("table").asString("bench");
    try {
      response.put(
          "result",
          new Operations(
                  gamut, session == null ? gamut.table(name) : session.table(name), plain, request)
              .run());
      response.put("outcome", "ok");
    } catch (Operations.NotApplied e) {
      response.putAll(Map.of("outcome", e.outcome, "code", e.code));
    } catch (GamutException e) {
      boolean isUnknown = e.refusal().outcome().equals("unknown");
      response.putAll(
          Map.of(
              "outcome",
              isUnknown ? "unknown" : "rejected",
              "code",
              e.refusal().label(),
              "message",
              e.toString()));
    } catch (RuntimeException e) {
      response.putAll(Map.of("outcome", "bug", "message", e.toString()));
    }
    response.put("id", request.path("id"));
    response.put("session", session == null ? null : session.token());
    return response;
  }
}
