package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.Flag;
import dev.gamut.model.Refusal;
import dev.gamut.wire.CatalogChange;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/// The flags of the cluster.
final class FlagRoutes {
  private static final String FLAGS = "/v1/flags";
  private static final String FLAG = FLAGS + "/{flag}";

  private final HttpRoutePipeline routes;

  FlagRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.operation(HttpMethod.GET, FLAGS, this::list),
        HttpEndpoint.operation(HttpMethod.GET, FLAG, this::describe),
        HttpEndpoint.operation(HttpMethod.PUT, FLAG, this::set),
        HttpEndpoint.operation(HttpMethod.DELETE, FLAG, this::remove));
  }

  private CompletableFuture<HttpResponse> list(ReceivedHttpRequest exchange) {
    return routes.answer(
        exchange,
        new Call.GetCatalog(exchange.changeTimeoutNanos()),
        Reply.CatalogIs.class,
        found -> {
          var flags = found.catalog().flags().values();
          return JsonResponses.ok(
              json -> JsonResponses.list(json, "flags", flags, FlagRoutes::write));
        });
  }

  private CompletableFuture<HttpResponse> describe(ReceivedHttpRequest exchange) {
    String name = exchange.path("flag");
    return routes.answer(
        exchange,
        new Call.GetCatalog(exchange.changeTimeoutNanos()),
        Reply.CatalogIs.class,
        found -> {
          Flag flag = found.catalog().flags().get(name);
          return flag == null
              ? JsonResponses.error(
                  ApiError.of(Refusal.NO_SUCH_FLAG, "flag '" + name + "' does not exist"))
              : JsonResponses.ok(json -> write(json, flag));
        });
  }

  /// `flag` is what the command line calls the name too.
  private static void write(JsonGenerator json, Flag flag) {
    json.writeStringProperty("flag", flag.name());
    json.writeStringProperty("name", flag.name());
    json.writeNumberProperty("percent", flag.share() / 100.0);
    if (!flag.value().isEmpty()) {
      json.writeName("value");
      json.writeRawValue(flag.value());
    }
    json.writeStringProperty("changed", Instant.ofEpochMilli(flag.changedMillis()).toString());
  }

  private CompletableFuture<HttpResponse> set(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    JsonNode body = JsonRequests.object(exchange.body(), 0, "value");
    JsonRequests.allow(body, List.of("percent", "value"));
    Bytes value = JsonRequests.document(body, "value");
    Flag flag =
        ApiException.reading(
            () -> {
              Flag on = Flag.on(exchange.path("flag"), percent(body));
              return value == null ? on : on.withValue(JsonRequests.compact(value));
            });
    return routes.change(exchange, new CatalogChange.SetFlag(flag));
  }

  private static double percent(JsonNode body) {
    JsonNode percent = body.get("percent");
    if (percent == null || !percent.isNumber()) {
      throw ApiException.invalid("'percent' is missing or not a number: 100 is on, 0 is off");
    }
    double nearest = percent.decimalValue().doubleValue();
    if (Double.isFinite(nearest)
        && percent.decimalValue().compareTo(BigDecimal.valueOf(nearest)) != 0) {
      throw ApiException.invalid("'percent' allows at most two decimal places, but is " + percent);
    }
    return nearest;
  }

  private CompletableFuture<HttpResponse> remove(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    return routes.change(exchange, new CatalogChange.RemoveFlag(exchange.path("flag")));
  }
}
