package dev.gamut.client.core.operation;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.PendingOperation.State;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableId;
import dev.gamut.resilience.RetryBudget;
import dev.gamut.resilience.SharedCapacity;
import dev.gamut.rpc.DeadlineQueue;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.RequestChannels;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sees each operation through: finds who may carry it out, sends it, waits, and says what became
/// of it. What follows from an attempt's end is for [RetryHandler], what may be said for
/// [OutcomeTracker] alone.
public final class OperationDispatcher {
  /// The reply to an operation on an item whose table was dropped before it could be carried out.
  public static final Reply TABLE_GONE =
      new Reply.Part(Result.Refused.of(Result.Reason.NOT_FOUND, "the table was dropped"));

  /// An operation that takes longer than this asks whether it is still wanted before it is sent
  /// again.
  private static final long WANTED_NANOS = 300_000_000;

  /// For how long a cancellation is waited for then.
  private static final long CANCELLATION_NANOS = 50_000_000;

  private final CallSteps steps;
  private final ClientConfig config;
  private final ClientApi api;
  private final RequestChannels channels;
  private final DeadlineQueue queue;
  private final RetryBudget budget;
  private final CatalogCache catalog;
  private final ClientIds clientIds;
  private final RetryHandler retries;
  private final TimeoutPolicy timeouts;
  private final SharedCapacity<TableId> pendingSizes;
  private boolean isClosed;

  public OperationDispatcher(
      ClientConfig config,
      ClientApi api,
      RequestChannels channels,
      DeadlineQueue queue,
      CallSteps steps) {
    this.config = config;
    this.api = api;
    this.steps = steps;
    this.channels = channels;
    this.queue = queue;
    budget = new RetryBudget(config.retries(), channels.now());
    catalog = new CatalogCache(this);
    clientIds = new ClientIds(this);
    retries = new RetryHandler(this, catalog);
    timeouts = new TimeoutPolicy(this, budget, channels.config());
    pendingSizes = new SharedCapacity<>(config.limits().pendingSizeMax());
  }

  /// What is done for one call or operation only is done there.
  public CallSteps steps() {
    return steps;
  }

  public RequestChannels channels() {
    return channels;
  }

  /// What waits for a time is set there.
  public DeadlineQueue queue() {
    return queue;
  }

  ClientIds clientIds() {
    return clientIds;
  }

  /// What happens to attempts is told there.
  RetryHandler retries() {
    return retries;
  }

  /// What the passing of time means is told there.
  TimeoutPolicy timeouts() {
    return timeouts;
  }

  public CatalogCache catalog() {
    return catalog;
  }

  public ClientConfig config() {
    return config;
  }

  /// Returns the interface that this client serves.
  public ClientApi api() {
    return api;
  }

  public long now() {
    return channels.now();
  }

  /// Bytes of all operations that are not finished.
  public long pendingSize() {
    return pendingSizes.used();
  }

  public boolean isClosed() {
    return isClosed;
  }

  /// From now on nothing is sent; the caller ends what is pending with [PendingOperation#abandon].
  public void close() {
    isClosed = true;
  }

  /// An operation that [#submit(Pending)] will see through.
  public PendingOperation prepare(PendingOperation.Spec spec, Consumer<Reply> done) {
    return new PendingOperation(this, spec, done);
  }

  public void submit(PendingOperation.Spec spec, Consumer<Reply> done) {
    submit(prepare(spec, done));
  }

  /// Sees an operation through.
  public void submit(PendingOperation pending) {
    if (!pendingSizes.tryTake(pending.table(), pending.cost)) {
      pending.state = State.DONE;
      pending.done.accept(ErrorMessages.clientFull(pendingSizes.usedBy(pending.table())));
      return;
    }
    budget.earn();
    pending.wantedAtNanos = channels.now();
    Cancellation cancellation = pending.cancellation;
    if (cancellation != null && cancellation.isCancelled()) {
      giveUp(pending);
      return;
    }
    if (cancellation != null) {
      cancellation.add(pending);
    }
    route(pending, pending.wantedAtNanos);
  }

  /// Asks one node once. What the client needs for itself, no limit holds up.
  public PendingOperation askNode(
      RequestChannel node, Operation.NodeRead question, long deadlineNanos, Consumer<Reply> done) {
    PendingOperation pending = prepare(spec(question, deadlineNanos), done);
    pending.node = node;
    begin(pending);
    return pending;
  }

  /// Asks the catalog's group for something that the client needs for itself.
  public PendingOperation askCatalog(
      Operation operation, long deadlineNanos, Consumer<Reply> done) {
    PendingOperation pending = prepare(spec(operation, deadlineNanos), done);
    begin(pending);
    return pending;
  }

  private void begin(PendingOperation pending) {
    pendingSizes.take(pending.table(), pending.cost);
    route(pending, channels.now());
  }

  /// Ends an operation that nobody waits for any more, without a reply.
  public void cancel(PendingOperation pending) {
    if (!pending.isDone()) {
      release(pending);
    }
  }

  private static PendingOperation.Spec spec(Operation operation, long deadlineNanos) {
    return new PendingOperation.Spec(operation, ReadTerms.NONE, deadlineNanos, null);
  }

  // Finding the way.

  void route(PendingOperation pending, long nowNanos) {
    if (isClosed) {
      giveUp(pending);
      return;
    }
    RequestChannel node = pending.node;
    if (node != null) {
      send(pending, node, null, nowNanos);
      return;
    }
    CatalogView view = catalog.view();
    if (view == null) {
      awaitCatalog(pending, nowNanos);
      return;
    }
    catalog.reconsiderSite(view, nowNanos);
    Route route = view.locate(pending);
    if (route == null) {
      noTable(pending);
      return;
    }
    if (pending.isNamed && pending.client == null && !clientIds.name(pending, route, nowNanos)) {
      pending.state = State.CLIENT_ID;
      queue.set(pending, pending.deadlineNanos);
      return;
    }
    pending.adoptTtls(view);
    NodeId only = pending.replica;
    RequestChannel replica = only == null ? null : view.nodeOrNull(only);
    boolean isUsable = replica != null && replica.isUsable(nowNanos);
    RequestChannel peer =
        only == null
            ? CoordinatorFailover.choose(view, route, pending, nowNanos)
            : isUsable ? replica : null;
    if (peer == null) {
      pending.retryCharged = false;
      long usableAt = replica == null ? route.usableAtNanos() : replica.usableAtNanos();
      rest(pending, Math.max(1, usableAt - nowNanos), nowNanos);
      return;
    }
    send(pending, peer, route, nowNanos);
  }

  void send(PendingOperation pending, RequestChannel peer, @Nullable Route route, long nowNanos) {
    if (pending.hasSoleAttempt) {
      endWithoutRetry(pending);
      return;
    }
    if (pending.cancellation != null
        && !pending.cancellation.isLocal()
        && nowNanos - pending.wantedAtNanos > WANTED_NANOS) {
      awaitCancellation(pending, nowNanos);
      return;
    }
    if (route != null && !SiteConfinement.permits(pending, route, peer, nowNanos)) {
      SiteConfinement.divert(pending, route, peer, nowNanos);
      return;
    }
    boolean passOn = route != null && route.passesOn(pending, peer, nowNanos);
    OperationAttempt attempt = new OperationAttempt(pending, peer, route, passOn);
    pending.latest = attempt;
    pending.state = State.ANSWER;
    timeouts.begin(pending, route, nowNanos);
    peer.enqueue(attempt);
    if (route != null && passOn) {
      route.missing(peer).forEach(missed -> tryAgain(missed, nowNanos));
    }
  }

  /// This process may have stood still meanwhile, as after a SIGSTOP. That the caller has gone
  /// since is then heard only after the timers and answers that ask for another attempt.
  private void awaitCancellation(PendingOperation pending, long nowNanos) {
    pending.wantedAtNanos = nowNanos;
    pending.retryCharged = false;
    pending.state = State.RETRY;
    waitUntil(pending, nowNanos + CANCELLATION_NANOS);
  }

  /// Asks a node that was out of reach something that it answers by itself: once it is heard, what
  /// was passed on to it by others goes there again.
  public void tryAgain(RequestChannel missed, long nowNanos) {
    if (missed.isToBeTried(nowNanos)) {
      probe(missed, nowNanos);
    }
  }

  void probe(RequestChannel node, long nowNanos) {
    CatalogView view = catalog.view();
    long known = view == null ? 0 : view.catalog().version();
    long deadline = nowNanos + 3 * config.attemptTimeoutNanos();
    askNode(node, new Operation.GetCatalog(known), deadline, unused -> {});
  }

  void waitUntil(PendingOperation pending, long atNanos) {
    queue.set(pending, Math.min(atNanos, pending.deadlineNanos));
  }

  void awaitCatalog(PendingOperation pending, long nowNanos) {
    pending.state = State.CATALOG;
    queue.set(pending, pending.deadlineNanos);
    catalog.await(pending, nowNanos);
  }

  void catalogRefreshed(PendingOperation pending, long nowNanos) {
    OperationAttempt latest = pending.latest;
    CatalogView view = catalog.view();
    Route route = view == null ? null : view.locate(pending);
    if (route != null && latest != null && route.isSameAs(latest.route)) {
      // The node that refused knows more than whoever answered, or less: in time they will agree.
      // Or it has no such replica, and another one has.
      route.turnFrom(latest.peer, nowNanos);
      rest(pending, 0, nowNanos);
    } else {
      route(pending, nowNanos);
    }
  }

  // Waiting, and the end of it.

  /// Waits before the next attempt: at least so long, and a random while more. A pause that would
  /// use up the time left is cut to half of it, unless a node asked for it. In the last moments
  /// nothing is sent any more: an answer would come too late, and leave the outcome in doubt.
  void rest(PendingOperation pending, long atLeastNanos, long nowNanos) {
    long left = pending.deadlineNanos - nowNanos;
    long delay = atLeastNanos + channels.backoff().delayNanos(pending.backoffs++);
    delay = Math.max(atLeastNanos, Math.min(delay, left / 2));
    if (left < config.backoff().firstNanos() || delay >= left) {
      endWithoutRetry(pending);
      return;
    }
    pending.state = State.RETRY;
    queue.set(pending, nowNanos + delay);
  }

  /// No further attempt can be made in time. One under way may still be answered.
  void endWithoutRetry(PendingOperation pending) {
    if (pending.outcome.outstanding() > 0) {
      pending.state = State.ANSWER;
      queue.set(pending, pending.deadlineNanos);
    } else {
      giveUp(pending);
    }
  }

  /// Ends an operation that has no further attempt.
  void giveUp(PendingOperation pending) {
    switch (pending.outcome.giveUp()) {
      case FAILED -> finish(pending, isClosed ? ErrorMessages.closed() : unavailable(pending));
      case UNKNOWN, SETTLED, TRY_AGAIN, WAIT -> finish(pending, unknown(pending));
    }
  }

  private Reply unavailable(PendingOperation pending) {
    Reply replaced = catalog.failureIfReplaced();
    if (replaced != null) {
      return replaced;
    }
    CatalogView view = catalog.view();
    String answering =
        view == null || pending.node != null
            ? ""
            : ErrorMessages.answering(view.members(), channels.now());
    return ErrorMessages.unavailable(pending, answering, catalog.lastError());
  }

  private void noTable(PendingOperation pending) {
    if (pending.outcome.isCertain()) {
      finish(pending, TABLE_GONE);
      return;
    }
    if (pending.operation instanceof Operation.OfTransaction && pending.outcome.outstanding() > 0) {
      // It is not resent to a copy, but the coordinator that has it still reports the outcome.
      endWithoutRetry(pending);
      return;
    }
    CatalogView view = catalog.view();
    PendingOperation.Spec again = view == null ? null : view.afterReplacement(pending);
    if (again == null) {
      // An attempt that is still in flight can report that it was applied or rejected.
      endWithoutRetry(pending);
      return;
    }
    if (timeouts.awaitsReplacedTable(pending, now())) {
      pending.retryCharged = false;
      pending.backoffs = 0;
      rest(pending, 0, now());
      return;
    }
    PendingOperation next = prepare(again, pending.done);
    next.takeOver(pending);
    release(pending);
    begin(next);
  }

  static Reply unknown(PendingOperation pending) {
    return new Reply.Written(new Outcome.Unknown(pending.outcome.cause()), null);
  }

  void finish(PendingOperation pending, Reply reply) {
    release(pending);
    pending.done.accept(reply);
  }

  private void release(PendingOperation pending) {
    pending.state = State.DONE;
    queue.remove(pending);
    for (OperationAttempt attempt = pending.latest; attempt != null; attempt = attempt.earlier) {
      attempt.peer.forget(attempt);
    }
    pendingSizes.release(pending.table(), pending.cost);
    ClientId client = pending.client;
    if (client != null) {
      client.finish(pending.sequence);
    }
  }
}
