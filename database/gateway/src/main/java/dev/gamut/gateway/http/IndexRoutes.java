package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexValues;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Limits;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/// The indexes of a table, and the items that they find.
final class IndexRoutes {
  private static final String INDEXES = "/v1/tables/{table}/indexes";
  private static final String INDEX = INDEXES + "/{index}";

  private final HttpRoutePipeline routes;

  IndexRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.operation(HttpMethod.GET, INDEXES, this::list),
        HttpEndpoint.operation(HttpMethod.POST, INDEXES, this::create),
        HttpEndpoint.operation(HttpMethod.DELETE, INDEX, this::drop),
        HttpEndpoint.of(HttpMethod.GET, INDEX + "/items", this::query)
            .withQuery(
                "equal",
                "from",
                "to",
                "descending",
                "where",
                "select",
                "count",
                "limit",
                "token",
                "level")
            .withHeaders(
                ReceivedHttpRequest.TIMEOUT,
                ReceivedHttpRequest.PRIORITY,
                ReceivedHttpRequest.SESSION)
            .withAnswer(Limits.PAGE_SIZE_MAX));
  }

  private CompletableFuture<HttpResponse> list(ReceivedHttpRequest exchange) {
    return routes.answer(
        exchange,
        new Call.GetTable(exchange.table(), exchange.changeTimeoutNanos()),
        Reply.TableIs.class,
        found -> JsonResponses.ok(json -> write(json, found.table().indexes())));
  }

  static void write(JsonGenerator json, List<IndexSpec> indexes) {
    JsonResponses.list(
        json,
        "indexes",
        indexes,
        (_, index) -> {
          json.writeStringProperty("name", index.name());
          json.writePOJOProperty("fields", index.fields());
          json.writeStringProperty("scope", index.scope().label());
        });
  }

  private CompletableFuture<HttpResponse> create(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    JsonNode body = JsonRequests.object(exchange.body(), Limits.INDEX_FIELD_COUNT_MAX);
    JsonRequests.allow(body, List.of("name", "fields", "scope"));
    List<String> fields = new ArrayList<>();
    for (JsonNode field : JsonRequests.list(body, "fields")) {
      if (!field.isString()) {
        throw ApiException.invalid("an element of 'fields' is not a string");
      }
      fields.add(field.stringValue());
    }
    String scope = body.has("scope") ? JsonRequests.text(body, "scope") : "";
    IndexSpec index =
        ApiException.reading(
            () ->
                new IndexSpec(JsonRequests.text(body, "name"), fields)
                    .with(scope.isEmpty() ? IndexSpec.Scope.LOCAL : IndexSpec.Scope.parse(scope)));
    return routes.change(exchange, new CatalogChange.CreateIndex(exchange.table(), index));
  }

  private CompletableFuture<HttpResponse> drop(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    return routes.change(
        exchange, new CatalogChange.DropIndex(exchange.table(), exchange.path("index")));
  }

  private CompletableFuture<HttpResponse> query(ReceivedHttpRequest exchange) {
    // Without a misspelt condition everything would be found.
    exchange.refuseOtherParameters();
    PageParameters parameters = PageParameters.of(exchange);
    Object from = bound(exchange, "from");
    // No text is before an empty one, so that nothing would be found.
    Object to = exchange.given("to") == null ? null : bound(exchange, "to");
    IndexRange range =
        ApiException.reading(
            () -> IndexRange.between(exchange.path("index"), equal(exchange), from, to));
    Call.Query query =
        new Call.Query(exchange.table(), range, parameters.page(), ItemRoutes.terms(exchange));
    return routes.answer(
        exchange,
        SelectiveRead.of(query, parameters.selection()),
        Reply.Queried.class,
        found -> parameters.response(found.rows(), found.resume()));
  }

  /// Returns a bound of the range. The clients of release 0.5.0 send it as a JSON array.
  private static @Nullable Object bound(ReceivedHttpRequest exchange, String name) {
    if (!exchange.hasQuery(name)) {
      return null;
    }
    String text = exchange.query(name);
    if (!isJsonArray(text)) {
      return IndexValues.parse(text);
    }
    List<Object> values = JsonRequests.scalars(name, Bytes.utf8(text).toByteArray());
    if (values.size() != 1) {
      throw ApiException.invalid(
          Text.format(
              "'%s' has %d values, but a range applies to one field; specify the fields before it"
                  + " with 'equal'",
              name, values.size()));
    }
    return values.getFirst();
  }

  private static boolean isJsonArray(String text) {
    return text.startsWith("[") && JsonSyntax.isReadable(Bytes.utf8(text));
  }

  /// One value, or a JSON list of several.
  private static List<?> equal(ReceivedHttpRequest exchange) {
    if (!exchange.hasQuery("equal")) {
      return List.of();
    }
    String text = exchange.query("equal");
    return text.startsWith("[")
        ? JsonRequests.scalars("equal", Bytes.utf8(text).toByteArray())
        : List.of(IndexValues.parse(text));
  }
}
