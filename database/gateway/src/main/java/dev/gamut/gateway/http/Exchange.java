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
import dev.gamut.gateway.http.Precondition.EntityTags;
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
/// @param place what it holds of the memory for all requests
/// @param endpoint that it asks for; nothing else may be read of it
/// @param roundTripNanos see [GatewayClient#roundTripNanos]
record Exchange(
    GatewayRequest request,
    @Nullable ServiceRequestContext armeriaContext,
    Map<String, String> pathParameters,
    HttpData content,
    RequestMemoryLimiter.Reservation place,
    Target target,
    Endpoint endpoint,
    long roundTripNanos) {
  static final String TIMEOUT = "gamut-timeout-millis";
  static final String PRIORITY = "gamut-priority";
  static final String SESSION = "gamut-session";
  static final String OPERATION = "gamut-operation-id";
  static final String LOWEST = "gamut-lowest-unfinished";
  static final String CONTEXT = "gamut-context";
  static final String EXPIRES = "gamut-expires";
  static final String IGNORED = "gamut-ignored-parameters";

  /// Headers of HTTP that say what a body is, or should be.
  private static final List<String> OF_BODIES = List.of("content-encoding", "accept");

  /// The conditions of WebDAV (RFC 4918 §10.4).
  private static final String DAV_CONDITION = "if";

  /// Where the key stands in `/v1/tables/{table}/items/{key}`.
  private static final int KEY_SEGMENT = 4;

  Exchange(
      ServiceRequestContext context,
      AggregatedHttpRequest request,
      RequestMemoryLimiter.Reservation place,
      Endpoint endpoint,
      long roundTripNanos) {
    this(
        GatewayRequest.of(context),
        context,
        context.pathParams(),
        request.content(),
        place,
        new Target(context.rawPath()),
        endpoint,
        roundTripNanos);
  }

  ServiceRequestContext context() {
    return Objects.requireNonNull(armeriaContext, "the fast path has no Armeria context");
  }

  String table() {
    return path("table");
  }

  /// What stands in the path in the place of this name.
  String path(String name) {
    return pathParameters.getOrDefault(name, "");
  }

  /// The key in the path, with the sort key in the query.
  Key key() {
    return new Key(
        bytes("key", target.segment("the key", KEY_SEGMENT)), bytes("sort", query("sort")));
  }

  /// A key of the request, which may be in base64 for the sake of bytes that are no text.
  Bytes bytes(String name, String text) {
    return switch (query("encoding")) {
      case "" -> Bytes.utf8(text);
      case "base64url" ->
          ApiException.reading(
              name + " is not base64url: ", () -> Bytes.wrap(Base64.getUrlDecoder().decode(text)));
      default -> throw ApiException.invalid("the only supported encoding is base64url");
    };
  }

  /// Empty when it is not there.
  String query(String name) {
    String value = parameter(name);
    return value == null ? "" : value;
  }

  /// Null when it is not there. An empty one is refused: it is mostly a variable that is not set,
  /// and must not mean what leaving it out does, nor anything else.
  @Nullable String given(String name) {
    String value = parameter(name);
    if (value != null && value.isEmpty()) {
      throw ApiException.invalid(name + " is empty: specify a value or omit it");
    }
    return value;
  }

  boolean hasQuery(String name) {
    return parameter(name) != null;
  }

  private @Nullable String parameter(String name) {
    assert endpoint.query().contains(name) : endpoint.path() + " does not declare " + name;
    return target.parameter(name);
  }

  /// Refuses what the endpoint does not have and would change what a write means: it would be done
  /// without that. RFC 9110 has the other headers ignored here, `Range` and `If-Modified-Since` too
  /// (§13.1.3, §14.2), and RFC 7240 what `Prefer` says.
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
    for (String condition : List.of(Precondition.MATCH, Precondition.NONE_MATCH)) {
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

  /// Whether a write is to be done only if nothing has changed since some time. Beside `If-Match`
  /// that is ignored, and so is what is no time (RFC 9110 §13.1.4).
  private boolean isConditionOfTime() {
    return !request.headers().contains(Precondition.MATCH)
        && request.headers().getTimeMillis(HttpHeaderNames.IF_UNMODIFIED_SINCE) != null;
  }

  /// Names the parameters that had no effect, such as misspelt ones, in the answer to a read.
  HttpResponse tellIgnored(HttpResponse response) {
    String ignored = target.others(endpoint.query());
    return ignored.isEmpty()
        ? response
        : response.mapHeaders(headers -> headers.toBuilder().set(IGNORED, ignored).build());
  }

  @Nullable String header(String name) {
    return headers(name).isEmpty() ? null : headers(name).getFirst();
  }

  /// A header that is a list, which may come in several lines (RFC 9110 §5.3); null when it is not
  /// there.
  @Nullable String list(String name) {
    return headers(name).isEmpty() ? null : String.join(", ", headers(name));
  }

  /// Whether `If-Match` of a read allows this version. What cannot be read there asks for nothing.
  boolean isWanted(String version) {
    EntityTags tags = tags(Precondition.MATCH);
    return tags == null || tags.hasStrongly(version);
  }

  /// Whether a read is for a caller who has this version, as `If-None-Match` says.
  boolean isKnown(String version) {
    EntityTags tags = tags(Precondition.NONE_MATCH);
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

  /// Time left for a read or write of items or locks.
  long timeoutNanos() {
    return timeoutNanos(GatewayClient.TIMEOUT_NANOS_DEFAULT);
  }

  /// Time left for a change of the catalog, or a look at it.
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

  /// What the caller calls its write; null when it leaves that to the node.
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
