package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServerBuilder;
import dev.gamut.gateway.GatewayHost;
import dev.gamut.node.request.NodeOperatingMode;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The health checks of a running node. Liveness means that all event loops respond, so it holds
/// during a long recovery. Health means that the node serves and is not shutting down. Readiness
/// also requires that it has reached a quorum and caught up since it started, so that a rolling
/// restart waits until the node can replace the next one in majorities. A later loss of the quorum
/// does not affect it. A drained node is not ready, because it is about to be removed.
/// [IsolatedReadiness] covers a node that starts without a quorum.
final class HealthProbes {
  static final String LIVENESS = "/livez";
  private static final String READINESS = "/readyz";
  private static final String HEALTH = "/health";
  private static final String ISOLATED = "isolated";
  private static final long CHECK_NANOS = 800_000_000;

  /// Below the timeouts of the checks in the image and the chart.
  private static final long CHECK_NANOS_MAX = 3_500_000_000L;

  static final String LIVE_BODY = "{\"live\":true}";

  private final GatewayHost node;
  private final @Nullable DiskProbe disk;
  private final KubernetesRolloutDetector rollout;
  private final ReadinessCatchUpLatch caughtUp = new ReadinessCatchUpLatch();
  private volatile boolean isStopping;
  private volatile boolean hasReachedQuorum;

  HealthProbes(GatewayHost node) {
    this.node = node;
    Path directory = node.directory();
    this.disk = directory == null ? null : new DiskProbe(directory);
    this.rollout =
        new KubernetesRolloutDetector(directory, System.getenv(KubernetesRolloutDetector.VARIABLE));
  }

  void close() {
    if (disk != null) {
      disk.close();
    }
  }

  static boolean isProbe(String path) {
    return path.equals(LIVENESS) || path.equals(READINESS) || path.equals(HEALTH);
  }

  void install(ServerBuilder server) {
    server.service(
        LIVENESS,
        (_, _) ->
            HttpResponse.of(
                node.pingLoops()
                    .thenApply(_ -> HttpResponse.of(HttpStatus.OK, MediaType.JSON, LIVE_BODY))));
    server.service(HEALTH, (_, _) -> HttpResponse.of(mode().thenApply(HealthProbes::readiness)));
    server.service(
        READINESS,
        (_, _) ->
            HttpResponse.of(
                mode().thenCompose(this::readinessMode).thenApply(HealthProbes::readiness)));
  }

  private CompletableFuture<String> readinessMode(String mode) {
    if (mode.equals(NodeOperatingMode.CATCHING_UP.label())) {
      // A rebuild cannot finish in isolation, and must not make the other tables unavailable.
      return isReadyInIsolation().thenApply(isReady -> isReady ? ISOLATED : mode);
    }
    if (serves(mode) && node.isDrained()) {
      return CompletableFuture.completedFuture("drained");
    }
    if (caughtUp.isOpen() || !serves(mode)) {
      return CompletableFuture.completedFuture(mode);
    }
    return isReadyInIsolation()
        .thenCompose(
            isReady -> isReady ? CompletableFuture.completedFuture(ISOLATED) : checkCatchUp(mode));
  }

  private CompletableFuture<Boolean> isReadyInIsolation() {
    return node.nodeMetrics()
        .thenApply(metrics -> IsolatedReadiness.isReady(metrics) && !rollout.isPending());
  }

  private CompletableFuture<String> checkCatchUp(String mode) {
    long nanos = Math.min(node.gateways().withRoundTrips(CHECK_NANOS, 4), CHECK_NANOS_MAX);
    return node.checkQuorum()
        .thenCompose(this::checkReplicas)
        .copy()
        .completeOnTimeout(false, nanos, TimeUnit.NANOSECONDS)
        .thenApply(isReady -> isReady ? mode : obstacle());
  }

  private CompletableFuture<Boolean> checkReplicas(boolean hasQuorum) {
    hasReachedQuorum = hasQuorum;
    if (!hasQuorum) {
      return CompletableFuture.completedFuture(false);
    }
    var _ = rollout.complete();
    return node.nodeMetrics()
        .thenApply(
            metrics -> {
              caughtUp.observe(metrics, System.nanoTime());
              return caughtUp.isOpen();
            });
  }

  private String obstacle() {
    return hasReachedQuorum ? NodeOperatingMode.CATCHING_UP.label() : "waiting for a quorum";
  }

  void beginShutdown() {
    isStopping = true;
  }

  CompletableFuture<Boolean> isServing() {
    return mode()
        .thenCompose(
            mode ->
                mode.equals(NodeOperatingMode.CATCHING_UP.label())
                    ? isReadyInIsolation()
                    : CompletableFuture.completedFuture(serves(mode)));
  }

  private CompletableFuture<String> mode() {
    if (disk != null && disk.isHanging(System.nanoTime())) {
      return CompletableFuture.completedFuture("disk stalled");
    }
    return isStopping
        ? CompletableFuture.completedFuture(NodeOperatingMode.DRAINING.label())
        : node.modeSoon();
  }

  static boolean serves(String mode) {
    return mode.equals("serving") || mode.equals(ISOLATED) || mode.startsWith("read-only");
  }

  static String readinessBody(String mode) {
    return "{\"mode\":\"" + mode + "\"}";
  }

  static HttpResponse readiness(String mode) {
    HttpStatus status = serves(mode) ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE;
    return HttpResponse.of(status, MediaType.JSON, readinessBody(mode));
  }
}
