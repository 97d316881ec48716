package dev.gamut.gateway;

import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.NodeId;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.client.ChangePages;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.iosystem.RealClientWorld;
import dev.gamut.iosystem.tls.TlsEndpoint;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Flag;
import dev.gamut.model.Level;
import dev.gamut.model.Member;
import dev.gamut.model.Outcome;
import dev.gamut.model.Priority;
import dev.gamut.model.Refusal;
import dev.gamut.model.TableSpec;
import dev.gamut.node.RedisPeerChannel;
import dev.gamut.node.request.RequestAuthorizer;
import dev.gamut.rpc.RoundTripEstimate;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;
import io.netty.channel.EventLoop;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Executes a gateway's calls through Java clients that run inside the node. Like any client, they
/// follow leaders and report the outcome of each write. Calls do not block.
public final class GatewayClient implements AutoCloseable {
  public static final long TIMEOUT_NANOS_DEFAULT = TimeUnit.SECONDS.toNanos(5);
  public static final long CHANGE_TIMEOUT_NANOS_DEFAULT = TimeUnit.SECONDS.toNanos(15);
  public static final long TIMEOUT_NANOS_MAX = TimeUnit.SECONDS.toNanos(300);

  private static final long CATALOG_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long IN_FLIGHT_BYTES_MAX = 8 << 20;
  private static final long PENDING_BYTES_MAX = 64 << 20;

  private final PriorityClients clients;
  private final RedisPeerChannel peers;
  private final Supplier<Catalog> catalog;
  private final SiteConfinementHeader site;

  /// The catalog version that this node must have applied before it serves feature flags from its
  /// own catalog.
  private volatile long firstVersion = Long.MAX_VALUE;

  private GatewayClient(PriorityClients clients, GatewayHost node) {
    this.clients = clients;
    this.catalog = node::catalog;
    this.site = new SiteConfinementHeader(catalog, node.gatewayConfig().nodeId());
    this.peers = node.gateways();
  }

  /// Opens a client on the event loop of each worker. Requests go to this node first, and fail over
  /// to the others. Close the result before the workers, and not on a worker's thread.
  public static GatewayClient open(
      GatewayHost node, ClientApi api, Iterable<? extends EventExecutor> workers) {
    UUID cluster = node.gatewayConfig().cluster();
    List<PriorityClients.Worker> clients = new ArrayList<>();
    for (EventExecutor worker : workers) {
      ClientWorld world =
          RealClientWorld.openOn(
              (EventLoop) worker, cluster, node.links(), node.tls(), node::internalDialer);
      Gamut client = connect(node, world, Priority.INTERACTIVE, api);
      clients.add(new PriorityClients.Worker(client, worker::inEventLoop));
    }
    return new GatewayClient(
        new PriorityClients(clients, priority -> connect(node, openWorld(node), priority, api)),
        node);
  }

  /// Opens the event loop and network of a client that runs inside a node.
  public static ClientWorld openWorld(GatewayHost node) {
    return RealClientWorld.openWith(
        node.gatewayConfig().cluster(), node.links(), node.tls(), node::internalDialer);
  }

  /// Connects through a world from [#openWorld], which is closed with the client.
  public static Gamut connect(
      GatewayHost node, ClientWorld world, Priority priority, ClientApi api) {
    return connect(node, world, api, config -> config.withPriority(priority));
  }

  /// Connects a client that has all privileges and prefers no site.
  public static Gamut connectAsNode(GatewayHost node, Priority priority) {
    return connect(
        node,
        openWorld(node),
        ClientApi.NODE,
        config -> config.withPriority(priority).withPrincipal(Principal.NODE).withSite(""));
  }

  private static Gamut connect(
      GatewayHost node, ClientWorld world, ClientApi api, UnaryOperator<ClientConfig> adjust) {
    GatewayConfig config = node.gatewayConfig();
    TlsEndpoint tls = node.tls();
    ClientConfig client =
        ClientConfig.of(config.frameAddresses())
            .withSite(config.frameAddress())
            .withPrincipal(
                tls == null || tls.acceptsPlain()
                    ? Principal.NODE
                    : RequestAuthorizer.UNAUTHENTICATED)
            .withLimits(new ClientConfig.LimitConfig(IN_FLIGHT_BYTES_MAX, PENDING_BYTES_MAX));
    return Gamut.connect(ClientOptions.of(adjust.apply(client), api), world);
  }

  /// Returns a builder for the ranges of one transaction.
  public TransactionRanges ranges(RequestHeaders headers) {
    return new TransactionRanges(
        name -> catalog.get().table(name), GatewayRetryDetector.firstAttemptMillis(headers));
  }

  /// Returns the time that is added to a default timeout for the distance between the nodes.
  public long distanceNanos() {
    return RoundTripEstimate.PER_DEFAULT_TIMEOUT * roundTripNanos();
  }

  /// Returns the round trip to the most distant peer, or 0 if it is negligible.
  public long roundTripNanos() {
    return peers.withRoundTrips(0, 1);
  }

  /// Parses the consistency level of a read, and returns its terms.
  ///
  /// @param level the level as text; empty for the table's default
  public static ReadTerms terms(String level, long timeoutNanos) {
    return ApiException.reading(
        () ->
            new ReadTerms(
                level.isEmpty() ? Level.OF_TABLE : Level.parse(level), false, timeoutNanos));
  }

  /// Executes a call on behalf of the current thread's Armeria request, if there is one.
  public CompletableFuture<Reply> ask(Call call) {
    GatewayRequest request = GatewayRequest.current();
    if (request != null) {
      return ask(request, call);
    }
    Gamut gamut = clients.of(null, CallPayloadSizes.isLarge(call));
    return gamut.send(call).thenCompose(reply -> explained(gamut, null, call, named(call, reply)));
  }

  /// Executes a call, and abandons its writes if the caller disconnects, because a late write could
  /// overwrite the caller's newer one. The future completes on the client's event loop, so
  /// callbacks must not block.
  public CompletableFuture<Reply> ask(GatewayRequest request, Call asked) {
    return execute(
        request,
        GatewayRetryDetector.dated(
            request, IdempotencyKey.apply(request.headers(), asked, catalog.get())));
  }

  /// Executes a consistent read. The reply is a [Reply.Many] or a failure.
  public CompletableFuture<Reply> readAll(
      GatewayRequest request, ConsistentRead read, long timeoutNanos) {
    if (read.isEmpty()) {
      throw ApiException.invalid("'items' is empty: specify at least one item");
    }
    return execute(request, read.call(WriteTerms.within(timeoutNanos))).thenApply(read::results);
  }

  /// Executes a call without the operation ID and attempt age of the request's headers.
  CompletableFuture<Reply> execute(GatewayRequest request, Call call) {
    Gamut gamut = clients.of(request, CallPayloadSizes.isLarge(call));
    GatewaySession session = GatewaySession.of(request, call);
    String principal = request.principal();
    CompletionStage<?> gone = call instanceof Call.Get ? null : request.whenGone();
    if (call instanceof Call.OfCatalog of && !(call instanceof Call.GrantClient)) {
      ServiceRequestContext context = ServiceRequestContext.currentOrNull();
      return send(gamut, new AdminCall(of.change(), false, call.timeoutNanos()), gone, principal)
          .thenApply(reply -> session == null ? reply : session.told(reply))
          .thenCompose(
              reply -> explained(gamut, principal, call, reportUnreachable(context, reply)));
    }
    if (call instanceof Call.GetStatus) {
      // Nothing else tells an idle client that nodes have joined or left.
      return send(gamut, new Call.GetCatalog(CATALOG_NANOS_MAX), null, principal)
          .thenCompose(_ -> send(gamut, call, gone, principal));
    }
    Call sent = site.confine(request, session == null ? call : session.in(call));
    CompletableFuture<Reply> reply = send(gamut, sent, gone, principal);
    return (session == null ? reply : reply.thenApply(session::told))
        .thenCompose(
            answered ->
                site.reportRejection(request, answered)
                    ? CompletableFuture.completedFuture(answered)
                    : explained(gamut, principal, call, named(call, answered)));
  }

  /// Moves the nodes that a catalog change has not reached from its reply to a response header.
  private static Reply reportUnreachable(@Nullable ServiceRequestContext context, Reply reply) {
    if (!(reply instanceof Reply.Confirmed confirmed)) {
      return reply;
    }
    if (context != null && !confirmed.unreachable().isEmpty()) {
      context.setAdditionalResponseHeader(
          "gamut-unreachable-nodes",
          confirmed.unreachable().stream().map(NodeId::toString).collect(Collectors.joining(",")));
    }
    if (!confirmed.isInForce()) {
      throw new ApiException(ApiError.of(Refusal.UNKNOWN_OUTCOME, confirmed.whyNotInForce()));
    }
    return confirmed.withoutNodes();
  }

  /// Submits a call to a client. If the client runs on this thread, the call is submitted in a
  /// later task. Starting it immediately could complete other calls, whose callbacks would then see
  /// this request's Armeria context.
  private static CompletableFuture<Reply> send(
      Gamut gamut, Call call, @Nullable CompletionStage<?> gone, @Nullable String principal) {
    ServiceRequestContext context = ServiceRequestContext.currentOrNull();
    if (context == null || !context.eventLoop().inEventLoop()) {
      return gamut.send(call, gone, principal);
    }
    return CompletableFuture.completedFuture(call)
        .thenComposeAsync(
            _ -> gamut.send(call, gone, principal), context.eventLoop().withoutContext());
  }

  /// Executes a call for an already authenticated user, outside any HTTP request. A transaction
  /// conflict is returned unchanged, so that the caller can recognize it and retry.
  public CompletableFuture<Reply> askInNameOf(String principal, Call call) {
    return send(clients.of(null, CallPayloadSizes.isLarge(call)), call, null, principal)
        .thenApply(
            reply ->
                reply instanceof Reply.Written(Outcome.Aborted aborted, _) && aborted.isCollision()
                    ? reply
                    : named(call, reply));
  }

  /// Executes a call with the node's own privileges, regardless of the user whose request caused
  /// it.
  public CompletableFuture<Reply> askForNode(Call call) {
    return send(clients.usual(), call, null, Principal.NODE);
  }

  /// Adds to the reply of an aborted transaction the key and table that caused the abort. Returns
  /// any other reply unchanged.
  private static Reply named(Call call, Reply reply) {
    Call.Transact transact = transaction(call);
    return transact != null && reply instanceof Reply.Written(Outcome.Aborted aborted, _)
        ? new Reply.Written(new Outcome.Aborted(aborted.step(), transact.why(aborted)), null)
        : reply;
  }

  /// Returns the transaction that a call contains, or null if it is not a transaction.
  static Call.@Nullable Transact transaction(Call call) {
    Call write = call instanceof Call.Named named ? named.write() : call;
    return write instanceof Call.Transact transact ? transact : null;
  }

  /// Creates a table, with defaults for the settings that `wanted` does not specify.
  ///
  /// @return the resulting definition; fails with an [ApiException]
  public CompletableFuture<TableSpec> createTable(TableSpec wanted, long timeoutNanos) {
    ServiceRequestContext context = ServiceRequestContext.current();
    return ask(new Call.GetCatalog(timeoutNanos))
        .thenCompose(
            context.makeContextAware(
                (Reply reply) -> {
                  List<Member> members = catalog(reply).members();
                  TableSpec spec = ApiException.reading(() -> wanted.forMembers(members));
                  return ask(new Call.CreateTable(spec, timeoutNanos))
                      .thenApply(created -> requireDone(created, spec));
                }));
  }

  private static <T> T requireDone(Reply reply, T result) {
    ApiError error = ApiError.of(reply);
    if (error != null) {
      throw new ApiException(error);
    }
    return result;
  }

  /// Executes a call that is not canceled if the caller disconnects.
  ///
  /// @param context the request, which identifies the user
  CompletableFuture<Reply> askAnyway(Call call, ServiceRequestContext context) {
    return send(clients.current(), call, null, Principal.of(context));
  }

  /// Sends the caller's session token in the trailers of a streamed response. Call it once the
  /// stream has no operation in flight.
  public static void tellSessionAtEnd(ServiceRequestContext context) {
    GatewaySession.tellAtEnd(context);
  }

  /// Adds to an `unavailable` error the number of replicas that the call needs. That comes from the
  /// catalog, which any node can supply without a quorum.
  ///
  /// @param principal the user for whom the catalog is read, whose privileges determine which
  ///   partition boundaries are visible
  private static CompletableFuture<Reply> explained(
      Gamut gamut, @Nullable String principal, Call call, Reply reply) {
    return QuorumErrorDetails.isUnavailable(reply)
        ? send(gamut, new Call.GetCatalog(CATALOG_NANOS_MAX), null, principal)
            .thenApply(
                found ->
                    found instanceof Reply.CatalogIs(Catalog catalog)
                        ? QuorumErrorDetails.explained(call, reply, catalog)
                        : reply)
        : CompletableFuture.completedFuture(reply);
  }

  /// Reads the items of a batch, each with its own reply; see [BatchRead].
  ///
  /// @param place the request's memory reservation, to which the values that are read are added
  public CompletableFuture<Reply> readMany(
      Call.GetMany all, RequestMemoryLimiter.Reservation place) {
    Gamut gamut = clients.current();
    String principal = Principal.current();
    var world =
        new BatchRead.World(
            call -> send(gamut, call, null, principal), System::nanoTime, place::hold);
    GatewayRequest request = GatewayRequest.current();
    GatewaySession session = request == null ? null : GatewaySession.of(request, all);
    Call.GetMany asked = session == null ? all : session.in(all);
    return new BatchRead(asked, world)
        .withLatency(peers.withRoundTrips(0, 3))
        .next()
        .thenApply(reply -> session == null ? reply : session.told(reply))
        .thenCompose(reply -> explained(gamut, principal, all, reply));
  }

  /// Follows the changes of a table for the caller, see [Gamut#changePages].
  ///
  /// @param partition the one to follow, from 0; -1 for all
  public ChangePages changes(String table, ChangePosition from, int partition) {
    return clients.current().changePages(table, from, partition, Principal.current());
  }

  /// Returns the flags of this node's catalog, which has every change that the node has confirmed.
  /// While the node starts, its client can have a newer catalog.
  public CompletableFuture<Map<String, Flag>> flags() {
    Catalog own = catalog.get();
    return own.version() >= firstVersion
        ? CompletableFuture.completedFuture(own.flags())
        : ask(new Call.GetCatalog(TIMEOUT_NANOS_DEFAULT + distanceNanos()))
            .thenApply(
                reply -> {
                  firstVersion = catalog(reply).version();
                  return catalog(reply).flags();
                });
  }

  private static Catalog catalog(Reply reply) {
    if (requireDone(reply, reply) instanceof Reply.CatalogIs(Catalog catalog)) {
      return catalog;
    }
    throw new IllegalStateException("a reply to something else: " + reply);
  }

  /// Registers a listener for state changes of the clients' circuit breakers; see
  /// [Gamut#onBreakerChange].
  public void onBreakerChange(Consumer<ChannelStatus> listener) {
    clients.onBreakerChange(listener);
  }

  @Override
  public void close() {
    clients.close();
  }

  /// Tracks the user on whose behalf an HTTP or gRPC request calls the nodes. If authentication is
  /// required, a call without a user has no privileges; see
  /// [dev.gamut.node.request.RequestAuthorizer#UNAUTHENTICATED].
  public static final class Principal {
    /// The principal of the node itself, which has all privileges. It is also used for
    /// administrators, and on nodes that do not require authentication.
    public static final String NODE = "";

    private static final AttributeKey<String> KEY = AttributeKey.valueOf(Principal.class, "NAME");

    private Principal() {}

    public static void set(ServiceRequestContext context, String name) {
      context.setAttr(KEY, name);
    }

    /// Returns the user of the request that the current thread is processing, or null if there is
    /// none.
    static @Nullable String current() {
      return of(ServiceRequestContext.currentOrNull());
    }

    public static @Nullable String of(@Nullable ServiceRequestContext context) {
      return context == null ? null : context.attr(KEY);
    }
  }
}
