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
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.IdempotencyKey;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.gateway.Revocation;
import dev.gamut.gateway.SlowBody;
import dev.gamut.gateway.ValueSizes;
import dev.gamut.gateway.grpc.GamutGrpcService;
import dev.gamut.gateway.grpc.GrpcErrors;
import dev.gamut.gateway.grpc.GrpcMethods;
import dev.gamut.gateway.grpc.LateGrpcService;
import dev.gamut.gateway.grpc.StandardServices;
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

/// The parts that all routes have in common: the bound on what they hold, the body read whole, and
/// failures as JSON. All but large bodies is worked on in the event loop of the connection, and
/// nothing waits there.
final class Routes {
  /// A body is there in parts, and whole, and then as values.
  static final int BODY_WEIGHT = 3;

  private final GatewayClient client;
  private final RequestMemoryLimiter gate;
  private final LargeBodies largeBodies;

  Routes(GatewayClient client, RequestMemoryLimiter gate, LargeBodies largeBodies) {
    this.client = client;
    this.gate = gate;
    this.largeBodies = largeBodies;
  }

  GatewayClient client() {
    return client;
  }

  /// The function of a route, which answers a request.
  interface Handler {
    CompletableFuture<HttpResponse> handle(Exchange exchange);
  }

  void install(ServerBuilder server, List<Endpoint> endpoints) {
    for (Endpoint endpoint : endpoints) {
      server
          .route()
          .path(endpoint.path())
          .methods(endpoint.method())
          .maxRequestLength(endpoint.bodyMax())
          .build(new Served(this, endpoint));
    }
  }

  /// An endpoint as the HTTP server has it.
  record Served(Routes routes, Endpoint endpoint) implements HttpService {
    @Override
    public HttpResponse serve(ServiceRequestContext context, HttpRequest request) {
      return routes.serve(context, request, endpoint);
    }
  }

  /// The calls over gRPC, on the same port.
  ///
  /// @param serves whether the node takes requests
  /// @return Gamut's own service
  LateGrpcService installGrpc(ServerBuilder server, Supplier<CompletableFuture<Boolean>> serves) {
    LateGrpcService own =
        install(
            server,
            GamutGrpc.SERVICE_NAME,
            () -> forGrpc(GamutGrpcService.service(client), true),
            GamutGrpcService.BODY_MAX);
    StandardServices.of(serves)
        .forEach(
            (name, service) ->
                install(
                    server, name, () -> forGrpc(service.get(), false), StandardServices.BODY_MAX));
    return own;
  }

  private static LateGrpcService install(
      ServerBuilder server, String name, Supplier<HttpService> maker, long bodyMax) {
    LateGrpcService service = new LateGrpcService(name, maker);
    ServiceBindingBuilder route = server.route();
    service.routes().forEach(route::addRoute);
    route.maxRequestLength(bodyMax).build(service);
    return service;
  }

  /// The same bound for calls over gRPC.
  ///
  /// @param isWatched whether a body that pauses is ended; one that asks its questions one after
  ///   the other does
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
        HttpRequest body = isWatched ? SlowBody.watched(context, request, place, weight) : request;
        return leaving(service.serve(context, body), place);
      }
    };
  }

  private HttpResponse serve(
      ServiceRequestContext context, HttpRequest request, Endpoint endpoint) {
    RequestMemoryLimiter.Reservation place = gate.enter();
    if (place == null) {
      request.abort();
      return endpoint.failure().apply(context, gate.full());
    }
    CompletableFuture<HttpResponse> answer =
        SlowBody.watched(context, request, place, BODY_WEIGHT)
            .aggregate()
            .thenCompose(
                whole -> {
                  place.hold(endpoint.answerBytes());
                  Exchange exchange =
                      new Exchange(context, whole, place, endpoint, client().roundTripNanos());
                  Executor where = largeBodies.executor(whole.content().length(), Runnable::run);
                  return Revocation.verify(context).thenComposeAsync(_ -> handle(exchange), where);
                })
            .exceptionally(failure -> endpoint.failure().apply(context, error(failure)));
    return leaving(HttpResponse.of(answer), place);
  }

  private static CompletableFuture<HttpResponse> handle(Exchange exchange) {
    // A body comes on another thread, which does not know whose it is.
    try (SafeCloseable _ = exchange.context().push()) {
      return respond(exchange);
    }
  }

  /// Runs the handler of a request, which may also throw what is wrong with the request.
  static CompletableFuture<HttpResponse> respond(Exchange exchange) {
    return exchange
        .endpoint()
        .handler()
        .handle(exchange)
        .thenApply(response -> withRoundTrip(exchange.tellIgnored(response), exchange));
  }

  /// Lets clients extend their default timeouts as this node does.
  private static HttpResponse withRoundTrip(HttpResponse response, Exchange exchange) {
    long millis = exchange.roundTripNanos() / 1_000_000;
    return millis == 0
        ? response
        : response.mapHeaders(
            headers -> headers.toBuilder().setLong("gamut-round-trip-millis", millis).build());
  }

  /// Gives the place free when the answer is sent or broken off.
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

  /// Carries out a call and answers it.
  ///
  /// @param kind of the reply when the call is done
  <R extends Reply> CompletableFuture<HttpResponse> answer(
      Exchange exchange, Call call, Class<R> kind, Function<R, HttpResponse> done) {
    return answer(exchange, ask(exchange, call), kind, done);
  }

  /// Changes the catalog, of which there is nothing to say but that it is done.
  CompletableFuture<HttpResponse> change(Exchange exchange, CatalogChange change) {
    Call call = new Call.Change(change, exchange.changeTimeoutNanos());
    return answer(exchange, call, Reply.class, _ -> JsonResponses.done());
  }

  /// Asks for something that follows from an earlier answer, for the same caller: with the priority
  /// and in the session of the request.
  CompletableFuture<Reply> ask(Exchange exchange, Call call) {
    return client.ask(exchange.request(), call);
  }

  <R extends Reply> CompletableFuture<HttpResponse> answer(
      Exchange exchange,
      CompletableFuture<Reply> reply,
      Class<R> kind,
      Function<R, HttpResponse> done) {
    return answer(
        exchange,
        reply.thenApply(answered -> counted(exchange, answered)),
        ValueSizes::of,
        answered -> {
          ApiError error = ApiError.of(answered);
          return error != null
              ? JsonResponses.error(error)
              : kind.isInstance(answered) ? done.apply(kind.cast(answered)) : unexpected(answered);
        });
  }

  /// Counts a reply as soon as it arrives, because it may then wait for a thread.
  private static Reply counted(Exchange exchange, Reply reply) {
    exchange.place().answers(reply);
    return reply;
  }

  /// On the connection's event loop, or another thread when the answer is very long.
  ///
  /// @param size bytes of the values in the answer
  <T> CompletableFuture<HttpResponse> answer(
      Exchange exchange,
      CompletableFuture<T> found,
      ToLongFunction<T> size,
      Function<T, HttpResponse> response) {
    Executor loop = exchange.request().eventLoop();
    return found.thenCompose(
        each ->
            CompletableFuture.supplyAsync(
                () -> response.apply(each), largeBodies.executor(size.applyAsLong(each), loop)));
  }

  /// On the connection's event loop, because an answer can be long.
  static <T> CompletableFuture<HttpResponse> answer(
      Exchange exchange, CompletableFuture<T> found, Function<T, HttpResponse> response) {
    return found.thenApplyAsync(response, exchange.context().eventLoop());
  }

  static HttpResponse unexpected(Reply reply) {
    return JsonResponses.error(ApiError.of(Refusal.INTERNAL, "unexpected reply: " + reply));
  }

  /// The threads on which large bodies are read and made. On the event loop of a connection,
  /// megabytes of JSON would hold up the calls of all other connections there.
  static final class LargeBodies implements AutoCloseable {
    /// Half of the cores, so that small calls find one.
    private static final int THREADS =
        Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 4);

    private final ExecutorService threads =
        Executors.newFixedThreadPool(
            THREADS, Thread.ofPlatform().daemon().name("large-bodies-", 1).factory());

    /// Where to work on a body.
    ///
    /// @param size of the body in bytes, or of the values that it will have
    /// @param usual where small ones are worked on
    Executor executor(long size, Executor usual) {
      return ValueSizes.isLarge(size) ? threads : usual;
    }

    @Override
    public void close() {
      threads.shutdownNow();
    }
  }
}
