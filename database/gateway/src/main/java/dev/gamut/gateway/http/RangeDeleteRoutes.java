package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.client.range.RangeDelete;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayRangeDelete;
import dev.gamut.model.Limits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import tools.jackson.core.JsonGenerator;

/// Serves range deletes, one page for each request.
final class RangeDeleteRoutes {
  private final HttpRoutePipeline routes;

  RangeDeleteRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  HttpEndpoint endpoint() {
    return HttpEndpoint.of(HttpMethod.POST, "/v1/tables/{table}/delete-range", this::delete)
        .withQuery(
            "prefix",
            "from",
            "to",
            "within",
            "sort",
            "sort-from",
            "sort-to",
            "all",
            "encoding",
            "where",
            "token")
        .withHeaders(
            ReceivedHttpRequest.TIMEOUT, ReceivedHttpRequest.PRIORITY, ReceivedHttpRequest.SESSION)
        .withAnswer(Limits.PAGE_SIZE_MAX);
  }

  private CompletableFuture<HttpResponse> delete(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    if (exchange.body().length > 0) {
      throw ApiException.invalid("a range delete has no body: use query parameters");
    }
    if (exchange.hasOperationId()) {
      throw ApiException.invalid(
          "a range delete cannot be deduplicated: omit Gamut-Operation-Id, or delete the range in"
              + " a transaction");
    }
    // A scan treats an empty bound as omitted. Here, an unset variable would widen the range.
    List.of("from", "to", "sort", "sort-from", "sort-to").forEach(exchange::given);
    String all = exchange.given("all");
    if (all != null && !all.equals("true") && !all.equals("false")) {
      throw ApiException.invalid("all must be true or false");
    }
    GatewayRangeDelete delete =
        GatewayRangeDelete.of(
            exchange.table(),
            ItemRoutes.range(exchange),
            "true".equals(all),
            exchange.given("where"));
    return HttpRoutePipeline.answer(
        exchange,
        delete.page(
            routes.client(), exchange.request(), exchange.given("token"), exchange.timeoutNanos()),
        RangeDeleteRoutes::response);
  }

  private static HttpResponse response(RangeDelete.Progress page) {
    ApiError error = GatewayRangeDelete.error(page);
    if (error == null) {
      return JsonResponses.ok(
          json -> {
            json.writeStringProperty("outcome", "done");
            write(json, page);
          });
    }
    if (!page.isUncertain()) {
      return JsonResponses.error(error);
    }
    return HttpResponse.of(
        JsonResponses.headers(error),
        JsonResponses.json(
            json -> {
              JsonResponses.write(json, error);
              write(json, page);
            }));
  }

  private static void write(JsonGenerator json, RangeDelete.Progress page) {
    json.writeNumberProperty("deleted", page.deleted());
    json.writeStringProperty("token", page.token());
  }
}
