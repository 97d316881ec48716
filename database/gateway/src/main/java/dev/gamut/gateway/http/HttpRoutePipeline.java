package dev.gamut.gateway.http;

import com.linecorp.armeria.common.ContentTooLargeException;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.stream.AbortedStreamException;
import com.linecorp.armeria.common.stream.ClosedStreamException;
import com.linecorp.armeria.common.util.SafeCloseable;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceBindingBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.CallPayloadSizes;
import dev.gamut.gateway.CredentialRevocationCheck;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.GatewayIndexes;
import dev.gamut.gateway.IdempotencyKey;
import dev.gamut.gateway.RequestBodyTimeout;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.gateway.grpc.GamutGrpcService;
import dev.gamut.gateway.grpc.GrpcErrors;
import dev.gamut.gateway.grpc.GrpcMethods;
import dev.gamut.gateway.grpc.LazyGrpcService;
import dev.gamut.gateway.grpc.StandardGrpcServices;
import dev.gamut.model.Refusal;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The processing that all HTTP routes share: reserving memory, reading the whole body, and
/// reporting errors as JSON. Except for large bodies, it runs on the connection's event loop, and
/// never blocks.
final class HttpRoutePipeline {
  /// The bytes of memory reserved for each byte of a request body, which is held three times: as
  /// received chunks, as one array, and as parsed values.
  static final int BODY_WEIGHT = 3;

  private final GatewayClient client;
  private final RequestMemoryLimiter gate;
  private final LargeBodies largeBodies;

  HttpRoutePipeline(GatewayClient client, RequestMemoryLimiter gate, LargeBodies largeBodies) {
    this.client = client;
    this.gate = gate;
    this.largeBodies = largeBodies;
  }

  GatewayClient client() {
    return client;
  }

  /// Returns the indexes of a request's table.
  GatewayIndexes indexes(ReceivedHttpRequest exchange) {
    return new GatewayIndexes(
        client, exchange.context(), exchange.table(), exchange.changeTimeoutNanos());
  }

  /// Produces the response to a request for one endpoint.
  interface Handler {
    CompletableFuture<HttpResponse> handle(ReceivedHttpRequest exchange);
  }

  void install(ServerBuilder server, List<HttpEndpoint> endpoints) {
    for (HttpEndpoint endpoint : endpoints) {
      server
          .route()
          .path(endpoint.path())
          .methods(endpoint.method())
          .maxRequestLength(endpoint.bodyMax())
          .build(new Served(this, endpoint));
    }
  }

  /// Adapts an [HttpEndpoint] to Armeria's service interface.
  record Served(HttpRoutePipeline routes, HttpEndpoint endpoint) implements HttpService {
    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
      return routes.serve(context, request, endpoint);
    }
  }

  /// Adds the gRPC services to the HTTP server, on the same port.
  ///
  /// @param serves reports whether the node accepts requests
  /// @return the service of Gamut's own API
  LazyGrpcService installGrpc(ServerBuilder server, Supplier<CompletableFuture<Boolean>> serves) {
    LazyGrpcService own =
        install(
            server,
            GamutGrpc.SERVICE_NAME,
            () -> forGrpc(GamutGrpcService.service(client), true),
            GamutGrpcService.BODY_MAX);
    StandardGrpcServices.of(serves)
        .forEach(
            (name, service) ->
                install(
                    server,
                    name,
                    () -> forGrpc(service.get(), false),
                    StandardGrpcServices.BODY_MAX));
    return own;
  }

  private static LazyGrpcService install(
      ServerBuilder server, String name, Supplier<HttpService> maker, long bodyMax) {
    LazyGrpcService service = new LazyGrpcService(name, maker);
    ServiceBindingBuilder route = server.route();
    service.routes().forEach(route::addRoute);
    route.maxRequestLength(bodyMax).build(service);
    return service;
  }

  /// Wraps a gRPC service so that its calls count against the request memory limit.
  ///
  /// @param isWatched whether to abort a call whose body stalls; false for services whose callers
  ///   may stream requests with pauses between them
  private HttpService forGrpc(HttpService service, boolean isWatched) {
    // A plain lambda would hide from the service which server it is in.
    return new SimpleDecoratingHttpService(service) {
      @Override
      public HttpResponse serve(ServiceRequestContext context, HttpRequest request)
          throws Exception {
        if (request.headers().contains(IdempotencyKey.HEADER)
            && GrpcMethods.rejectsIdempotencyKey(context.path())) {
          request.abort();
          return GrpcErrors.refusal(IdempotencyKey.unsupported());
        }
        RequestMemoryLimiter.Reservation place = gate.enter();
        if (place == null) {
          request.abort();
          return GrpcErrors.refusal(gate.full());
        }
        place.give(context);
        int weight = GamutGrpcService.bodyWeight(request.contentType());
        HttpRequest body =
            isWatched ? RequestBodyTimeout.watched(context, request, place, weight) : request;
        return leaving(service.serve(context, body), place);
      }
    };
  }

  private HttpResponse serve(
      ServiceRequestContext context, HttpRequest request, HttpEndpoint endpoint) {
    RequestMemoryLimiter.Reservation place = gate.enter();
    if (place == null) {
      request.abort();
      return endpoint.failure().apply(context, gate.full());
    }
    CompletableFuture<HttpResponse> answer =
        RequestBodyTimeout.watched(context, request, place, BODY_WEIGHT)
            .aggregate()
            .thenCompose(
                whole -> {
                  place.hold(endpoint.answerBytes());
                  ReceivedHttpRequest exchange =
                      new ReceivedHttpRequest(
                          context, whole, place, endpoint, client().roundTripNanos());
                  Executor where = largeBodies.executor(whole.content().length(), Runnable::run);
                  return CredentialRevocationCheck.verify(context)
                      .thenComposeAsync(_ -> handle(exchange), where);
                })
            .exceptionally(failure -> endpoint.failure().apply(context, error(failure)));
    return leaving(HttpResponse.of(answer), place);
  }

  private static CompletableFuture<HttpResponse> handle(ReceivedHttpRequest exchange) {
    // A body comes on another thread, which does not know whose it is.
    try (SafeCloseable _ = exchange.context().push()) {
      return respond(exchange);
    }
  }

  /// Runs the endpoint's handler, and adds the common response headers. The handler may throw if
  /// the request is invalid.
  static CompletableFuture<HttpResponse> respond(ReceivedHttpRequest exchange) {
    return exchange
        .endpoint()
        .handler()
        .handle(exchange)
        .thenApply(response -> withRoundTrip(exchange.tellIgnored(response), exchange));
  }

  /// Adds the header `gamut-round-trip-millis`, the latency to the most distant node, so that
  /// clients can extend their default timeouts as this node does. Omits it if the latency is
  /// negligible.
  private static HttpResponse withRoundTrip(HttpResponse response, ReceivedHttpRequest exchange) {
    long millis = exchange.roundTripNanos() / 1_000_000;
    return millis == 0
        ? response
        : response.mapHeaders(
            headers -> headers.toBuilder().setLong("gamut-round-trip-millis", millis).build());
  }

  /// Releases a request's memory reservation when its response has been sent or aborted.
  private static HttpResponse leaving(
      HttpResponse response, RequestMemoryLimiter.Reservation place) {
    var _ =
        response
            .whenComplete()
            .handle(
                (_, _) -> {
                  place.leave();
                  return true;
                });
    return response;
  }

  static ApiError error(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return switch (cause) {
      case ContentTooLargeException large ->
          ApiError.of(
              Refusal.LIMIT_EXCEEDED,
              "the body is limited to " + large.maxContentLength() + " bytes");
      case ClosedStreamException _, AbortedStreamException _ ->
          ApiError.of(Refusal.UNAVAILABLE, "the client closed the request before it was complete");
      case null, default -> ApiError.of("an HTTP request", cause);
    };
  }

  /// Executes a call, and converts its reply to a response.
  ///
  /// @param kind the type of a successful reply
  <R extends Reply> CompletableFuture<HttpResponse> answer(
      ReceivedHttpRequest exchange, Call call, Class<R> kind, Function<R, HttpResponse> done) {
    return answer(exchange, call, ask(exchange, call), kind, done);
  }

  /// Applies a catalog change, and responds with a plain confirmation.
  CompletableFuture<HttpResponse> change(ReceivedHttpRequest exchange, CatalogChange change) {
    Call call = new Call.Change(change, exchange.changeTimeoutNanos());
    return answer(exchange, call, Reply.class, _ -> JsonResponses.done());
  }

  /// Executes a call on behalf of a request, with the request's user, priority and session.
  CompletableFuture<Reply> ask(ReceivedHttpRequest exchange, Call call) {
    return client.ask(exchange.request(), call);
  }

  <R extends Reply> CompletableFuture<HttpResponse> answer(
      ReceivedHttpRequest exchange,
      CompletableFuture<Reply> reply,
      Class<R> kind,
      Function<R, HttpResponse> done) {
    return answer(exchange, null, reply, kind, done);
  }

  /// Converts a reply to a response.
  ///
  /// @param call the call whose conditions explain a failed write; null for none
  <R extends Reply> CompletableFuture<HttpResponse> answer(
      ReceivedHttpRequest exchange,
      @Nullable Call call,
      CompletableFuture<Reply> reply,
      Class<R> kind,
      Function<R, HttpResponse> done) {
    return answer(
        exchange,
        reply.thenApply(answered -> counted(exchange, answered)),
        CallPayloadSizes::of,
        answered -> {
          ApiError error = ApiError.ofCall(call, answered);
          return error != null
              ? JsonResponses.error(error)
              : kind.isInstance(answered) ? done.apply(kind.cast(answered)) : unexpected(answered);
        });
  }

  /// Reserves memory for a reply as soon as it arrives, because it may then wait for a thread to
  /// encode it.
  private static Reply counted(ReceivedHttpRequest exchange, Reply reply) {
    exchange.place().answers(reply);
    exchange.place().hold(escapeBytes(reply));
    return reply;
  }

  /// Returns the memory for the JSON escapes of a reply, which are buffered and then copied.
  static long escapeBytes(Reply reply) {
    return 2 * CallPayloadSizes.jsonEscapes(reply);
  }

  /// Builds the response once `found` completes: on the connection's event loop, or on another
  /// thread if it is large.
  ///
  /// @param size returns the bytes of the values in the response
  <T> CompletableFuture<HttpResponse> answer(
      ReceivedHttpRequest exchange,
      CompletableFuture<T> found,
      ToLongFunction<T> size,
      Function<T, HttpResponse> response) {
    Executor loop = exchange.request().eventLoop();
    return found.thenCompose(
        each ->
            CompletableFuture.supplyAsync(
                () -> response.apply(each), largeBodies.executor(size.applyAsLong(each), loop)));
  }

  /// Builds the response once `found` completes. That can be slow, so it runs on the connection's
  /// event loop, not on the thread that completes `found`.
  static <T> CompletableFuture<HttpResponse> answer(
      ReceivedHttpRequest exchange,
      CompletableFuture<T> found,
      Function<T, HttpResponse> response) {
    return found.thenApplyAsync(response, exchange.context().eventLoop());
  }

  static HttpResponse unexpected(Reply reply) {
    return JsonResponses.error(ApiError.of(Refusal.INTERNAL, "unexpected reply: " + reply));
  }

  /// The threads that parse large requests and encode large responses. On an event loop, megabytes
  /// of JSON would delay all its other connections.
  static final class LargeBodies implements AutoCloseable {
    /// The number of threads for large bodies: half of the cores, at most four, so that the rest
    /// remain available for small requests.
    private static final int THREADS =
        Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4);

    private final ExecutorService threads =
        Executors.newFixedThreadPool(
            THREADS, Thread.ofPlatform().daemon().name("large-bodies-", 1).factory());

    /// Returns the executor that parses or encodes a body.
    ///
    /// @param size the size in bytes of the body, or of the values that it will contain
    /// @param usual the executor for small bodies
    Executor executor(long size, Executor usual) {
      return CallPayloadSizes.isLarge(size) ? threads : usual;
    }

    @Override
    public void close() {
      threads.shutdownNow();
    }
  }
}
