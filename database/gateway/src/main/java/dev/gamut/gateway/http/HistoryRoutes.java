package dev.gamut.gateway.http;

import com.linecorp.armeria.common.CommonPools;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.admin.MetricHistory;
import dev.gamut.gateway.GatewayHost;
import dev.gamut.model.User;
import dev.gamut.node.request.RequestAuthorizer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/// Samples the cluster's main metrics, and serves their [MetricHistory] from this node's memory.
final class HistoryRoutes {
  /// Leaves the node time to start before the first sample.
  private static final Duration FIRST_DELAY = Duration.ofSeconds(10);

  private static final long RESPONSE_BYTES = 256 << 10;

  private final GatewayHost node;
  private final NodeStatuses statuses;
  private final MetricHistory history = new MetricHistory();

  private HistoryRoutes(GatewayHost node, NodeStatuses statuses) {
    this.node = node;
    this.statuses = statuses;
  }

  /// Returns routes whose history is updated until the executor is shut down.
  static HistoryRoutes start(
      GatewayHost node, NodeStatuses statuses, ScheduledExecutorService executor) {
    HistoryRoutes routes = new HistoryRoutes(node, statuses);
    routes.schedule(executor, FIRST_DELAY);
    return routes;
  }

  private void schedule(ScheduledExecutorService executor, Duration delay) {
    var _ = executor.schedule(() -> sample(executor), delay.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void sample(ScheduledExecutorService executor) {
    schedule(executor, MetricHistory.interval(node.catalog().members().size()));
    if (node.isLost() || node.isDrained()) {
      return;
    }
    // With thousands of tables, a sample takes too long for an event loop.
    var _ =
        statuses
            .latest()
            .thenAcceptAsync(
                told -> history.record(Instant.now(), node.catalog(), told.members()),
                CommonPools.blockingTaskExecutor());
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.of(HttpMethod.GET, "/v1/cluster/history", this::show)
            .withAnswer(RESPONSE_BYTES));
  }

  private CompletableFuture<HttpResponse> show(ReceivedHttpRequest exchange) {
    String principal = OverviewRoutes.principal(exchange);
    return CompletableFuture.supplyAsync(
        () -> respond(principal), exchange.context().blockingTaskExecutor());
  }

  private HttpResponse respond(String principal) {
    RequestAuthorizer access = node.access();
    Predicate<String> mayRead = table -> access.mayRead(principal, table);
    Map<String, Object> fields =
        history.toMap(
            Instant.now(), node.catalog(), mayRead.test(User.ALL_TABLES) ? null : mayRead);
    return JsonResponses.ok(json -> fields.forEach(json::writePOJOProperty));
  }
}
