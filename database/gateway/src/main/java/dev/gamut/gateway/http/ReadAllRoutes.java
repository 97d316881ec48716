package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.Limits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/// Serves the consistent read of several keys.
final class ReadAllRoutes {
  /// The maximum body size, which fits the largest number of the largest keys in base64.
  private static final long BODY_MAX = 2L * Limits.TRANSACTION_SIZE_MAX;

  /// The memory reserved for the response, excluding values.
  private static final long ANSWER_BYTES = 128 << 10;

  private static final List<String> FIELDS =
      List.of("table", "key", "keyBase64", "sort", "sortBase64");

  private final HttpRoutePipeline routes;

  ReadAllRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  HttpEndpoint endpoint() {
    return HttpEndpoint.of(HttpMethod.POST, "/v1/read-all", this::readAll)
        .withHeaders(
            ReceivedHttpRequest.TIMEOUT, ReceivedHttpRequest.PRIORITY, ReceivedHttpRequest.SESSION)
        .withBody(BODY_MAX)
        .withAnswer(ANSWER_BYTES);
  }

  private CompletableFuture<HttpResponse> readAll(ReceivedHttpRequest exchange) {
    JsonNode body = JsonRequests.object(exchange.body(), Limits.TRANSACTION_KEY_COUNT_MAX);
    JsonRequests.allow(body, List.of("items"));
    ConsistentRead read = new ConsistentRead();
    for (JsonNode item : JsonRequests.list(body, "items")) {
      if (!item.isObject()) {
        throw ApiException.invalid("an element of 'items' is not an object");
      }
      JsonRequests.allow(item, FIELDS);
      read.add(JsonRequests.text(item, "table"), JsonRequests.key(item));
    }
    return routes.answer(
        exchange,
        routes.client().readAll(exchange.request(), read, exchange.timeoutNanos()),
        Reply.Many.class,
        ItemRoutes::many);
  }
}
