package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import dev.gamut.backup.item.ItemJsonFormat;
import dev.gamut.base.Bytes;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayCallRules;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.GatewayRetryDetector;
import dev.gamut.gateway.IdempotencyKey;
import dev.gamut.gateway.SiteConfinementHeader;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limit;
import dev.gamut.model.Limits;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Refusal;
import dev.gamut.model.Value;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.JsonNode;

/// Serves the routes that read and write items: single items, scans, batches and transactions.
final class ItemRoutes {
  private static final String ITEM = "/v1/tables/{table}/items/{key}";

  /// The maximum body size of a write of one item: the largest value plus a margin.
  private static final long BODY_MAX = Limits.VALUE_SIZE_MAX + (64 << 10);

  /// The memory that a read reserves for its response in advance. The value's actual size is
  /// reserved when the reply arrives.
  private static final long READ_BYTES = 4 << 10;

  /// The memory reserved for the response to a write.
  private static final long WRITTEN_BYTES = 4 << 10;

  /// The maximum body size of a compare-and-set, which has two values. Base64 enlarges each by a
  /// third.
  private static final long SWAP_BODY_MAX = 3L * Limits.VALUE_SIZE_MAX + (64 << 10);

  private static final String[] WRITE_HEADERS = {
    ReceivedHttpRequest.TIMEOUT,
    ReceivedHttpRequest.PRIORITY,
    ReceivedHttpRequest.SESSION,
    ReceivedHttpRequest.OPERATION,
    IdempotencyKey.HEADER,
    GatewayRetryDetector.HEADER,
    ReceivedHttpRequest.LOWEST
  };
  private static final long BATCH_BODY_MAX = 8L << 20;

  /// The maximum body size of a transaction. It is twice the limit on its data, because base64
  /// enlarges values by a third, and JSON escapes by more.
  private static final long TRANSACTION_BODY_MAX = 2L * Limits.TRANSACTION_SIZE_MAX;

  /// The memory reserved for the response to a batch, excluding values. It allows for a version or
  /// an error message for each item.
  private static final long BATCH_ANSWER_BYTES = 256 << 10;

  private final HttpRoutePipeline routes;

  ItemRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.of(HttpMethod.GET, ITEM, this::get)
            .withQuery("sort", "encoding", "level")
            .withHeaders(
                ReceivedHttpRequest.TIMEOUT,
                ReceivedHttpRequest.PRIORITY,
                ReceivedHttpRequest.SESSION,
                HttpWritePrecondition.MATCH,
                HttpWritePrecondition.NONE_MATCH)
            .withAnswer(READ_BYTES),
        write(HttpMethod.PUT, this::put).withQuery(writeQuery("ttl")).withBody(BODY_MAX),
        write(HttpMethod.PATCH, this::change).withBody(BODY_MAX),
        write(HttpMethod.DELETE, this::delete),
        HttpEndpoint.of(HttpMethod.POST, ITEM + "/compare-and-set", this::compareAndSet)
            .withQuery(writeQuery())
            .withHeaders(WRITE_HEADERS)
            .withBody(SWAP_BODY_MAX)
            .withAnswer(WRITTEN_BYTES),
        scanEndpoint(),
        HttpEndpoint.of(HttpMethod.POST, "/v1/tables/{table}/batch/get", this::batchGet)
            .withQuery("level")
            .withHeaders(
                ReceivedHttpRequest.TIMEOUT,
                ReceivedHttpRequest.PRIORITY,
                ReceivedHttpRequest.SESSION)
            .withBody(BATCH_BODY_MAX)
            .withAnswer(BATCH_ANSWER_BYTES),
        HttpEndpoint.of(HttpMethod.POST, "/v1/tables/{table}/batch/put", this::batchPut)
            .withHeaders(writeHeaders(SiteConfinementHeader.HEADER))
            .withBody(BATCH_BODY_MAX)
            .withAnswer(BATCH_ANSWER_BYTES),
        new ReadAllRoutes(routes).endpoint(),
        new RangeDeleteRoutes(routes).endpoint(),
        HttpEndpoint.of(HttpMethod.POST, "/v1/transactions", this::transact)
            .withHeaders(WRITE_HEADERS)
            .withBody(TRANSACTION_BODY_MAX)
            .withAnswer(WRITTEN_BYTES));
  }

  private HttpEndpoint scanEndpoint() {
    return HttpEndpoint.of(HttpMethod.GET, "/v1/tables/{table}/items", this::scan)
        .withQuery(
            "prefix",
            "from",
            "to",
            "within",
            "sort",
            "sort-from",
            "sort-to",
            "encoding",
            "descending",
            "where",
            "select",
            "count",
            "limit",
            "token",
            "level")
        .withHeaders(
            ReceivedHttpRequest.TIMEOUT, ReceivedHttpRequest.PRIORITY, ReceivedHttpRequest.SESSION)
        .withAnswer(Limits.PAGE_SIZE_MAX);
  }

  /// Returns the endpoints that [FastPath] serves too. Their handlers must not use
  /// [ReceivedHttpRequest#context].
  List<HttpEndpoint> fastEndpoints() {
    return endpoints().stream()
        .filter(endpoint -> endpoint.path().equals(ITEM) && endpoint.method() != HttpMethod.PATCH)
        .toList();
  }

  private static HttpEndpoint write(HttpMethod method, HttpRoutePipeline.Handler handler) {
    return HttpEndpoint.of(method, ITEM, handler)
        .withQuery(writeQuery())
        .withHeaders(
            writeHeaders(
                SiteConfinementHeader.HEADER,
                ReceivedHttpRequest.CONTEXT,
                HttpWritePrecondition.MATCH,
                HttpWritePrecondition.NONE_MATCH))
        .withAnswer(WRITTEN_BYTES);
  }

  private static String[] writeQuery(String... additional) {
    Stream<String> common = Stream.of("sort", "encoding", "fenced-by");
    Stream<String> extensions = Stream.of(WriteExtensions.IF_FIELDS, WriteExtensions.RETURNING);
    return Stream.of(common, Stream.of(additional), extensions)
        .flatMap(names -> names)
        .toArray(String[]::new);
  }

  private static String[] writeHeaders(String... additional) {
    return Stream.concat(Stream.of(WRITE_HEADERS), Stream.of(additional)).toArray(String[]::new);
  }

  static ReadTerms terms(ReceivedHttpRequest exchange) {
    return GatewayClient.terms(exchange.query("level"), exchange.timeoutNanos());
  }

  private CompletableFuture<HttpResponse> get(ReceivedHttpRequest exchange) {
    Call call = new Call.Get(exchange.table(), exchange.key(), terms(exchange));
    return routes.answer(exchange, call, Reply.Read.class, read -> found(exchange, read.item()));
  }

  private static HttpResponse found(ReceivedHttpRequest exchange, @Nullable Item item) {
    if (item == null) {
      return JsonResponses.error(
          ApiError.of(Refusal.NOT_FOUND, "item not found in table '" + exchange.table() + "'"));
    }
    return item.siblings().size() == 1 ? single(exchange, item) : several(item);
  }

  private static HttpResponse single(ReceivedHttpRequest exchange, Item item) {
    Value value = item.single().value();
    Version version = item.single().version();
    if (!exchange.isWanted(version.token())) {
      return JsonResponses.error(ApiError.rejected(version));
    }
    boolean isDocument = ItemJsonFormat.API.isDocument(value);
    boolean isKnown = exchange.isKnown(version.token());
    ResponseHeadersBuilder headers =
        ResponseHeaders.builder(isKnown ? HttpStatus.NOT_MODIFIED : HttpStatus.OK)
            .contentType(isDocument ? MediaType.JSON : MediaType.OCTET_STREAM)
            .set(HttpHeaderNames.ETAG, JsonResponses.etag(version));
    if (!item.context().isEmpty()) {
      headers.set(ReceivedHttpRequest.CONTEXT, Context.of(item).token());
    }
    if (item.single().deadlineMillis() != Long.MAX_VALUE) {
      headers.set(ReceivedHttpRequest.EXPIRES, ItemJsonFormat.expires(item.single()));
    }
    return isKnown
        ? HttpResponse.of(headers.build())
        : HttpResponse.of(headers.build(), HttpData.wrap(value.bytes().toByteArray()));
  }

  /// Returns `300 Multiple Choices` with all concurrent values (siblings) of an item, so that the
  /// caller cannot mistake one of them for the only value.
  private static HttpResponse several(Item item) {
    ResponseHeaders headers =
        ResponseHeaders.builder(HttpStatus.MULTIPLE_CHOICES)
            .contentType(MediaType.JSON)
            .set(ReceivedHttpRequest.CONTEXT, Context.of(item).token())
            .build();
    return HttpResponse.of(headers, JsonResponses.json(json -> JsonResponses.write(json, item)));
  }

  private CompletableFuture<HttpResponse> put(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    BodyType type = BodyType.of(exchange.request().headers().contentType());
    byte[] body = exchange.body();
    ApiException.require(Limit.VALUE, body.length);
    Value plain = new Value(type.kind(), Bytes.wrap(body));
    String ttl = exchange.given("ttl");
    Value value = ttl == null ? plain : plain.expiringAfter(JsonRequests.ttl(ttl));
    String table = exchange.table();
    Key key = exchange.key();
    return write(
        exchange,
        HttpWritePrecondition.of(exchange),
        null,
        type.note(plain.bytes()),
        (condition, timeout) -> new Call.Put(table, key, value, condition, timeout));
  }

  private CompletableFuture<HttpResponse> change(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    BodyType.requireChange(exchange.request().headers().contentType());
    DocumentChange change = ChangeJson.read(exchange.body());
    String table = exchange.table();
    Key key = exchange.key();
    return write(
        exchange,
        HttpWritePrecondition.of(exchange),
        change,
        "",
        (condition, timeout) ->
            new Call.Update(table, key, change, condition, WriteTerms.within(timeout)));
  }

  private CompletableFuture<HttpResponse> delete(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    String table = exchange.table();
    Key key = exchange.key();
    return write(
        exchange,
        HttpWritePrecondition.of(exchange),
        null,
        "",
        (condition, timeout) -> new Call.Delete(table, key, condition, timeout));
  }

  private CompletableFuture<HttpResponse> compareAndSet(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    JsonNode body = JsonRequests.object(exchange.body(), 0);
    JsonRequests.allow(body, List.of("expected", "value", "ttl"));
    if (!body.has("expected") || !body.has("value")) {
      throw ApiException.invalid("'expected' and 'value' are both required");
    }
    Condition expected = new Condition.ValueIs(JsonRequests.value(body.get("expected")));
    Value value = JsonRequests.kept(body, JsonRequests.value(body.get("value")));
    String table = exchange.table();
    Key key = exchange.key();
    return write(
        exchange,
        new HttpWritePrecondition(expected, null),
        null,
        "",
        (condition, timeout) -> new Call.Put(table, key, value, condition, timeout));
  }

  /// Builds the call for a write, given its condition and remaining timeout.
  private interface Write {
    Call.ItemWrite call(Condition condition, long timeoutNanos);
  }

  /// Executes a write under the request's precondition, and responds with the new version.
  ///
  /// @param change null for a put or delete
  /// @param note a hint to include in a successful response; empty for none
  private CompletableFuture<HttpResponse> write(
      ReceivedHttpRequest exchange,
      HttpWritePrecondition precondition,
      @Nullable DocumentChange change,
      String note,
      Write plain) {
    WriteExtensions extensions = WriteExtensions.of(exchange);
    Write write = (condition, left) -> extensions.applyTo(plain.call(condition, left));
    if (precondition.allows() != null && exchange.operationId() != null) {
      throw ApiException.invalid(
          "a write with Gamut-Operation-Id allows only one version in If-Match, or * in"
              + " If-None-Match: with several, a retry could be a different write");
    }
    long timeout = exchange.timeoutNanos();
    return routes.answer(
        exchange,
        write.call(precondition.first(), timeout),
        attempt(exchange, precondition, precondition.first(), write, System.nanoTime() + timeout),
        Reply.class,
        reply -> extensions.response(reply, change, note));
  }

  private CompletableFuture<Reply> attempt(
      ReceivedHttpRequest exchange,
      HttpWritePrecondition precondition,
      Condition condition,
      Write write,
      long deadlineNanos) {
    long left = deadlineNanos - System.nanoTime();
    Call call = write.call(JsonRequests.fenced(exchange, condition), Math.max(1, left));
    return routes
        .ask(exchange, named(exchange, call))
        .thenCompose(
            reply -> {
              Condition next =
                  reply instanceof Reply.Written(Outcome.Rejected(Version current), _)
                      ? precondition.after(condition, current)
                      : null;
              return next == null
                  ? CompletableFuture.completedFuture(reply)
                  : attempt(exchange, precondition, next, write, deadlineNanos);
            });
  }

  static Call named(ReceivedHttpRequest exchange, Call write) {
    OperationId name = exchange.operationId();
    return name == null ? write : new Call.Named(write, name);
  }

  private CompletableFuture<HttpResponse> scan(ReceivedHttpRequest exchange) {
    ScanRange range = range(exchange);
    PageParameters parameters = PageParameters.of(exchange);
    Call.Scan scan = new Call.Scan(exchange.table(), range, parameters.page(), terms(exchange));
    return routes.answer(
        exchange,
        SelectiveRead.of(scan, parameters.selection()),
        Reply.Page.class,
        found -> parameters.response(found.rows(), found.resume()));
  }

  static PageRequest page(ReceivedHttpRequest exchange) {
    int limit = limit(exchange, Limits.PAGE_COUNT_MAX);
    String token = exchange.given("token");
    return new PageRequest(limit, Limits.PAGE_SIZE_MAX, token == null ? null : token(token));
  }

  /// Returns the page size from the query parameter `limit`, or the default. Rejects a value
  /// outside the range from 1 to `most`.
  static int limit(ReceivedHttpRequest exchange, int most) {
    String asked = exchange.given("limit");
    long limit =
        asked == null
            ? GatewayCallRules.PAGE_COUNT_DEFAULT
            : ReceivedHttpRequest.number("limit", asked);
    if (limit < 1 || limit > most) {
      throw ApiException.invalid(Text.format("limit is %d, but must be from 1 to %d", limit, most));
    }
    return (int) limit;
  }

  private static Bytes token(String text) {
    return ApiException.reading(
        "token is not a valid scan token: ", () -> Bytes.wrap(Base64.getUrlDecoder().decode(text)));
  }

  static ScanRange range(ReceivedHttpRequest exchange) {
    boolean hasPrefix = exchange.hasQuery("prefix");
    boolean hasBetween = exchange.hasQuery("from") || exchange.hasQuery("to");
    String within = exchange.given("within");
    if ((hasPrefix ? 1 : 0) + (hasBetween ? 1 : 0) + (within == null ? 0 : 1) > 1) {
      throw ApiException.invalid("specify only one of prefix, from and to, or within");
    }
    for (String name : List.of("sort", "sort-from", "sort-to")) {
      if (within == null && !exchange.query(name).isEmpty()) {
        throw ApiException.invalid(
            "the parameter "
                + name
                + " requires the parameter within: a scan can filter by sort key only"
                + " within one partition key");
      }
    }
    if (hasPrefix) {
      return new ScanRange.Prefix(exchange.bytes("prefix", exchange.query("prefix")));
    }
    if (within != null) {
      return GatewayCallRules.within(
          exchange.bytes("within", within),
          exchange.bytes("sort", exchange.query("sort")),
          exchange.bytes("sort-from", exchange.query("sort-from")),
          exchange.bytes("sort-to", exchange.query("sort-to")));
    }
    if (!hasBetween) {
      return new ScanRange.All();
    }
    Bytes to = exchange.bytes("to", exchange.query("to"));
    return GatewayCallRules.between(exchange.bytes("from", exchange.query("from")), to);
  }

  static void page(JsonGenerator json, List<Reply.Row> rows, @Nullable Bytes resume) {
    JsonResponses.list(
        json,
        "items",
        rows,
        (_, row) -> {
          JsonResponses.write(json, row.key());
          JsonResponses.write(json, row.item());
        });
    token(json, resume);
  }

  static void token(JsonGenerator json, @Nullable Bytes resume) {
    if (resume == null) {
      json.writeNullProperty("token");
    } else {
      json.writeStringProperty(
          "token", Base64.getUrlEncoder().withoutPadding().encodeToString(resume.toByteArray()));
    }
  }

  private CompletableFuture<HttpResponse> batchGet(ReceivedHttpRequest exchange) {
    JsonNode body = JsonRequests.object(exchange.body(), Limits.BATCH_COUNT_MAX);
    JsonRequests.allow(body, List.of("keys"));
    var keys = JsonRequests.list(body, "keys").stream().map(JsonRequests::key).toList();
    Call.GetMany call = new Call.GetMany(exchange.table(), keys, terms(exchange));
    return routes.answer(
        exchange,
        routes.client().readMany(call, exchange.place()),
        Reply.Many.class,
        ItemRoutes::many);
  }

  private CompletableFuture<HttpResponse> batchPut(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    JsonNode body = JsonRequests.object(exchange.body(), Limits.BATCH_COUNT_MAX);
    JsonRequests.allow(body, List.of("items"));
    List<Call.Entry> entries = new ArrayList<>();
    for (JsonNode item : JsonRequests.list(body, "items")) {
      if (!item.isObject()) {
        throw ApiException.invalid("an element of 'items' is not an object");
      }
      JsonRequests.allow(
          item,
          List.of(
              "key",
              "keyBase64",
              "sort",
              "sortBase64",
              "document",
              "text",
              "base64",
              "ifAbsent",
              "ifPresent",
              "ifVersion",
              "context",
              "fencedBy",
              "ttl"));
      Value kept = JsonRequests.kept(item, JsonRequests.value(item));
      entries.add(new Call.Entry(JsonRequests.key(item), kept, JsonRequests.condition(item)));
    }
    Call call =
        named(exchange, new Call.PutMany(exchange.table(), entries, exchange.timeoutNanos()));
    IntFunction<@Nullable Call> put =
        i -> {
          Call.Entry entry = entries.get(i);
          return new Call.Put(
              exchange.table(),
              entry.key(),
              entry.value(),
              entry.condition(),
              exchange.timeoutNanos());
        };
    return routes.answer(exchange, call, Reply.Many.class, many -> many(many, put));
  }

  private CompletableFuture<HttpResponse> transact(ReceivedHttpRequest exchange) {
    exchange.refuseOtherParameters();
    Call call =
        TransactionJson.read(
            exchange.body(),
            routes.client().ranges(exchange.request().headers()),
            exchange.timeoutNanos());
    return routes.answer(
        exchange,
        named(exchange, call),
        Reply.Written.class,
        written -> JsonResponses.ok(json -> one(json, null, written)));
  }

  /// Returns the response to a batch. Its status is always 200, because each item has its own
  /// result or error.
  static HttpResponse many(Reply.Many many) {
    return many(many, _ -> null);
  }

  /// @param calls returns the call whose condition explains the failure of the item at an index
  private static HttpResponse many(Reply.Many many, IntFunction<@Nullable Call> calls) {
    List<Integer> indexes = IntStream.range(0, many.replies().size()).boxed().toList();
    return JsonResponses.ok(
        json ->
            JsonResponses.list(
                json,
                "results",
                indexes,
                (item, i) -> one(item, calls.apply(i), many.replies().get(i))));
  }

  private static void one(JsonGenerator json, @Nullable Call call, Reply reply) {
    ApiError error = ApiError.ofCall(call, reply);
    if (error != null) {
      JsonResponses.write(json, error);
    } else {
      json.writeStringProperty("outcome", "done");
      if (reply instanceof Reply.Written(Outcome.Applied(var version), _)) {
        json.writeStringProperty("version", version.token());
      } else if (reply instanceof Reply.Read(Item item, _)) {
        json.writeBooleanProperty("found", item != null);
        if (item != null) {
          JsonResponses.write(json, item);
        }
      }
    }
  }
}
