package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayIndexes;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.IndexValues;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Limits;
import dev.gamut.model.SynchronousIndex;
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
  private static final String WAIT = "waitMillis";

  private final HttpRoutePipeline routes;

  IndexRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.operation(HttpMethod.GET, INDEXES, this::list),
        HttpEndpoint.operation(HttpMethod.POST, INDEXES, this::create).withQuery(WAIT),
        HttpEndpoint.operation(HttpMethod.GET, INDEX, this::describe).withQuery(WAIT),
        HttpEndpoint.operation(HttpMethod.GET, INDEX + "/duplicates", this::duplicates)
            .withQuery("limit", "token")
            .withAnswer(Limits.PAGE_SIZE_MAX),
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
    return HttpRoutePipeline.answer(
        exchange,
        routes.indexes(exchange).list(),
        found -> JsonResponses.ok(json -> write(json, found.indexes())));
  }

  private CompletableFuture<HttpResponse> describe(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    return HttpRoutePipeline.answer(
        exchange,
        routes.indexes(exchange).describe(exchange.path("index"), waitNanos(exchange, 0)),
        found -> JsonResponses.ok(json -> write(json, found)));
  }

  private static long waitNanos(ReceivedHttpRequest exchange, long defaultMillis) {
    String given = exchange.given(WAIT);
    return GatewayIndexes.waitNanos(
        WAIT, given == null ? defaultMillis : ReceivedHttpRequest.number(WAIT, given));
  }

  static void write(JsonGenerator json, List<GatewayIndexes.Description> indexes) {
    JsonResponses.list(json, "indexes", indexes, IndexRoutes::write);
  }

  private static void write(JsonGenerator json, GatewayIndexes.Description described) {
    json.writeStringProperty("name", described.index().name());
    json.writePOJOProperty("fields", described.index().fields());
    json.writeStringProperty("scope", described.index().scope().label());
    if (described.state() != null) {
      json.writeBooleanProperty("synchronous", true);
      json.writeBooleanProperty("unique", described.isUnique());
    }
    writeState(json, described);
  }

  private static void writeState(JsonGenerator json, GatewayIndexes.Description described) {
    if (described.state() != null) {
      json.writeStringProperty("state", described.state().label());
    }
    IndexStatus build = described.build();
    if (build != null) {
      json.writeNumberProperty("indexed", build.documents());
      json.writeNumberProperty("percent", build.percent());
    }
  }

  private CompletableFuture<HttpResponse> create(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    JsonNode body = JsonRequests.object(exchange.body(), Limits.INDEX_FIELD_COUNT_MAX);
    JsonRequests.allow(body, List.of("name", "fields", "scope", "synchronous", "unique"));
    IndexSpec index = index(body);
    boolean isUnique = JsonRequests.flag(body, "unique");
    boolean isSynchronous =
        body.has("synchronous") ? JsonRequests.flag(body, "synchronous") : isUnique;
    if (isUnique && !isSynchronous) {
      throw ApiException.invalid("a unique index is synchronous: omit 'synchronous'");
    }
    if (!isSynchronous) {
      if (exchange.hasQuery(WAIT)) {
        throw ApiException.invalid(WAIT + " requires a synchronous or unique index");
      }
      return routes.change(exchange, new CatalogChange.CreateIndex(exchange.table(), index));
    }
    if (body.has("scope") && index.scope() != IndexSpec.Scope.GLOBAL) {
      throw ApiException.invalid("a synchronous or unique index is global: omit 'scope'");
    }
    long waitNanos = waitNanos(exchange, GatewayIndexes.WAIT_MILLIS_MAX);
    return HttpRoutePipeline.answer(
        exchange,
        routes.indexes(exchange).create(index, isUnique, () -> waitNanos),
        IndexRoutes::created);
  }

  private static IndexSpec index(JsonNode body) {
    List<String> fields = new ArrayList<>();
    for (JsonNode field : JsonRequests.list(body, "fields")) {
      if (!field.isString()) {
        throw ApiException.invalid("an element of 'fields' is not a string");
      }
      fields.add(field.stringValue());
    }
    String scope = body.has("scope") ? JsonRequests.text(body, "scope") : "";
    return ApiException.reading(
        () ->
            new IndexSpec(JsonRequests.text(body, "name"), fields)
                .with(scope.isEmpty() ? IndexSpec.Scope.LOCAL : IndexSpec.Scope.parse(scope)));
  }

  private static HttpResponse created(GatewayIndexes.Description index) {
    return HttpResponse.of(
        index.state() == SynchronousIndex.State.READY ? HttpStatus.OK : HttpStatus.ACCEPTED,
        MediaType.JSON,
        JsonResponses.json(
            json -> {
              json.writeStringProperty("outcome", "done");
              writeState(json, index);
            }));
  }

  private CompletableFuture<HttpResponse> duplicates(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    return HttpRoutePipeline.answer(
        exchange,
        routes.indexes(exchange).duplicates(exchange.path("index"), ItemRoutes.page(exchange)),
        page ->
            JsonResponses.ok(
                json -> {
                  JsonResponses.list(json, "duplicates", page.duplicates(), IndexRoutes::write);
                  ItemRoutes.token(json, page.resume());
                }));
  }

  private static void write(JsonGenerator json, IndexDuplicate duplicate) {
    json.writePOJOProperty("values", duplicate.values());
    JsonResponses.list(json, "keys", duplicate.keys(), JsonResponses::write);
    json.writeBooleanProperty("moreKeys", duplicate.hasMoreKeys());
    json.writeBooleanProperty("oversized", duplicate.isOversized());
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
