package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import dev.gamut.gateway.MetricsExporter;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Serves this node's Prometheus metrics and the OpenAPI description of the HTTP API.
final class NodeRoutes {
  /// More than the page of a node with a thousand tables.
  private static final long BYTES_HELD = 1 << 20;

  private final MetricsExporter metrics;

  NodeRoutes(MetricsExporter metrics) {
    this.metrics = metrics;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.of(HttpMethod.GET, "/metrics", this::scrape).withAnswer(BYTES_HELD),
        HttpEndpoint.of(HttpMethod.GET, "/openapi.json", _ -> description()));
  }

  /// Not cached, because it is rarely requested.
  private static CompletableFuture<HttpResponse> description() {
    return CompletableFuture.completedFuture(
        HttpResponse.of(HttpStatus.OK, MediaType.JSON, HttpData.wrap(OpenApiDescription.json())));
  }

  private CompletableFuture<HttpResponse> scrape(ReceivedHttpRequest exchange) {
    return metrics
        .scrape(exchange.header("accept"), exchange.context().blockingTaskExecutor())
        .thenApply(
            page ->
                HttpResponse.of(
                    HttpStatus.OK,
                    MediaType.parse(page.contentType()),
                    HttpData.wrap(page.content().toByteArray())));
  }
}
