package dev.gamut.client;

import static dev.gamut.base.Invariant.requireGiven;

import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.TestMode;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.CallExceptionPolicy;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.client.core.operation.Cancellation;
import dev.gamut.io.Credentials;
import dev.gamut.io.ThreadSteps;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Right;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.rpc.RoundTripEstimate;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;
import dev.gamut.world.Steps;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A client of a Gamut cluster. Thread-safe; an application needs only one instance. The client
/// maintains one connection to each node and batches concurrent requests into network frames.
///
/// ```java
/// try (Gamut gamut = Gamut.connect("localhost:7400")) {
///   Table carts = gamut.openTable(TableSpec.consensus("carts"));
///   carts.put("alice", "3 apples");
///   carts.get("alice").text().ifPresent(System.out::println);
/// }
/// ```
///
/// Blocking methods throw an [IllegalStateException] when called on the client's own thread, for
/// example from a listener or from a callback of an [AsyncTable] future.
///
/// Each request goes directly to the partition's leader or another replica. If the client cannot
/// reach them, another node forwards the request until a direct connection works again. Forwarding
/// adds one hop, appears as `via` in the receipt, and changes no guarantee.
///
/// The client validates requests before it sends them. A null argument causes a
/// [NullPointerException] in the calling thread, and a string with an unpaired surrogate an
/// [IllegalArgumentException].
///
/// Opening, creating and dropping a table can take 15 seconds, or the client's deadline if that is
/// longer. While the catalog has no leader, a call to an unknown table fails as unavailable.
public final class Gamut implements AutoCloseable, Locks {
  static final Duration CHANGE_DEADLINE = Duration.ofSeconds(15);

  /// How long [#close] waits for locks and snapshots to be released.
  private static final Duration RELEASE_WAIT = Duration.ofSeconds(3);

  private final ClientWorld world;
  private final ClientCore core;
  private final TransactionRetryQueue reruns;
  private final BlockingApiScheduler scheduler;
  private final ThreadSteps steps;
  private final ClientCallQueue mailbox;
  private final ClientOptions options;
  private final AtomicBoolean isClosed = new AtomicBoolean();
  private final ClientListenerDispatcher.ChannelEvents channels =
      new ClientListenerDispatcher.ChannelEvents();
  private final Flags flags;
  final RunningConsumers consumers = new RunningConsumers();
  final OpenClientResources resources = new OpenClientResources();
  final TransactionBypassCheck bypass;

  /// Null for gateways and tools, which report outages to their own callers.
  final @Nullable ClientOutageLog outages;

  private final @Nullable CallLoops loops;

  /// Null if the client has no call listener.
  private final @Nullable ObservedCalls observed;

  /// Completed when the core has stopped.
  private final CompletableFuture<Void> ended = new CompletableFuture<>();

  private Gamut(ClientOptions options, ClientWorld world, BlockingApiScheduler scheduler) {
    this.world = world;
    this.scheduler = scheduler;
    reruns = new TransactionRetryQueue(scheduler);
    bypass = new TransactionBypassCheck(scheduler, options.hasStrictTransactions());
    this.options = options;
    loops = options.hasLoopNotices() ? CallLoops.logged() : null;
    observed = options.observedCalls();
    outages = options.api() == ClientApi.JAVA ? new ClientOutageLog(scheduler) : null;
    steps = new ThreadSteps(world.loop());
    Steps coreSteps =
        scheduler instanceof SimulatedApiScheduler simulated ? simulated.steps() : steps;
    ClientCore.Dependencies dependencies =
        new ClientCore.Dependencies(
            world.loop(), world.clock(), world.entropy(), world.dialer(), coreSteps, channels);
    core =
        new ClientCore(
            dependencies, options.config(), options.api(), CallExceptionPolicy.END_THEIR_CALL);
    mailbox = new ClientCallQueue(world.loop(), core);
    flags =
        new Flags(
            this, (news, contact) -> world.loop().post(() -> core.watchCatalog(news, contact)));
    world.alarm().whenBroken(this::broken);
    world.loop().post(core::prepare);
  }

  private void broken(Throwable cause) {
    mailbox.broken(cause);
    resources.endAll(
        new OpenClientResources.Ending(new Reply.Broken(cause), Thread.currentThread()));
    steps.end();
    ended.complete(null);
  }

  /// Connects to a cluster through any of the given nodes. Returns immediately and connects in the
  /// background, so an unreachable cluster is reported by the first call.
  ///
  /// @param addresses node addresses in the form `host:port`
  public static Gamut connect(String... addresses) {
    return connect(ClientOptions.of(addresses));
  }

  /// Connects to a cluster with the given options. See [#connect(String...)].
  public static Gamut connect(ClientOptions options) {
    requireGiven(options, "options");
    Credentials credentials = options.credentials();
    ClientWorld.Provider worlds = Providers.world();
    return connect(options, credentials == null ? worlds.open() : worlds.open(credentials));
  }

  /// Connects with the given options, using the event loop, clock and network transport of `world`.
  /// Closing the client also closes `world`.
  public static Gamut connect(ClientOptions options, ClientWorld world) {
    return new Gamut(
        requireGiven(options, "options"),
        requireGiven(world, "world"),
        BlockingApiScheduler.SYSTEM);
  }

  /// Connects a client whose blocking methods are called from `steps` and wait in the virtual time
  /// of `world`. Intended for Gamut's simulator. Flags and [AsyncDocuments] use threads of their
  /// own and are not supported.
  ///
  /// @throws IllegalStateException unless this JVM was started for testing
  public static Gamut simulated(ClientOptions options, ClientWorld world, Steps steps) {
    TestMode.require("a simulated client");
    requireGiven(options, "options");
    requireGiven(world, "world");
    return new Gamut(
        options, world, new SimulatedApiScheduler(world, requireGiven(steps, "steps")));
  }

  /// Connects with a low-level configuration. Intended for Gamut's own tools; applications use
  /// [ClientOptions].
  public static Gamut connect(ClientConfig config) {
    return connect(ClientOptions.of(config));
  }

  /// Connects with a low-level configuration, using the event loop, clock and network transport of
  /// `world`. Closing the client also closes `world`.
  public static Gamut connect(ClientConfig config, ClientWorld world) {
    return connect(ClientOptions.of(config), world);
  }

  /// Returns the deadline of a call that specifies none.
  Duration deadline() {
    return options.deadline(world.dialer().clusterRoundTripNanos());
  }

  /// Returns the maximum deadline of a call.
  Duration longestDeadline() {
    return options.longestDeadline();
  }

  /// Starts a single in-memory node in this JVM, for a test or a tool. Startup takes a fraction of
  /// a second. See [#embedded(EmbeddedConfig)].
  public static EmbeddedCluster embedded() {
    return embedded(EmbeddedConfig.inMemory());
  }

  /// Starts a cluster in this JVM and returns when its nodes are serving. Requires `gamut-server`
  /// on the class path.
  ///
  /// ```java
  /// try (EmbeddedCluster cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3))) {
  ///   Gamut gamut = cluster.client();
  /// }
  /// ```
  ///
  /// @throws java.io.UncheckedIOException if a port or directory is not available
  public static EmbeddedCluster embedded(EmbeddedConfig config) {
    requireGiven(config, "config");
    return Providers.nodes().start(config);
  }

  /// Runs an ACID transaction within the client's default deadline. Its reads and writes take
  /// effect atomically, or nothing is written.
  ///
  /// ```java
  /// gamut.transaction(tx -> {
  ///   tx.in(stock).change("tv", Change.add("count", -1).atLeast(0));
  ///   Account ann = tx.in(accounts).get("ann").orElseThrow();
  ///   tx.in(accounts).put("ann", ann.minus(price));
  ///   tx.in(orders).putIfAbsent(id, order);
  /// });
  /// ```
  ///
  /// Transactions are strictly serializable across keys, partitions and tables. A transaction can
  /// use consensus and single-leader tables, and is limited to 500 keys and 2 MiB. Write the most
  /// contended key first: only the other keys are locked during the commit.
  ///
  /// If another client modifies an item that the transaction has read, or inserts one into a range
  /// that it has read, `body` runs again after a randomized, increasing backoff. It should
  /// therefore have no side effects other than reads and writes through `tx`; see
  /// [ClientOptions#withStrictTransactions]. It never runs again after an unknown outcome.
  ///
  /// An exception thrown by `body` is propagated, and nothing is written. Unless its documentation
  /// says otherwise, a [GamutException] also means that nothing was written.
  ///
  /// @throws GamutException.UnknownOutcomeException if the commit's outcome is unknown; the
  ///   transaction is applied at most once
  /// @throws GamutException.TransactionRefusedException if a condition is not satisfied or a change
  ///   cannot be applied
  /// @throws GamutException.UnavailableException if the deadline passes
  public void transaction(Consumer<Transaction> body) {
    requireGiven(body, "body");
    inTransaction(
        deadline(),
        tx -> {
          body.accept(tx);
          return Boolean.TRUE;
        });
  }

  /// Runs a transaction that returns a result. See [#transaction] for guarantees and exceptions.
  ///
  /// @param within the deadline for all attempts together
  /// @return the result of the last run of `body`
  public <T extends @Nullable Object> T inTransaction(
      Duration within, Function<Transaction, T> body) {
    ClientOptions.requireTime(within, "within");
    requireGiven(body, "body");
    bypass.checkTransaction();
    return bypass.<T>exempt(() -> new TransactionLoop(this, within).run(body));
  }

  /// Reads several items as of one moment. See [#readAll(List)].
  public List<ReadResult> readAll(TableItem... items) {
    return readAll(Arrays.asList(requireGiven(items, "items")));
  }

  /// Reads up to 500 items of any tables that support transactions, as of one moment. The read is
  /// strictly serializable: it sees all or none of the writes of each transaction, and every write
  /// that was acknowledged before it started.
  ///
  /// ```java
  /// List<ReadResult> both = gamut.readAll(accounts.item("ann"), stock.item("tv"));
  /// ```
  ///
  /// Concurrent writes do not make it fail. It waits for its turn and locks the keys against writes
  /// while it reads them, which takes two log entries in each partition.
  ///
  /// @return one result for each item, in the order of `items`
  /// @throws GamutException.BadRequestException if a table does not support transactions
  /// @throws GamutException.LimitException if there are too many items, or their values exceed 2
  ///   MiB
  /// @throws GamutException.UnavailableException if the shortest deadline of the table handles
  ///   passes
  public List<ReadResult> readAll(List<TableItem> items) {
    return TableItem.readAll(this, Invariant.requireAllGiven(items, "items"));
  }

  /// Takes a consistent snapshot of the named tables. Close it when it has been read.
  ///
  /// @throws GamutException.UnavailableException if a partition is unavailable, or a transaction in
  ///   it is in doubt. Taking the snapshot can take up to a minute during a failover
  public Snapshot snapshot(String... tables) {
    return Snapshot.take(
        this, Invariant.requireAllGiven(Arrays.asList(requireGiven(tables, "tables")), "tables"));
  }

  /// Returns the rows of a split in key order, fetched page by page. The snapshot may have been
  /// taken by another client or process. The result can be iterated more than once.
  ///
  /// Its iterators throw a [GamutException.SnapshotLostException] if the snapshot no longer exists,
  /// and a [GamutException.UnavailableException] if an acknowledged write could be missing.
  public Iterable<Row> read(SnapshotSplit split) {
    requireGiven(split, "split");
    return () -> new SnapshotSplitIterator(new ClientSnapshotCalls(this), split);
  }

  BlockingApiScheduler scheduler() {
    return scheduler;
  }

  TransactionRetryQueue reruns() {
    return reruns;
  }

  /// Returns a handle for the named table. This method sends no request and does not check that the
  /// table exists, so handles need not be cached.
  public Table table(String name) {
    return new Table(this, requireGiven(name, "name"));
  }

  /// Starts a new session, which provides read-your-writes and monotonic reads.
  public Session session() {
    return new Session(this, SessionToken.EMPTY);
  }

  /// Resumes a session from its token, which may come from another process.
  ///
  /// @param token the result of [Session#token]
  /// @throws IllegalArgumentException if `token` is not a valid session token
  public Session session(String token) {
    return new Session(this, SessionToken.parse(requireGiven(token, "token")));
  }

  /// Returns the definitions of all tables, sorted by name.
  public List<TableSpec> tables() {
    return catalog().userTables().stream().map(dev.gamut.model.Table::spec).toList();
  }

  /// Returns the catalog (the cluster's metadata) as one of the nodes currently knows it.
  public Catalog catalog() {
    return ClientReplyConverter.as(
            Reply.CatalogIs.class,
            call(new Call.GetCatalog(withDistance(CHANGE_DEADLINE).toNanos())))
        .catalog();
  }

  /// Opens a table, creating it if it does not exist. The table is ready for use when this method
  /// returns. Any number of clients can call it concurrently.
  ///
  /// An existing table is never modified. If it differs from `spec` only in options that `gamut
  /// table alter` can change, the client logs a warning with the command to run. Options that
  /// `spec` leaves unspecified are not compared.
  ///
  /// Options that require an online migration must match: the strategy, the partitioning, the
  /// conflict policy, asynchronous acknowledgement, and the replica count of a table that is
  /// neither consensus nor single-leader. A table that has been migrated is opened in its current
  /// form instead.
  ///
  /// @throws GamutException.TableExistsException if the table exists with a different strategy,
  ///   partitioning or conflict policy; the message describes the difference
  public Table openTable(TableSpec spec) {
    return new TableOpener(this, requireGiven(spec, "spec")).open();
  }

  /// Creates a table. The table is ready for use when this method returns.
  ///
  /// @throws GamutException.TableExistsException if a table with that name exists
  public Table createTable(TableSpec spec) {
    requireGiven(spec, "spec");
    TableSpec complete = spec.isComplete() ? spec : spec.forMembers(catalog().members());
    change(new CatalogChange.CreateTable(complete));
    return table(spec.name());
  }

  /// Drops a table and all of its data.
  public void dropTable(String name) {
    requireGiven(name, "name");
    change(new CatalogChange.DropTable(name));
  }

  /// Starts moving a replica of a partition to a node that has no replica of it. Reads and writes
  /// continue during the move; use [#catalog] to see when it has finished. This method is
  /// idempotent.
  ///
  /// @param lost whether the data on `from` is permanently lost. If true, the move does not wait
  ///   for that node, and data that only it stored is lost
  /// @throws GamutException if the move is not possible, for example because another replica of the
  ///   partition is being moved or the table is local
  public void moveReplica(PartitionId partition, NodeId from, NodeId to, boolean lost) {
    change(
        new CatalogChange.MoveReplica(
            requireGiven(partition, "partition"),
            requireGiven(from, "from"),
            requireGiven(to, "to"),
            lost));
  }

  /// Discards a node's replica of a partition of a leaderless table and starts rebuilding it from
  /// the other replicas. Use [#catalog] to see when the rebuild has finished.
  ///
  /// @param partition the partition as read from the catalog. If the replica has been discarded
  ///   since then, this method does nothing
  /// @param forced whether to proceed even if acknowledged writes may be lost
  /// @throws GamutException if the rebuild is not possible, or if it might lose acknowledged writes
  ///   and `forced` is false
  public void rebuildReplica(PartitionDescriptor partition, NodeId node, boolean forced) {
    requireGiven(partition, "partition");
    long origin = partition.originOf(requireGiven(node, "node"));
    change(new CatalogChange.RebuildReplica(partition.id(), node, origin, forced));
  }

  /// Grants a user a privilege on the given tables, in addition to the user's existing privileges.
  /// Returns when all reachable nodes have applied the change.
  ///
  /// @param tables table names, or `*` for all tables
  /// @throws GamutException.ForbiddenException if the caller is not an administrator
  public void grant(String user, Right right, String... tables) {
    changeRights(user, right, tables, true);
  }

  /// Revokes a privilege on the given tables, together with the privileges that include it.
  /// Revoking read access also revokes write access; revoking write access leaves read access. See
  /// [#grant].
  public void revoke(String user, Right right, String... tables) {
    changeRights(user, right, tables, false);
  }

  private void changeRights(String user, Right right, String[] tables, boolean isGrant) {
    requireGiven(user, "user");
    requireGiven(right, "right");
    SortedMap<String, Right> rights = new TreeMap<>();
    for (String table : requireGiven(tables, "tables")) {
      rights.put(requireGiven(table, "table"), right);
    }
    change(new CatalogChange.ChangeRights(user, rights, isGrant));
  }

  /// Returns the cluster's feature flags. The first call subscribes this client to flag changes.
  public Flags flags() {
    return flags.listening();
  }

  ClientWorld world() {
    return world;
  }

  /// Returns a change feed consumer. Consumers with the same name form a group and divide a table's
  /// partitions among themselves, also across processes.
  public ChangeConsumer consumer(String name) {
    return new ChangeConsumer(this, requireGiven(name, "name"));
  }

  /// Opens an asynchronous, paged reader of a table's change feed. Intended for gateways;
  /// applications use [Table#changes].
  ///
  /// @param only the zero-based number of the partition to read, or -1 for all partitions
  /// @param principal the user on whose behalf to read, or null for this client's own user
  public ChangePages changePages(
      String table, ChangePosition from, int only, @Nullable String principal) {
    requireGiven(table, "table");
    requireGiven(from, "from");
    BiConsumer<Call, Consumer<Reply>> calls =
        (call, done) ->
            (principal == null ? core : core.of(principal))
                .submit(
                    call,
                    outages == null ? done : done.andThen(reply -> outages.observe(table, reply)));
    return new ChangePages(
        this, new ChangeReader(calls, world.loop(), world.clock(), table, from, only));
  }

  boolean isClosed() {
    return isClosed.get();
  }

  /// Returns whether the caller is the client's own thread, which must not block.
  boolean isOwnThread() {
    return !scheduler.isSimulated() && world.loop().isCurrent();
  }

  void requireOtherThread() {
    if (isOwnThread()) {
      throw new IllegalStateException(
          "a blocking call on the client's own thread would deadlock; use the"
              + " future's …Async methods");
    }
  }

  /// Throws an exception unless the calling thread can start a blocking call.
  void requireCanBlock() {
    requireOtherThread();
    if (Thread.currentThread().isInterrupted()) {
      throw new GamutException.InterruptedCallException(
          "not sent: the calling thread was interrupted");
    }
  }

  /// Returns the status of each node, or the reason why the node did not report it.
  public List<Reply.MemberStatus> status() {
    return ClientReplyConverter.as(
            Reply.Statuses.class, call(new Call.GetStatus(deadline().toNanos())))
        .members();
  }

  /// Returns the nodes whose circuit breaker is not closed because they respond to this client too
  /// slowly or not at all. Requests that other nodes can serve are routed to those nodes.
  public List<ChannelStatus> troubledNodes() {
    return channels.open();
  }

  /// Registers a listener for later state changes of the nodes' circuit breakers: open, half-open
  /// and closed. The listener runs on the client's own thread and must not block.
  public void onBreakerChange(Consumer<ChannelStatus> listener) {
    channels.add(requireGiven(listener, "listener"));
  }

  /// Returns the most recently detected values that lost to concurrent writes in a last-writer-wins
  /// or add-wins table. Replicas retain these values in a conflict ledger for at least one day; no
  /// other copy exists. To restore a value, put [Reply.Conflict#lost].
  ///
  /// @param countMax the maximum number of conflicts. [Integer#MAX_VALUE] returns all of them,
  ///   which must then fit in memory
  /// @throws GamutException if the table does not exist or has no conflict ledger
  public Reply.Conflicts conflicts(String table, int countMax) {
    return ClientReplyConverter.as(
        Reply.Conflicts.class,
        call(new Call.GetConflicts(table, null, countMax, deadline().toNanos())));
  }

  private Duration withDistance(Duration time) {
    return time.plusNanos(
        RoundTripEstimate.PER_DEFAULT_TIMEOUT * world.dialer().clusterRoundTripNanos());
  }

  void change(CatalogChange change) {
    long nanos = Math.max(CHANGE_DEADLINE.toNanos(), deadline().toNanos());
    ClientReplyConverter.requireChanged(
        call(new AdminCall(change, false, nanos)), scheduler.logger());
  }

  /// Returns up to 100 code locations at which this application makes many sequential single-item
  /// calls that a batch could replace. Each location was logged when it was detected; see
  /// [ClientOptions#withLoopNotices].
  public List<CallLoop> callLoops() {
    return loops == null ? List.of() : loops.found();
  }

  /// Checks a call that is about to be submitted, and reports it to the listener.
  private ObservedCalls.@Nullable Observed begin(Call call) {
    bypass.check(call);
    ObservedCalls calls = observed;
    return calls == null
        ? null
        : bypass.<ObservedCalls.@Nullable Observed>exempt(() -> calls.begin(call));
  }

  /// Returns null if the client has no call listener.
  @Nullable ObservedCalls observed() {
    return observed;
  }

  /// Executes a low-level call and waits for its reply. A failed call is returned as a
  /// [Reply.Failed].
  public Reply call(Call call) {
    requireGiven(call, "call");
    if (TestMode.ENABLED && scheduler instanceof SimulatedApiScheduler simulated) {
      return simulated.reply(send(call));
    }
    requireCanBlock();
    BlockingSubmission submission = new BlockingSubmission(call, begin(call));
    mailbox.submit(submission);
    try {
      Reply reply = loops == null ? submission.await() : submission.await(loops);
      // Closing the connections must not look like an outage.
      return isClosed() && ClientReplyConverter.canReportOutage(reply)
          ? ClientCallQueue.CLOSED
          : reply;
    } catch (GamutException.InterruptedCallException e) {
      mailbox.cancel(submission);
      throw e;
    }
  }

  /// Submits a low-level call without waiting. The future completes on the client's own thread.
  public CompletableFuture<Reply> send(Call call) {
    return send(call, reply -> reply);
  }

  /// Submits a low-level call that can be canceled. After cancellation, the client sends no further
  /// requests for the call's writes, and they end as if their deadline had passed. Requests that
  /// were already sent may still be applied.
  ///
  /// @param givenUp cancels the call when it completes
  public CompletableFuture<Reply> send(Call call, CompletionStage<?> givenUp) {
    return send(call, requireGiven(givenUp, "givenUp"), null);
  }

  /// Submits a low-level call on behalf of another user. Intended for gateways. See [#send(Call,
  /// CompletionStage)].
  ///
  /// @param givenUp cancels the call when it completes; null if the call is never canceled
  /// @param principal the user on whose behalf to call, or null for this client's own user
  public CompletableFuture<Reply> send(
      Call call, @Nullable CompletionStage<?> givenUp, @Nullable String principal) {
    requireGiven(call, "call");
    var submission = new AsyncSubmission<>(mailbox, call, begin(call), reply -> reply);
    if (givenUp != null) {
      submission.cancellation = new Cancellation();
    }
    submission.principal = principal;
    mailbox.submit(submission);
    if (givenUp != null) {
      var unused = givenUp.whenComplete((unused2, unused3) -> mailbox.cancel(submission));
    }
    return submission.future;
  }

  <T> CompletableFuture<T> send(Call call, Function<Reply, T> result) {
    requireGiven(call, "call");
    AsyncSubmission<T> submission = new AsyncSubmission<>(mailbox, call, begin(call), result);
    mailbox.submit(submission);
    return submission.future;
  }

  /// Closes the client. Running consumers first stop and save their positions. Lock holders are
  /// notified, and their locks are released. Calls in flight then end, with an unknown outcome if
  /// they may have been applied, and all connections are closed.
  ///
  /// On the client's own thread, this method returns immediately and closes it in the background.
  @Override
  public void close() {
    if (isOwnThread()) {
      scheduler.start(this::close);
      return;
    }
    consumers.stopAll();
    if (isClosed.getAndSet(true)) {
      return;
    }
    var ending = new OpenClientResources.Ending(ClientCallQueue.CLOSED, Thread.currentThread());
    world.loop().post(() -> resources.endAll(ending));
    scheduler.awaitUninterruptibly(resources.drained(), withDistance(RELEASE_WAIT));
    mailbox.close();
    world
        .loop()
        .post(
            () -> {
              core.close();
              mailbox.rejectInProgress();
              steps.end();
              ended.complete(null);
            });
    while (!ended.isDone()) {
      scheduler.awaitUninterruptibly(ended, RELEASE_WAIT);
    }
    closeWorld();
  }

  private void closeWorld() {
    try {
      world.resources().close();
    } catch (Exception e) {
      throw new IllegalStateException("the client's resources could not be closed", e);
    }
  }
}
