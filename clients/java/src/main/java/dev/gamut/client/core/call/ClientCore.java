package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.channel.ChannelStatus;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.CallExceptionPolicy;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ConfinedCall;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.SiteScope;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.call.CatalogRefresh.Knowledge;
import dev.gamut.client.core.operation.CallSteps;
import dev.gamut.client.core.operation.Cancellation;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.ClientErrorMessages;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.io.Clock;
import dev.gamut.io.Connection;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.TableId;
import dev.gamut.model.TableRestore;
import dev.gamut.model.TableSpec;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.resilience.CircuitBreaker;
import dev.gamut.rpc.ChannelConfig;
import dev.gamut.rpc.DeadlineQueue;
import dev.gamut.rpc.RequestChannels;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Operation;
import dev.gamut.world.Steps;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The single-threaded core of the client, which turns each [Call] into requests and one [Reply].
/// The public API, the gateways, the command line and the simulator all use it. A call takes these
/// steps:
///
/// 1. [CallLimits] validates it, and its deadline is fixed.
/// 2. The table is looked up in [CatalogCache], and the call is split into operations.
/// 3. [OperationDispatcher] picks a replica through [Route], assigns each write an operation id
///    from [ClientIds], and sends it over a [dev.gamut.rpc.RequestChannel].
/// 4. After each attempt, `RetryHandler` replies, retries, or refreshes the catalog first.
///
/// Invariants:
///
/// - Methods are called, and replies are delivered, only on the event loop. Time, randomness and
///   connections are injected, so the core is deterministic.
/// - Every call receives exactly one reply.
/// - A write keeps its operation id across retries, so nodes can detect duplicates.
/// - A [Failure] means that nothing was applied. Once an attempt may have been delivered and has no
///   response, [OutcomeTracker] reports an unknown outcome unless a response from replicated state
///   settles it.
public final class ClientCore {
  private static final long FIRST_CONTACT_NANOS = 5_000_000_000L;

  private final Loop loop;
  private final CallSteps steps;
  private final RequestChannels channels;
  private final DeadlineQueue queue;
  private final OperationDispatcher dispatcher;
  private final CatalogRefresh newerCatalog;
  private final ItemCalls items;
  private final CatalogCalls changes;
  private final LockCalls locks;
  private final UnsplitTables unsplitTables;
  private final CatalogWatch watch;
  private boolean isClosed;

  /// The clients that act for recently active principals, and share this client's connections.
  private final PrincipalClients principals = new PrincipalClients();

  /// Creates a core for tests and the simulator, to which unexpected exceptions propagate.
  public ClientCore(
      Loop loop,
      Clock clock,
      RandomSource entropy,
      Connection.Dialer dialer,
      Steps steps,
      ClientConfig config) {
    this(
        new Dependencies(loop, clock, entropy, dialer, steps, unused -> {}),
        config,
        CallExceptionPolicy.ESCAPE);
  }

  public ClientCore(Dependencies dependencies, ClientConfig config, CallExceptionPolicy defects) {
    this(dependencies, config, ClientApi.JAVA, defects);
  }

  public ClientCore(
      Dependencies dependencies, ClientConfig config, ClientApi api, CallExceptionPolicy defects) {
    this(
        dependencies.loop(),
        new CallSteps(defects, dependencies.steps()),
        new RequestChannels(
            new RequestChannels.Dependencies(
                dependencies.loop(),
                dependencies.clock(),
                dependencies.dialer(),
                dependencies.entropy()),
            channels(config),
            dependencies.changes()),
        new DeadlineQueue(dependencies.loop(), dependencies.clock()),
        config,
        api);
  }

  private ClientCore(
      Loop loop,
      CallSteps steps,
      RequestChannels channels,
      DeadlineQueue queue,
      ClientConfig config,
      ClientApi api) {
    this.loop = loop;
    this.steps = steps;
    this.channels = channels;
    this.queue = queue;
    dispatcher = new OperationDispatcher(config, api, channels, queue, steps);
    newerCatalog = new CatalogRefresh(dispatcher);
    items = new ItemCalls(dispatcher, this::submit, this::restart);
    changes = new CatalogCalls(dispatcher, newerCatalog);
    locks = new LockCalls(this, dispatcher, changes);
    watch = new CatalogWatch(dispatcher);
    unsplitTables = new UnsplitTables(this, changes, dispatcher);
  }

  private static ChannelConfig channels(ClientConfig config) {
    return new ChannelConfig(
        config.limits().inFlightSizeMax(),
        config.attemptTimeoutNanos() / 4 * 3,
        config.backoff().firstNanos(),
        config.backoff().maxNanos(),
        CircuitBreaker.Config.defaults().withSlowNanos(config.attemptTimeoutNanos()));
  }

  /// Submits a call. The reply is delivered on the loop, possibly before this method returns.
  public void submit(Call call, Consumer<Reply> done) {
    submit(call, null, done);
  }

  /// Submits a call that can be canceled; see [#submit(Call, Consumer)].
  public void submit(Call call, @Nullable Cancellation cancellation, Consumer<Reply> done) {
    assert loop.isCurrent();
    if (isClosed) {
      done.accept(Reply.Failed.of(Failure.Reason.CLOSED, "the client is closed"));
      return;
    }
    steps.run(done, () -> check(call, cancellation, done));
  }

  /// Returns a client that shares these connections and acts with another principal's privileges.
  public ClientCore of(String principal) {
    assert loop.isCurrent();
    if (isClosed || principal.equals(dispatcher.config().principal())) {
      return this;
    }
    ClientCore client = principals.get(principal, this::create);
    client.watch.follow(watch);
    return client;
  }

  private ClientCore create(String principal) {
    ClientConfig config = dispatcher.config().withPrincipal(principal);
    return new ClientCore(loop, steps, channels, queue, config, dispatcher.api());
  }

  private void check(Call call, @Nullable Cancellation cancellation, Consumer<Reply> done) {
    Reply.Failed error = CallLimits.check(call, dispatcher.config());
    if (error != null) {
      done.accept(error);
      return;
    }
    long deadline = channels.now() + call.timeoutNanos();
    TableId only = call instanceof TableBoundCall bound ? bound.id() : null;
    SiteScope scope = call instanceof ConfinedCall confined ? confined.scope() : null;
    Call plain = call instanceof ConfinedCall confined ? confined.call() : call;
    Consumer<Reply> answer =
        plain instanceof Call.Named named ? items.retries().reporting(named, done) : done;
    start(
        new CallContext(
            TableBoundCall.unbound(plain), only, scope, deadline, cancellation, answer));
  }

  /// Starts polling the nodes for catalog changes.
  ///
  /// @param listener receives each catalog that the client learns
  public void watchCatalog(Consumer<Catalog> listener) {
    assert loop.isCurrent();
    if (!isClosed) {
      dispatcher.catalog().setListener(listener);
      watch.startForListener();
    }
  }

  /// Starts polling the nodes for catalog changes, and reports whether the catalog is current.
  ///
  /// @param reachability is notified whenever the cluster becomes reachable or unreachable. It
  ///   first receives `true` once the client has the leader's catalog, or any node's if there is no
  ///   leader
  public void watchCatalog(Consumer<Catalog> listener, Consumer<Boolean> reachability) {
    watchCatalog(listener);
    submit(
        new Call.GetCatalog(FIRST_CONTACT_NANOS),
        reply -> watch.setReachabilityListener(reachability, reply instanceof Reply.CatalogIs));
  }

  /// Connects to a node and fetches the catalog ahead of the first call. The catalog is then
  /// refreshed every two seconds.
  public void prepare() {
    assert loop.isCurrent();
    if (!isClosed) {
      submit(new Call.GetCatalog(FIRST_CONTACT_NANOS), unused -> {});
      watch.start();
    }
  }

  /// Closes all connections. Calls in flight end first: with an unknown outcome if they may have
  /// been applied, and otherwise with a failure.
  public void close() {
    if (!isClosed) {
      isClosed = true;
      dispatcher.close();
      for (ClientCore each : principals.all()) {
        each.isClosed = true;
        each.dispatcher.close();
      }
      queue.close();
      channels.close();
    }
  }

  /// Returns the total size of the unfinished operations in bytes.
  public long pendingSize() {
    return dispatcher.pendingSize();
  }

  /// The services that the client's environment supplies, so that a simulation can replace them.
  ///
  /// @param changes receives the state changes of the nodes' circuit breakers
  public record Dependencies(
      Loop loop,
      Clock clock,
      RandomSource entropy,
      Connection.Dialer dialer,
      Steps steps,
      Consumer<ChannelStatus> changes) {}

  /// Returns the status of the channel to each node that this client has used.
  public List<ChannelStatus> channels() {
    return channels.statuses();
  }

  /// An accepted call with its deadline and reply callback.
  ///
  /// @param boundTable the ID of the table to which the call is bound; null for any table with its
  ///   name
  /// @param cancellation cancels its writes before the deadline; null if it cannot be canceled
  record CallContext(
      Call call,
      @Nullable TableId boundTable,
      @Nullable SiteScope scope,
      long deadlineNanos,
      @Nullable Cancellation cancellation,
      Consumer<Reply> done) {
    void reply(Reply reply) {
      done.accept(reply);
    }

    /// Returns the table that the call addresses, or null if the catalog has no such table.
    @Nullable TableView findTable(CatalogView view) {
      String name = tableOf(call);
      TableView table = name == null ? null : view.table(name);
      if (table == null) {
        return null;
      }
      // The table that a restore is still filling (a staged table) can be addressed only by its ID.
      boolean isAddressed =
          boundTable == null
              ? !TableRestore.isStaged(table.table().spec())
              : table.table().id().equals(boundTable);
      return isAddressed ? table : null;
    }

    /// Returns the context for one item of this batch.
    CallContext part(Call one, Consumer<Reply> other) {
      SiteScope ofItem = scope == null ? null : scope.forBatch();
      return new CallContext(one, boundTable, ofItem, deadlineNanos, cancellation, other);
    }

    CallContext with(Consumer<Reply> other) {
      return new CallContext(call, boundTable, scope, deadlineNanos, cancellation, other);
    }

    CallContext with(long otherDeadlineNanos, Consumer<Reply> other) {
      return new CallContext(call, boundTable, scope, otherDeadlineNanos, cancellation, other);
    }
  }

  private void start(CallContext context) {
    if (isClosed) {
      context.reply(ClientErrorMessages.closed());
    } else if (watch.isOutdated()) {
      watch.refresh(() -> steps.run(context.done(), () -> start(context)));
    } else {
      start(context, Knowledge.CACHED);
    }
  }

  private void start(CallContext context, Knowledge knowledge) {
    CatalogView view = dispatcher.catalog().view();
    Call call = context.call();
    TableView table = view == null ? null : context.findTable(view);

    if (view == null
        || (knowledge == Knowledge.CACHED && !canUseCachedCatalog(view, call, table))) {
      restart(context);
      return;
    }
    SessionTableCheck.enter(call, view);
    String name = tableOf(call);
    if (name != null && table == null && !(call instanceof LockCall)) {
      context.reply(missingTable(name, view, knowledge));
      return;
    }
    for (String other : otherTablesOf(call)) {
      TableView found = view.table(other);
      if (found == null && knowledge == Knowledge.CACHED) {
        restart(context);
        return;
      }
      if (found == null) {
        context.reply(missingTable(other, view, knowledge));
        return;
      }
      if (!found.table().isCut()) {
        unsplitTables.handle(context, (Call.OfTable) call, found.table());
        return;
      }
    }
    dispatch(context, view, table, knowledge);
  }

  private void dispatch(
      CallContext context, CatalogView view, @Nullable TableView table, Knowledge knowledge) {
    Call call = context.call();
    switch (call) {
      case LockCall unused -> locks.begin(context, view, table);
      case Call.OfCatalog of -> changes.execute(context, of.change());
      case Call.OfItems of when knowledge == Knowledge.CACHED ->
          startWithCached(context, of, view, requireNonNull(table));
      case Call.OfTable of -> startOnTable(context, of, requireNonNull(table));
      case TableBoundCall unused -> throw Invariant.unreachable("asked for by its id: " + call);
      case Call.GetCatalog unused -> context.reply(new Reply.CatalogIs(view.catalog()));
      case Call.RecallCatalog unused -> context.reply(new Reply.CatalogIs(view.catalog()));
      case Call.GetUsers unused -> changes.readUsers(context, 0);
      case BackupCall.GetUsers unused ->
          changes.readUsers(context, Operation.NewestCatalog.WITH_TOKENS);
      case BackupCall.GetSchedule unused ->
          changes.readUsers(context, Operation.NewestCatalog.WITH_BACKUPS);
      case Call.GetStatus unused -> StatusRun.start(dispatcher, context, view);
      case BackupCall.ProbeMembers unused -> StatusRun.start(dispatcher, context, view);
      case BackupCall.OpenViews of ->
          SnapshotRun.start(dispatcher, loop, context, of, this::submit);
      case BackupCall.ReadView of -> ViewCalls.read(dispatcher, context, of);
      case BackupCall.ReadViewAt of -> ViewCalls.read(dispatcher, context, of);
      case BackupCall.ReadChangedItems of -> ViewCalls.readChanges(dispatcher, context, of);
      case BackupCall.ListChangedKeys of ->
          ReplicaMerge.listChangedKeys(dispatcher, context, of, view);
      case BackupCall.ScanReplicas of -> ReplicaMerge.start(dispatcher, context, of, view);
      case BackupCall.CloseViews of -> {
        of.views().forEach(each -> ViewCalls.close(dispatcher, each));
        context.reply(new Reply.Changed(view.catalog().version()));
      }
    }
  }

  private static Reply missingTable(String name, CatalogView view, Knowledge knowledge) {
    return knowledge == Knowledge.FROM_LEADER
        ? ClientErrorMessages.noSuchTable(name, view.catalog())
        : ClientErrorMessages.unconfirmedTable(name);
  }

  private void startWithCached(
      CallContext context, Call.OfItems call, CatalogView view, TableView table) {
    boolean[] isSent = {false};
    startOnTable(context.with(reply -> confirm(context, view, reply, isSent[0])), call, table);
    isSent[0] = true;
  }

  /// Delivers the reply to a call that was planned with the cached catalog. If the reply is a
  /// rejection, the table may have changed since that catalog was fetched. The latest catalog is
  /// then checked, and the call restarts if it defines the table differently.
  ///
  /// @param isSent false if the client itself rejected the call. If no node can confirm that, the
  ///   call fails as unavailable, because it may be valid by now
  private void confirm(CallContext context, CatalogView used, Reply reply, boolean isSent) {
    if (isClosed || !isRejectedByTable(reply)) {
      context.reply(reply);
      return;
    }
    newerCatalog.find(
        context.with(failed -> context.reply(!isSent && isUnavailable(failed) ? failed : reply)),
        knowledge -> {
          CatalogView newest = requireNonNull(dispatcher.catalog().view());
          if (definitions(context.call(), newest).equals(definitions(context.call(), used))) {
            context.reply(reply);
          } else {
            steps.run(context.done(), () -> start(context, knowledge));
          }
        });
  }

  private static boolean isUnavailable(Reply reply) {
    return reply instanceof Reply.Failed(Failure failure)
        && failure.reason() == Failure.Reason.UNAVAILABLE;
  }

  static boolean isRejectedByTable(Reply reply) {
    return switch (reply) {
      case Reply.Failed(Failure failure) ->
          failure.reason() == Failure.Reason.BAD_REQUEST
              || failure.reason() == Failure.Reason.LEVEL_NOT_OFFERED
              || failure.reason() == Failure.Reason.CONDITION_REQUIRED;
      case Reply.Many(List<Reply> each) ->
          !each.isEmpty() && each.stream().allMatch(ClientCore::isRejectedByTable);
      default -> false;
    };
  }

  private record Definition(TableId id, TableSpec spec, List<IndexSpec> indexes) {}

  private static List<Definition> definitions(Call call, CatalogView view) {
    return Stream.concat(Stream.ofNullable(tableOf(call)), otherTablesOf(call).stream())
        .flatMap(name -> Stream.ofNullable(view.table(name)))
        .map(TableView::table)
        .map(table -> new Definition(table.id(), table.spec(), table.indexes()))
        .toList();
  }

  /// Returns whether a call can use the cached catalog, which may be stale.
  private static boolean canUseCachedCatalog(
      CatalogView view, Call call, @Nullable TableView table) {
    SessionView session = call instanceof Call.ItemRead read ? read.terms().session() : null;
    if ((session != null && view.needsRefreshFor(session, table))
        || ConsistentReadReplies.isUnsupported(call, view)
        || TransactionCalls.hasUnsupportedRange(call, view)
        || SessionTableCheck.refusal(call, view) != null) {
      return false;
    }
    return switch (call) {
      // These calls need a fresh catalog: they return its contents or are rare, and no response
      // from a node would reveal that their table was dropped.
      case Call.GetCatalog unused -> false;
      case BackupCall.ReadViewAt read -> view.nodeOrNull(read.view().node()) != null;
      case Call.GetTable unused -> false;
      case IndexCall unused -> false;
      case Call.Explain unused -> false;
      case Call.GetConflicts unused -> false;
      case MigrationCall.RefreshLoss unused -> false;
      case Call.ChooseLeader of ->
          table != null && TableLeaderTransfer.rejection(of, table) == null;
      case Call.Query query -> table != null && isQueryable(query, table, view);
      case SelectiveRead(Call.ItemRead read, var unused) ->
          table != null
              && ItemCalls.supportsSelections(view)
              && (!(read instanceof Call.Query query) || isQueryable(query, table, view));
      case Call.ReadChanges unused -> table != null && table.table().spec().changesMillis() != 0;
      default ->
          (table != null || tableOf(call) == null)
              && !ItemCalls.isTooLarge(call, view)
              && !ExtendedWriteSupport.isMissingFor(call, view);
    };
  }

  private static boolean isQueryable(Call.Query query, TableView table, CatalogView view) {
    return table.table().index(query.range().index()) != null
        && SynchronousQuery.unready(view.catalog(), query) == null;
  }

  /// Returns the name of the table that a call requires, or null if it requires none.
  static @Nullable String tableOf(Call call) {
    return switch (call) {
      case Call.OfTable of -> of.table();
      case TableBoundCall(var unused, Call.OfTable of) -> of.table();
      case Call.OfCatalog of -> mayCreateLocksTable(of.change()) ? null : of.change().table();
      case LockCall unused -> LocksTable.NAME;
      case Call.OfCluster unused -> null;
      case BackupCall unused -> null;
    };
  }

  private static boolean mayCreateLocksTable(CatalogChange change) {
    return change instanceof CatalogChange.AlterTable(String table, var alteration)
        && table.equals(LocksTable.NAME)
        && LocksTable.isCreatedBy(alteration);
  }

  /// Returns the table of each part of a transaction, or an empty list for any other call.
  static List<String> otherTablesOf(Call call) {
    return switch (call) {
      case Call.Named(Call write, var unused, var unused2) -> otherTablesOf(write);
      case Call.Transact transact -> transact.parts().stream().map(Call.Part::table).toList();
      default -> List.of();
    };
  }

  private void startOnTable(CallContext context, Call.OfTable call, TableView table) {
    if (!table.table().isCut() && !(call instanceof IndexCall)) {
      unsplitTables.handle(context, call, table.table());
      return;
    }
    if (HiddenTables.blocks(call, table)) {
      HiddenTables.probe(dispatcher, context, table, this::start);
      return;
    }
    switch (call) {
      case Call.OfItems unused -> items.start(context, table);
      case IndexCall of -> IndexReportRun.start(items.indexCalls(), context, of, table.table());
      case Call.ChooseLeader of -> TableLeaderTransfer.start(dispatcher, context, of, table, this);
      case Call.Explain(var unused, ScanRange range, var unused2) ->
          context.reply(ScanPlan.explain(table, range));
      case Call.CutTable unused -> context.reply(ClientErrorMessages.alreadySplit(table.table()));
      case Call.GetTable unused -> context.reply(new Reply.TableIs(table.table()));
      case Call.RecallTable unused -> context.reply(new Reply.TableIs(table.table()));
      case Call.ReadChanges of -> ChangeFeedPageRead.start(dispatcher, loop, context, of, table);
      case Call.GetConflicts of -> ConflictListingRun.start(dispatcher, context, of, table);
      case MigrationCall.SendRequest of -> MigrationCalls.ask(dispatcher, context, of, table);
      case MigrationCall.RefreshLoss of ->
          ConflictListingRun.refresh(dispatcher, context, of, table);
      case ConfinedCall unused -> throw Invariant.unreachable("not unwrapped: " + call);
      case MigrationCall.ScanStored of -> MigrationCalls.scan(dispatcher, context, of, table);
    }
  }

  /// Restarts a call with the latest catalog that is available.
  void restart(CallContext context) {
    newerCatalog.find(context, it -> steps.run(context.done(), () -> start(context, it)));
  }

  /// The clients through which a gateway acts on behalf of its most recently active users.
  ///
  /// The cache has room for the maximum number of users, because recreating a client requires a new
  /// client ID, and granting one is a catalog change.
  private static final class PrincipalClients {
    private final LinkedHashMap<String, ClientCore> clients = new LinkedHashMap<>(16, 0.75f, true);

    ClientCore get(String principal, Function<String, ClientCore> create) {
      ClientCore client = clients.computeIfAbsent(principal, create);
      if (clients.size() > Limits.USER_COUNT_MAX) {
        clients.pollFirstEntry();
      }
      return client;
    }

    Collection<ClientCore> all() {
      return clients.values();
    }
  }

  /// Handles reads of a range table whose split points are placeholders in the cached catalog,
  /// because the user had no access to the table. A read that is planned from the placeholders
  /// would address the wrong partitions once the user is granted access.
  private static final class HiddenTables {
    private HiddenTables() {}

    /// Returns whether a call cannot be planned, because it needs the table's partition boundaries
    /// and the cached catalog hides them from this user.
    static boolean blocks(Call call, TableView table) {
      return table.table().hidesKeys()
          && (call instanceof Call.Scan
              || call instanceof SliceScan
              || call instanceof SelectiveRead
              || call instanceof Call.Query
              || call instanceof Call.ReadChanges
              || call instanceof MigrationCall.RefreshLoss
              || call instanceof Call.GetConflicts);
    }

    /// Tests with a minimal read whether the user has gained access to a table. If the read fails,
    /// as when access is denied, so does the call. Otherwise the client has fetched the table's
    /// real partition boundaries, and the call restarts.
    static void probe(
        OperationDispatcher dispatcher,
        ClientCore.CallContext context,
        TableView table,
        Consumer<ClientCore.CallContext> restart) {
      Operation scan = new Operation.Scan(Bytes.EMPTY, null, Bytes.EMPTY, 1, 1, true);
      ReadTerms terms = new ReadTerms(Level.eventual(), false, context.call().timeoutNanos());
      dispatcher.submit(
          table.spec(Bytes.EMPTY, scan, terms, context.deadlineNanos()),
          reply -> {
            if (reply instanceof Reply.Failed && !OperationDispatcher.TABLE_DROPPED.equals(reply)) {
              context.reply(reply);
            } else {
              dispatcher.steps().run(context.done(), () -> restart.accept(context));
            }
          });
    }
  }
}
