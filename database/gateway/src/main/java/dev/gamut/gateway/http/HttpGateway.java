package dev.gamut.gateway.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import com.linecorp.armeria.common.util.EventLoopGroups;
import com.linecorp.armeria.server.DecoratingHttpServiceFunction;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServerErrorHandler;
import com.linecorp.armeria.server.ServiceConfig;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.Text;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ConsumerLagCache;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.GatewayConfig;
import dev.gamut.gateway.GatewayHost;
import dev.gamut.gateway.GatewayRetryDetector;
import dev.gamut.gateway.MetricsExporter;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.gateway.grpc.LazyGrpcService;
import dev.gamut.gateway.http.HttpRoutePipeline.LargeBodies;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.model.Limits;
import dev.gamut.model.Refusal;
import dev.gamut.wire.ClientApi;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.BindException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// The gateway on the node's second port: HTTP with JSON, gRPC, the console, metrics and health.
///
///     authenticate   with TLS, identify the caller by token or certificate ([SignIn])
///     parse          read the request, within the gateways' memory budget ([RequestMemoryLimiter])
///     call           send it to the cluster in the caller's name ([GatewayClient])
///     respond        translate the reply or the error ([ApiError])
///
/// The gateway is an ordinary client that runs inside a node. It sends frames to this node, or to
/// the node that leads a partition, so every node serves all keys. Its requests pass through the
/// same request chain as those of any client, which authorizes and admits them.
///
/// There is a worker for each of the node's event loops, and each worker runs its own client.
/// Armeria serves all requests except the usual item requests, which take the [FastPath].
///
/// See `docs/internals/decisions/0020-gateways-are-clients.md`.
public final class HttpGateway implements AutoCloseable {
  private static final long BODY_MAX = 64 << 10;

  /// The idle timeout of a connection: two minutes, plus the time for which the fast path may serve
  /// requests that Armeria does not see.
  private static final Duration IDLE_MAX = Duration.ofMinutes(2).plus(FastPath.UNNOTICED_MAX);

  /// The server's request timeout. It exceeds the longest timeout of a call, so that calls time out
  /// on their own first.
  static final Duration TIME_MAX = Duration.ofSeconds(310);

  /// The maximum size of a request line or of the headers. A key of 4 KiB can take three characters
  /// per byte when it is percent-encoded in a path.
  private static final int FIRST_LINE_MAX = 32 << 10;

  /// The limit on HTTP/2 stream resets on one connection. A gRPC client resets every call that
  /// misses its deadline. At Armeria's default of 400 resets a minute, a brief stall would close a
  /// busy connection and fail all of its other calls.
  private static final int RESETS_PER_SECOND_MAX = 10_000;

  private static final long CLOSE_SECONDS_MAX = 10;
  private static final long LOOK_NANOS = 1_000_000;

  private final EventLoopGroup workers;
  private final LargeBodies largeBodies = new LargeBodies();
  private final GatewayClient client;
  private final MetricsExporter metrics;
  private final FastPath fastPath;
  private final HealthProbes probes;
  private final HttpConnectionDrain connections = new HttpConnectionDrain();
  private final HttpConnectionLimit limit;
  private final Server server;

  private HttpGateway(GatewayHost node) {
    GatewayConfig config = node.gatewayConfig();
    workers = EventLoopGroups.newEventLoopGroup(config.workers());
    client = GatewayClient.open(node, ClientApi.GATEWAY, workers);
    client.onBreakerChange(node::breakerChanged);
    RequestMemoryLimiter gate = node.gatewayMemory();
    ConsumerLagCache consumerLag = new ConsumerLagCache(client, node::catalog);
    metrics = node.openMetrics(consumerLag);
    TlsEndpoint endpoint = node.tls();
    HttpTls tls = endpoint == null ? null : new HttpTls(endpoint);
    LostNodeFilter lost = new LostNodeFilter(node::isLost);
    var filters =
        new FastPath.Filters(
            lost,
            tls == null ? null : new SignIn(node::access, node::mayLackUsers, lost, tls),
            new WebPageFilter(
                config.allowedOrigins(), config.hosts(), config.listenAddress(config.httpPort())),
            new RequestsAfterPause(workers));
    limit = new HttpConnectionLimit(config.httpConnectionsMax());
    ServerBuilder builder = builder(node, workers, filters, tls).decorator(limit);
    HttpRoutePipeline routes = new HttpRoutePipeline(client, gate, largeBodies);
    routes.install(builder, new NodeRoutes(metrics).endpoints());
    install(builder, routes, node, consumerLag, workers);
    probes = new HealthProbes(node);
    probes.install(builder);
    LazyGrpcService grpc = routes.installGrpc(builder, probes::isServing);
    fastPath = new FastPath(routes, gate, filters, grpc::isReady);
    server = builder.childChannelPipelineCustomizer(this::opened).build();
  }

  private void opened(ChannelPipeline connection) {
    connections.opened(connection.channel());
    GatewayRetryDetector.opened(connection);
    connection.addFirst(new FastPathInstaller(limit.admit(connection.channel()) ? fastPath : null));
  }

  /// Preloads the HTTP server's classes. That takes about as long as opening the journal, so an
  /// idle thread can do it concurrently during startup.
  public static void prepare() {
    var _ =
        Server.builder()
            .meterRegistry(new CompositeMeterRegistry())
            .service("/health", (_, _) -> HealthProbes.readiness("recovering"))
            .build();
  }

  /// Starts the gateway, and blocks until its port is open.
  public static HttpGateway open(GatewayHost node) throws IOException {
    HttpGateway gateway = new HttpGateway(node);
    try {
      gateway.server.start().join();
    } catch (RuntimeException e) {
      gateway.end();
      BindException failure =
          new BindException(
              "cannot open HTTP port "
                  + node.gatewayConfig().httpPort()
                  + ": it may be in use. Choose another with --port");
      failure.initCause(e);
      throw failure;
    }
    return gateway;
  }

  /// Configures the HTTP server. Each server has its own meter registry, because a shared one logs
  /// a warning for every meter that two servers register.
  private static ServerBuilder builder(
      GatewayHost node, EventLoopGroup workers, FastPath.Filters filters, @Nullable HttpTls tls) {
    GatewayConfig config = node.gatewayConfig();
    ServerBuilder builder =
        Server.builder()
            .workerGroup(workers, false)
            .maxNumConnections(config.httpConnectionsMax())
            .maxRequestLength(BODY_MAX)
            .http1MaxInitialLineLength(FIRST_LINE_MAX)
            .http1MaxHeaderSize(FIRST_LINE_MAX)
            .http2MaxHeaderListSize(FIRST_LINE_MAX)
            .http2MaxResetFramesPerWindow(RESETS_PER_SECOND_MAX, 1)
            .idleTimeout(IDLE_MAX)
            .requestTimeout(TIME_MAX)
            .disableServerHeader()
            .setHeaders(StandardHeaders.DEFAULTS)
            .meterRegistry(new CompositeMeterRegistry())
            .errorHandler(new JsonErrors())
            .decorator(signIn(filters.signIn()))
            .decorator(filters.lost())
            .decorator(filters.webPages().decorator())
            .decorator(filters.pauses())
            .decorator(new GatewayRetryDetector());
    HttpTls.open(builder, config.listenAddress(config.httpPort()), tls);
    return builder;
  }

  private static void install(
      ServerBuilder builder,
      HttpRoutePipeline routes,
      GatewayHost node,
      ConsumerLagCache consumerLag,
      EventLoopGroup workers) {
    routes.install(builder, new ItemRoutes(routes).endpoints());
    routes.install(builder, new ChangeRoutes(routes).endpoints());
    routes.install(builder, new ClusterRoutes(routes).endpoints());
    routes.install(builder, new LostWriteRoutes(routes).endpoints());
    routes.install(builder, new UserRoutes(routes).endpoints());
    OverviewRoutes overview =
        new OverviewRoutes(routes, node, consumerLag, PeerHistory.of(node, workers));
    routes.install(builder, overview.endpoints());
    routes.install(builder, HistoryRoutes.start(node, overview.statuses(), workers).endpoints());
    routes.install(builder, new IndexRoutes(routes).endpoints());
    routes.install(builder, new FlagRoutes(routes).endpoints());
    routes.install(builder, new LockRoutes(routes).endpoints());
    routes.install(builder, new FlagEvaluationRoutes(routes).endpoints());
    ConsoleFiles.install(builder);
  }

  /// Returns the decorator that authenticates requests. Without TLS there is no authentication, and
  /// credentials in headers, which may be intended for a proxy, are ignored.
  private static DecoratingHttpServiceFunction signIn(@Nullable SignIn signIn) {
    return signIn == null ? HttpService::serve : signIn;
  }

  /// Returns all services of the HTTP server.
  List<ServiceConfig> services() {
    return server.serviceConfigs();
  }

  FastPath fastPath() {
    return fastPath;
  }

  LargeBodies largeBodies() {
    return largeBodies;
  }

  /// Fails the readiness check, and asks HTTP/1.1 clients to reconnect. Requests are still served.
  public void beginShutdown() {
    probes.beginShutdown();
    fastPath.beginShutdown();
  }

  /// Closes the port, and waits until the requests in flight have their responses.
  ///
  /// @return the number of connections that are still open at the deadline
  public int drain(long deadlineNanos) {
    return connections.run(deadlineNanos);
  }

  /// Closes the port and all its connections, and returns when they are closed. It does not wait
  /// for the server to report that it has stopped, which takes two more seconds while its acceptor
  /// thread shuts down.
  @Override
  public void close() {
    var _ = server.stop();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS_MAX);
    while (isOpen() && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(LOOK_NANOS);
    }
    end();
  }

  private boolean isOpen() {
    return !server.activePorts().isEmpty() || server.numConnections() > 0;
  }

  private void end() {
    probes.close();
    client.close();
    workers
        .shutdownGracefully(0, CLOSE_SECONDS_MAX, TimeUnit.SECONDS)
        .awaitUninterruptibly(CLOSE_SECONDS_MAX, TimeUnit.SECONDS);
    largeBodies.close();
    metrics.close();
  }

  /// Formats the errors of the HTTP server itself in the same JSON form as the API's errors.
  private static final class JsonErrors implements ServerErrorHandler {
    @Override
    public @Nullable HttpResponse onServiceException(
        ServiceRequestContext context, Throwable cause) {
      return null;
    }

    @Override
    public AggregatedHttpResponse renderStatus(
        @Nullable ServiceRequestContext context,
        ServiceConfig config,
        @Nullable RequestHeaders headers,
        HttpStatus status,
        @Nullable String description,
        @Nullable Throwable cause) {
      Refusal code =
          switch (status.code()) {
            case 413 -> Refusal.LIMIT_EXCEEDED;
            case 503 -> Refusal.UNAVAILABLE;
            default -> status.isServerError() ? Refusal.INTERNAL : Refusal.INVALID_REQUEST;
          };
      String path = headers == null ? "" : ": " + headers.method() + " " + target(context, headers);
      ApiError error =
          ApiError.of(code, status.reasonPhrase() + path + wayOut(config, status, headers));
      ResponseHeadersBuilder response =
          ResponseHeaders.builder(status)
              .contentType(MediaType.JSON)
              .add(StandardHeaders.DEFAULTS)
              .add(StandardHeaders.of(code));
      if (context != null && status.equals(HttpStatus.METHOD_NOT_ALLOWED)) {
        response.set(HttpHeaderNames.ALLOW, StandardHeaders.allowedMethods(context));
      }
      return AggregatedHttpResponse.of(
          response.build(),
          FlagEvaluationRoutes.errorBody(headers == null ? "" : headers.path(), error));
    }

    private static String target(@Nullable ServiceRequestContext context, RequestHeaders headers) {
      return DotSegments.unmask(context == null ? headers.path() : context.rawPath());
    }

    /// Returns the advice to append to an error of the HTTP server, such as how to encode a key
    /// that a path cannot contain. Empty if there is none.
    private static String wayOut(
        ServiceConfig config, HttpStatus status, @Nullable RequestHeaders headers) {
      boolean isItem = headers != null && headers.path().contains("/items/");
      return switch (status.code()) {
        case 400 ->
            "; a path must not contain control characters or dot segments, and each %"
                + " must be followed by two hexadecimal digits: send such keys and lock names in"
                + " base64url, with ?encoding=base64url";
        case 404 ->
            isItem
                ? "; encode a '/' in a key as %2F, and pass the sort key in the parameter sort"
                : "";
        case 413 -> "; the body is limited to " + config.maxRequestLength() + " bytes";
        case 414 ->
            Text.format(
                "; a URL is limited to %d bytes after percent-encoding, a key to %d, and a filter"
                    + " to %d. Keys are shorter with ?encoding=base64url",
                FIRST_LINE_MAX, Limits.KEY_SIZE_MAX, Limits.FILTER_SIZE_MAX);
        default -> "";
      };
    }
  }
}
