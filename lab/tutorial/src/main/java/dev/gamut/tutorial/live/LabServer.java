package dev.gamut.tutorial.live;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.cli.CommandException;
import dev.gamut.gateway.http.ConsoleFiles;
import dev.gamut.gateway.http.StandardHeaders;
import dev.gamut.model.Refusal;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The port of the lab, on loopback only: the pages of the console, the lab's own figures and
/// actions, and all that a node answers under `/v1`.
final class LabServer implements AutoCloseable {
  static final String KEY_HEADER = "gamut-lab";

  private static final long BODY_MAX = 8L << 20;
  private static final JsonMapper JSON = new JsonMapper();

  /// Carries out what a page asks for.
  interface Actions {
    /// @throws CommandException that says why it could not be
    void act(JsonNode request) throws IOException, InterruptedException;
  }

  private final Server server;
  private final LabHttpProxy relay;
  private final Executor workers = Executors.newVirtualThreadPerTaskExecutor();

  private LabServer(
      LabOriginCheck guard, LabNodes nodes, Supplier<Map<String, Object>> state, Actions actions) {
    relay = new LabHttpProxy(nodes::httpAddresses);
    ServerBuilder builder =
        Server.builder()
            .http(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), guard.port()))
            .maxRequestLength(BODY_MAX)
            .disableServerHeader()
            .setHeaders(StandardHeaders.DEFAULTS)
            .meterRegistry(new CompositeMeterRegistry())
            .decorator((service, context, request) -> guarded(guard, service, context, request))
            .service("/", (_, _) -> HttpResponse.ofRedirect("/console/"))
            .service("prefix:/v1/", relay)
            .service("/lab/state", (_, _) -> json(HttpStatus.OK, state.get()))
            .service("/lab/do", (_, request) -> act(request, actions));
    ConsoleFiles.install(builder);
    server = builder.build();
  }

  /// Returns when the port is open.
  static LabServer open(
      LabOriginCheck guard, LabNodes nodes, Supplier<Map<String, Object>> state, Actions actions) {
    LabServer opened = new LabServer(guard, nodes, state, actions);
    try {
      opened.server.start().join();
      return opened;
    } catch (RuntimeException taken) {
      opened.close();
      throw CommandException.unavailable(
          "port " + guard.port() + " cannot be opened: " + taken.getMessage(),
          "Choose another port with --port.");
    }
  }

  private static HttpResponse guarded(
      LabOriginCheck guard, HttpService service, ServiceRequestContext context, HttpRequest request)
      throws Exception {
    String path = context.path();
    boolean isSecret = path.startsWith("/lab/") || path.startsWith("/v1/");
    String reason =
        guard.refusal(
            new LabOriginCheck.Caller(
                request.authority(),
                request.headers().get("origin"),
                request.headers().get(KEY_HEADER)),
            isSecret);
    if (reason == null) {
      return service.serve(context, request);
    }
    request.abort();
    return error(Refusal.FORBIDDEN, reason, "open the address that `gamut lab` printed");
  }

  private HttpResponse act(HttpRequest request, Actions actions) {
    if (request.method() != HttpMethod.POST) {
      return malformed("/lab/do accepts only POST");
    }
    return HttpResponse.of(
        request
            .aggregate()
            .thenCompose(
                whole ->
                    CompletableFuture.supplyAsync(
                        () -> act(whole.contentUtf8(), actions), workers)));
  }

  private static HttpResponse act(String body, Actions actions) {
    try {
      actions.act(JSON.readTree(body));
      return json(HttpStatus.OK, Map.of());
    } catch (CommandException refused) {
      Refusal known = refused.refusal();
      return error(
          known == null ? Refusal.INVALID_REQUEST : known,
          refused.text(),
          String.valueOf(refused.remedy()));
    } catch (JacksonException malformed) {
      return malformed("the body is not valid JSON");
    } catch (IOException failure) {
      return error(Refusal.INTERNAL, String.valueOf(failure), "check the node logs");
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return unavailable("the lab is shutting down");
    }
  }

  static HttpResponse malformed(String reason) {
    return error(Refusal.INVALID_REQUEST, reason, Refusal.INVALID_REQUEST.advice());
  }

  static HttpResponse unavailable(String reason) {
    return error(Refusal.UNAVAILABLE, reason, "start a node");
  }

  /// A write that may have been done.
  static HttpResponse unknown(String reason) {
    return error(Refusal.UNKNOWN_OUTCOME, reason, Refusal.UNKNOWN_OUTCOME.advice());
  }

  /// With the fields of an error of `/v1`.
  private static HttpResponse error(Refusal code, String reason, String advice) {
    return json(
        HttpStatus.valueOf(code.http()),
        JsonFields.of(
            "outcome", code.outcome(), "code", code.label(), "reason", reason, "advice", advice));
  }

  private static HttpResponse json(HttpStatus status, Map<String, Object> fields) {
    return HttpResponse.of(status, MediaType.JSON, HttpData.ofUtf8(Json.write(fields)));
  }

  @Override
  public void close() {
    var _ = server.closeAsync();
    relay.close();
  }
}
