package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.RequestTarget;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.FastResponse;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.gateway.grpc.FastGrpc;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Serves the usual gets, puts and deletes of HTTP and gRPC without Armeria, whose machinery costs
/// several times more per request than the database operation.
///
/// [Http1FastPath] and [Http2FastPath] take a request from Netty's codec and offer it here. It is
/// accepted only if it is small, arrives without a pause, and passes all [Filters] and the memory
/// limit immediately. Every other request goes to Armeria unchanged, before anything was done for
/// it. So this class decides nothing itself: Armeria's path rejects requests and waits for slow
/// ones, and both paths call the same filters, handlers and error mapping.
///
/// Armeria still owns the port, TLS, protocol negotiation and shutdown. It also serves a request
/// if:
///
/// - its body is larger than 16 KiB, chunked or compressed, or pauses for more than 10 ms;
/// - it has an `Origin`, `Expect` or `Upgrade` header, or closes its connection;
/// - its path, gRPC message or timeout is malformed, or its timeout exceeds 100 seconds;
/// - the process has just resumed from a pause;
/// - Armeria has seen no request on its connection for 10 seconds, which resets its idle timer.
///
/// An HTTP/2 response that its client does not read is reset after 310 seconds. Armeria closes the
/// whole connection earlier if it has seen no request on it for 130 seconds.
///
/// An Armeria decorator does not apply to this path, so add its check to [Filters]. Add new
/// behavior of item requests to `FastPathTest`, which sends each request through both paths and
/// compares the responses.
///
/// Thread-safe.
final class FastPath {
  static final int BODY_MAX = 16 << 10;

  /// How long the fast path waits for a body after the headers, which many clients send separately.
  /// If the body is later, Armeria serves the request.
  static final Duration BODY_DELAY_MAX = Duration.ofMillis(10);

  /// The interval after which a connection's next request goes to Armeria instead of the fast path,
  /// because Armeria closes connections on which it sees no requests.
  static final Duration UNNOTICED_MAX = Duration.ofSeconds(10);

  /// The longest request timeout that the fast path accepts. Armeria does not see these requests,
  /// so they must end before it closes their connection as idle.
  private static final long TIMEOUT_NANOS_MAX = TimeUnit.SECONDS.toNanos(100);

  private static final String TABLES = "/v1/tables/";
  private static final String ITEMS = "/items/";

  private final RequestMemoryLimiter memory;
  private final Filters filters;
  private final Map<HttpMethod, HttpEndpoint> endpoints = new EnumMap<>(HttpMethod.class);
  private final FastGrpc grpc;
  private final GatewayClient client;
  private final BooleanSupplier isGrpcReady;
  private final LongAdder served = new LongAdder();
  private volatile boolean isEnabled = true;
  private volatile boolean isStopping;
  private volatile Timeouts timeouts = Timeouts.DEFAULT;

  /// The timeouts of the fast path.
  ///
  /// @param unnoticed the interval after which a connection's next request goes to Armeria, to
  ///   reset its idle timer
  ///
  /// @param unread the time after which the stream of an unread HTTP/2 response is reset
  record Timeouts(Duration unnoticed, Duration unread) {
    static final Timeouts DEFAULT = new Timeouts(UNNOTICED_MAX, HttpGateway.TIME_MAX);
  }

  /// The checks that precede every request, which Armeria runs as decorators.
  ///
  /// @param signIn null on a node without TLS, which authenticates no caller
  record Filters(
      LostNodeFilter lost,
      @Nullable SignIn signIn,
      WebPageFilter webPages,
      RequestsAfterPause pauses) {}

  /// @param isGrpcReady whether the gRPC classes are loaded, which must not delay an event loop
  FastPath(
      HttpRoutePipeline routes,
      RequestMemoryLimiter memory,
      Filters filters,
      BooleanSupplier isGrpcReady) {
    this.memory = memory;
    this.filters = filters;
    this.isGrpcReady = isGrpcReady;
    client = routes.client();
    grpc = new FastGrpc(client, TIMEOUT_NANOS_MAX);
    new ItemRoutes(routes).fastEndpoints().forEach(each -> endpoints.put(each.method(), each));
  }

  /// Lets tests send the same request through both paths.
  void setEnabled(boolean enabled) {
    isEnabled = enabled;
  }

  /// Starts the shutdown: each HTTP/1.1 connection is closed after its next response, whether the
  /// fast path or Armeria sends it.
  void beginShutdown() {
    isStopping = true;
  }

  boolean isStopping() {
    return isStopping;
  }

  Timeouts timeouts() {
    return timeouts;
  }

  /// Lets tests reach the timeouts without waiting for minutes.
  void setTimeouts(Timeouts changed) {
    timeouts = changed;
  }

  /// Returns the number of requests that have taken the fast path.
  long served() {
    return served.sum();
  }

  /// Returns whether a request is for a gRPC method of the fast path.
  boolean isGrpcCall(@Nullable HttpMethod method, String path) {
    return isEnabled
        && method == HttpMethod.POST
        && FastGrpc.hasMethod(path)
        && isGrpcReady.getAsBoolean();
  }

  /// Returns whether a request is for an item, with a path that routing would not normalize.
  boolean isItemRequest(@Nullable HttpMethod method, String path) {
    if (!isEnabled
        || method == null
        || !endpoints.containsKey(method)
        || !path.startsWith(TABLES)) {
      return false;
    }
    int at = TABLES.length();
    while (at < path.length() && isOfTableName(path.charAt(at))) {
      at++;
    }
    if (at == TABLES.length() || !path.startsWith(ITEMS, at)) {
      return false;
    }
    int key = at + ITEMS.length();
    boolean isQuery = false;
    for (at = key; at < path.length(); at++) {
      char c = path.charAt(at);
      isQuery |= c == '?';
      if (c <= ' ' || c > '~' || c == '#' || (isQuery ? at == key : c == '/')) {
        return false;
      }
    }
    return at > key && RequestTarget.forServer(path) != null;
  }

  private static boolean isOfTableName(char c) {
    return c < 0x80 && (Character.isLetterOrDigit(c) || c == '_' || c == '-' || c == '.');
  }

  /// Starts a request for which [#isGrpcCall] or [#isItemRequest] is true.
  ///
  /// @param send writes the response, on the connection's event loop
  /// @return null if nothing was started, and Armeria has to serve the request
  @Nullable FastRequest start(
      FastConnection connection, RequestHeaders headers, byte[] body, FastRequest.Sender send) {
    if (filters.lost().isLost()
        || filters.pauses().isAfterPause()
        || !filters.webPages().isFromProgram(headers)) {
      return null;
    }
    SignIn signIn = filters.signIn();
    String principal =
        signIn == null
            ? null
            : signIn.principal(headers, connection.channel(), connection.sslSession());
    RequestMemoryLimiter.Reservation place =
        signIn != null && principal == null ? null : memory.enter();
    if (place == null) {
      return null;
    }
    FastRequest request = new FastRequest(connection.channel(), headers, principal, place);
    CompletableFuture<FastResponse> response;
    try {
      place.received(body.length, HttpRoutePipeline.BODY_WEIGHT);
      response =
          headers.method() == HttpMethod.POST
              ? grpc.start(request, body, place)
              : startItem(request, body, place);
    } catch (ApiException _) {
      response = null;
    }
    if (response == null) {
      place.leave();
      return null;
    }
    served.increment();
    request.respondWith(response, send);
    return request;
  }

  /// Starts an HTTP request for one item, and returns its response, or null if Armeria must serve
  /// it.
  ///
  /// @throws ApiException only if nothing was started
  private @Nullable CompletableFuture<FastResponse> startItem(
      FastRequest request, byte[] body, RequestMemoryLimiter.Reservation place) {
    String path = request.headers().path();
    HttpEndpoint endpoint = Objects.requireNonNull(endpoints.get(request.headers().method()));
    String table = path.substring(TABLES.length(), path.indexOf('/', TABLES.length()));
    ReceivedHttpRequest exchange =
        new ReceivedHttpRequest(
            request,
            null,
            Map.of("table", table),
            HttpData.wrap(body),
            place,
            new HttpRequestTarget(path),
            endpoint,
            client.roundTripNanos());
    if (exchange.timeoutNanos() > TIMEOUT_NANOS_MAX) {
      return null;
    }
    place.hold(endpoint.answerBytes());
    return CompletableFuture.completedFuture(exchange)
        .thenCompose(HttpRoutePipeline::respond)
        .exceptionally(failure -> JsonResponses.error(HttpRoutePipeline.error(failure)))
        .thenCompose(response -> response.aggregate(request.eventLoop()))
        .thenApply(whole -> new FastResponse(whole.headers(), whole.content(), whole.trailers()));
  }
}
