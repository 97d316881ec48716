package dev.gamut.gateway.http;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.Bytes;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ApiFormats;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.GatewayRequest;
import dev.gamut.gateway.IdempotencyKey;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.gateway.http.HttpWritePrecondition.EntityTags;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Refusal;
import dev.gamut.rpc.RoundTripEstimate;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A fully received HTTP request, with the accessors that all routes share.
///
/// @param armeriaContext null on the fast path, which serves only [ItemRoutes#fastEndpoints]
/// @param pathParameters the values of the placeholders in the endpoint's path
/// @param place the request's memory reservation
/// @param endpoint the matched endpoint; only the parameters and headers that it declares may be
///   read
/// @param roundTripNanos see [GatewayClient#roundTripNanos]
record ReceivedHttpRequest(
    GatewayRequest request,
    @Nullable ServiceRequestContext armeriaContext,
    Map<String, String> pathParameters,
    HttpData content,
    RequestMemoryLimiter.Reservation place,
    HttpRequestTarget target,
    HttpEndpoint endpoint,
    long roundTripNanos) {
  static final String TIMEOUT = "gamut-timeout-millis";
  static final String PRIORITY = "gamut-priority";
  static final String SESSION = "gamut-session";
  static final String OPERATION = "gamut-operation-id";
  static final String LOWEST = "gamut-lowest-unfinished";
  static final String CONTEXT = "gamut-context";
  static final String EXPIRES = "gamut-expires";
  static final String IGNORED = "gamut-ignored-parameters";

  /// The standard headers about the format of a body, which a handler may read although its
  /// endpoint does not declare them.
  private static final List<String> OF_BODIES = List.of("content-encoding", "accept");

  /// The name of WebDAV's header for conditional requests (RFC 4918 §10.4).
  private static final String DAV_CONDITION = "if";

  /// The index of the key among the segments of the path `/v1/tables/{table}/items/{key}`.
  private static final int KEY_SEGMENT = 4;

  ReceivedHttpRequest(
      ServiceRequestContext context,
      AggregatedHttpRequest request,
      RequestMemoryLimiter.Reservation place,
      HttpEndpoint endpoint,
      long roundTripNanos) {
    this(
        GatewayRequest.of(context),
        context,
        context.pathParams(),
        request.content(),
        place,
        new HttpRequestTarget(DotSegments.unmask(context.rawPath())),
        endpoint,
        roundTripNanos);
  }

  ServiceRequestContext context() {
    return Objects.requireNonNull(armeriaContext, "the fast path has no Armeria context");
  }

  String table() {
    return path("table");
  }

  /// Returns the value of a placeholder in the endpoint's path, or an empty string if there is
  /// none.
  String path(String name) {
    return pathParameters.getOrDefault(name, "");
  }

  /// Returns the item's key: the partition key from the path, and the sort key from the query
  /// parameter `sort`.
  Key key() {
    return new Key(
        bytes("key", target.segment("the key", KEY_SEGMENT)), bytes("sort", query("sort")));
  }

  /// Converts a key in the request to bytes: as UTF-8, or from base64url if the request has
  /// `encoding=base64url`, which allows binary keys.
  Bytes bytes(String name, String text) {
    return switch (query("encoding")) {
      case "" -> Bytes.utf8(text);
      case "base64url" ->
          ApiException.reading(
              name + " is not base64url: ", () -> Bytes.wrap(Base64.getUrlDecoder().decode(text)));
      default -> throw ApiException.invalid("the only supported encoding is base64url");
    };
  }

  /// Returns a query parameter, or an empty string if it is absent.
  String query(String name) {
    String value = parameter(name);
    return value == null ? "" : value;
  }

  /// Returns a query parameter, or null if it is absent. An empty value is rejected, because it
  /// usually comes from an unset variable and must not be mistaken for an omitted parameter.
  @Nullable String given(String name) {
    String value = parameter(name);
    if (value != null && value.isEmpty()) {
      throw ApiException.invalid(name + " is empty: specify a value or omit it");
    }
    return value;
  }

  /// Returns whether the request has an operation ID, even if its route does not declare one.
  boolean hasOperationId() {
    return request.headers().contains(OPERATION);
  }

  boolean hasQuery(String name) {
    return parameter(name) != null;
  }

  private @Nullable String parameter(String name) {
    assert endpoint.query().contains(name) : endpoint.path() + " does not declare " + name;
    return target.parameter(name);
  }

  /// Rejects a request that has one of these query parameters twice.
  void refuseRepeated(String... names) {
    target.allowOnce(List.of(names));
  }

  /// Rejects a write with an unsupported parameter or header that would change its meaning, because
  /// the write would otherwise be executed without it. Other headers are ignored, including `Range`
  /// and `If-Modified-Since` (RFC 9110 §13.1.3, §14.2) and `Prefer` (RFC 7240).
  void refuseOtherParameters() {
    target.allowOnly(endpoint.query());
    if (request.headers().contains(IdempotencyKey.HEADER)
        && !endpoint.headers().contains(IdempotencyKey.HEADER)) {
      throw new ApiException(IdempotencyKey.unsupported());
    }
    if (request.headers().contains(HttpHeaderNames.CONTENT_RANGE)) {
      // RFC 9110 §14.5
      throw ApiException.invalid("content-range is not supported: send the entire body");
    }
    if (isConditionOfTime() || request.headers().contains(DAV_CONDITION)) {
      throw ApiException.invalid(
          "only the conditions If-Match and If-None-Match are supported: send the ETag from"
              + " a read in If-Match instead of If-Unmodified-Since or If");
    }
    for (String condition :
        List.of(HttpWritePrecondition.MATCH, HttpWritePrecondition.NONE_MATCH)) {
      if (!endpoint.headers().contains(condition) && request.headers().contains(condition)) {
        throw ApiException.invalid(
            condition
                + " is not supported for this request: omit it"
                + (endpoint.path().endsWith("/transactions")
                    ? "; set conditions on each item, such as \"ifAbsent\": true"
                    : ""));
      }
    }
  }

  /// Returns whether the request has an effective `If-Unmodified-Since` header. That header is
  /// ignored if it is not a valid date, or if `If-Match` is present (RFC 9110 §13.1.4).
  private boolean isConditionOfTime() {
    return !request.headers().contains(HttpWritePrecondition.MATCH)
        && request.headers().getTimeMillis(HttpHeaderNames.IF_UNMODIFIED_SINCE) != null;
  }

  /// Adds a response header that lists the query parameters that a read ignored, such as misspelled
  /// ones.
  HttpResponse tellIgnored(HttpResponse response) {
    String ignored = target.others(endpoint.query());
    return ignored.isEmpty()
        ? response
        : response.mapHeaders(headers -> headers.toBuilder().set(IGNORED, ignored).build());
  }

  @Nullable String header(String name) {
    return headers(name).isEmpty() ? null : headers(name).getFirst();
  }

  /// Returns the value of a list header, joining multiple lines with commas (RFC 9110 §5.3), or
  /// null if it is absent.
  @Nullable String list(String name) {
    return headers(name).isEmpty() ? null : String.join(", ", headers(name));
  }

  /// Returns whether a read's `If-Match` header accepts this version. A missing or malformed header
  /// accepts every version.
  boolean isWanted(String version) {
    EntityTags tags = tags(HttpWritePrecondition.MATCH);
    return tags == null || tags.hasStrongly(version);
  }

  /// Returns whether a read's `If-None-Match` header matches this version, which means that the
  /// caller already has it.
  boolean isKnown(String version) {
    EntityTags tags = tags(HttpWritePrecondition.NONE_MATCH);
    return tags != null && tags.hasWeakly(version);
  }

  private @Nullable EntityTags tags(String name) {
    String field = list(name);
    return field == null ? null : EntityTags.parse(field);
  }

  private List<String> headers(String name) {
    assert endpoint.headers().contains(name) || OF_BODIES.contains(name)
        : endpoint.path() + " does not declare " + name;
    return request.headers().getAll(name);
  }

  byte[] body() {
    String encoding = list("content-encoding");
    if (encoding != null && !encoding.equalsIgnoreCase("identity")) {
      throw ApiException.of(
          Refusal.UNSUPPORTED_ENCODING, "content-encoding %s is not supported", encoding);
    }
    return content.array();
  }

  /// Returns the request's timeout, or the default for operations on items and locks.
  long timeoutNanos() {
    return timeoutNanos(GatewayClient.TIMEOUT_NANOS_DEFAULT);
  }

  /// Returns the request's timeout, or the default for reading or changing the catalog.
  long changeTimeoutNanos() {
    return timeoutNanos(GatewayClient.CHANGE_TIMEOUT_NANOS_DEFAULT);
  }

  private long timeoutNanos(long defaultNanos) {
    String text = header(TIMEOUT);
    if (text == null) {
      return defaultNanos + RoundTripEstimate.PER_DEFAULT_TIMEOUT * roundTripNanos;
    }
    long millis = number(TIMEOUT, text);
    long most = TimeUnit.NANOSECONDS.toMillis(GatewayClient.TIMEOUT_NANOS_MAX);
    if (millis < 1 || millis > most) {
      throw ApiException.invalid(TIMEOUT + " is " + millis + ", but must be from 1 to " + most);
    }
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  static long number(String name, String text) {
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw ApiException.invalid(name + " is '" + text + "', not a number");
    }
  }

  /// Returns the operation ID that the caller supplied for a write, in the operation header or as
  /// an idempotency key. Returns null if there is none, and the gateway's client assigns one.
  @Nullable OperationId operationId() {
    String text = header(OPERATION);
    if (text == null) {
      return header(IdempotencyKey.HEADER) == null
          ? null
          : IdempotencyKey.parse(request.headers(), lowestUnfinished());
    }
    int dot = text.lastIndexOf('.');
    if (dot < 0) {
      throw ApiException.invalid(
          OPERATION
              + " is '"
              + text
              + "', but must be a client id, a dot and the write's sequence number");
    }
    return ApiFormats.operationId(
        text.substring(0, dot), number(OPERATION, text.substring(dot + 1)), lowestUnfinished());
  }

  private long lowestUnfinished() {
    String lowest = header(LOWEST);
    return lowest == null ? 0 : number(LOWEST, lowest);
  }
}
