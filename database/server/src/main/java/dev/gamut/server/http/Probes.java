package dev.gamut.server.http;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServerBuilder;
import dev.gamut.node.request.Mode;
import dev.gamut.server.ServerNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// The health checks of a running node. Liveness means that all event loops respond, so it holds
/// during a long recovery. Readiness means that the node serves and is not shutting down.
final class Probes {
  static final String LIVENESS = "/livez";
  static final List<String> READINESS = List.of("/readyz", "/health");
  static final String LIVE_BODY = "{\"live\":true}";

  private final ServerNode node;
  private volatile boolean isStopping;

  Probes(ServerNode node) {
    this.node = node;
  }

  static boolean isProbe(String path) {
    return path.equals(LIVENESS) || READINESS.contains(path);
  }

  void install(ServerBuilder server) {
    server.service(
        LIVENESS,
        (_, _) ->
            HttpResponse.of(
                node.pingLoops()
                    .thenApply(_ -> HttpResponse.of(HttpStatus.OK, MediaType.JSON, LIVE_BODY))));
    for (String path : READINESS) {
      server.service(path, (_, _) -> HttpResponse.of(mode().thenApply(Probes::readiness)));
    }
  }

  void beginShutdown() {
    isStopping = true;
  }

  CompletableFuture<Boolean> isReady() {
    return mode().thenApply(Probes::serves);
  }

  private CompletableFuture<String> mode() {
    return isStopping ? CompletableFuture.completedFuture(Mode.DRAINING.label()) : node.modeSoon();
  }

  private static boolean serves(String mode) {
    return mode.equals("serving") || mode.startsWith("read-only");
  }

  static String readinessBody(String mode) {
    return "{\"mode\":\"" + mode + "\"}";
  }

  static HttpResponse readiness(String mode) {
    HttpStatus status = serves(mode) ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE;
    return HttpResponse.of(status, MediaType.JSON, readinessBody(mode));
  }
}
