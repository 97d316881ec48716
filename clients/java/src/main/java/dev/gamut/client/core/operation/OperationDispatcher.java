package dev.gamut.client.core.operation;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.operation.PendingOperation.State;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableId;
import dev.gamut.resilience.FairShareBulkhead;
import dev.gamut.resilience.RetryBudget;
import dev.gamut.rpc.DeadlineQueue;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.rpc.RequestChannels;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Drives each operation to completion: selects a node, sends attempts, waits, and delivers the
/// reply. [RetryHandler] decides what follows each attempt, and only [OutcomeTracker] decides which
/// outcome may be reported.
public final class OperationDispatcher {
  /// The reply to an item operation whose table was dropped before the operation was executed.
  public static final Reply TABLE_DROPPED =
      new Reply.Part(Result.Refused.of(Result.Reason.NOT_FOUND, "the table was dropped"));

  /// How long an operation may run before it pauses ahead of its next attempt. The pause lets the
  /// event loop process a cancellation, in case the caller has disconnected.
  private static final long CANCELLATION_CHECK_NANOS = 300_000_000;

  /// How long an operation pauses before an attempt, so that a pending cancellation can arrive.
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
  private final FairShareBulkhead<TableId> pendingSizes;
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
    pendingSizes = new FairShareBulkhead<>(config.limits().pendingSizeMax());
  }

  /// Returns the runner that confines an unexpected exception to one call or operation.
  public CallSteps steps() {
    return steps;
  }

  public RequestChannels channels() {
    return channels;
  }

  /// Returns the queue of timers.
  public DeadlineQueue queue() {
    return queue;
  }

  ClientIds clientIds() {
    return clientIds;
  }

  RetryHandler retries() {
    return retries;
  }

  TimeoutPolicy timeouts() {
    return timeouts;
  }

  public CatalogCache catalog() {
    return catalog;
  }

  public ClientConfig config() {
    return config;
  }

  /// Returns the API through which callers use this client, such as the Java API or a gateway.
  public ClientApi api() {
    return api;
  }

  public long now() {
    return channels.now();
  }

  /// Returns the total size of the unfinished operations in bytes.
  public long pendingSize() {
    return pendingSizes.used();
  }

  public boolean isClosed() {
    return isClosed;
  }

  /// Stops sending. The caller ends the pending operations with [PendingOperation#abandon].
  public void close() {
    isClosed = true;
  }

  /// Creates an operation for [#submit(PendingOperation)].
  public PendingOperation prepare(PendingOperation.Spec spec, Consumer<Reply> done) {
    return new PendingOperation(this, spec, done);
  }

  public void submit(PendingOperation.Spec spec, Consumer<Reply> done) {
    submit(prepare(spec, done));
  }

  /// Starts an operation, or rejects it if too many bytes are pending.
  public void submit(PendingOperation pending) {
    if (!pendingSizes.tryTake(pending.table(), pending.cost)) {
      pending.state = State.DONE;
      pending.done.accept(ClientErrorMessages.clientFull(pendingSizes.usedBy(pending.table())));
      return;
    }
    budget.earn();
    pending.cancellationCheckNanos = channels.now();
    Cancellation cancellation = pending.cancellation;
    if (cancellation != null && cancellation.isCancelled()) {
      abort(pending);
      return;
    }
    if (cancellation != null) {
      cancellation.add(pending);
    }
    route(pending, pending.cancellationCheckNanos);
  }

  /// Sends one attempt to one node. Such internal requests are exempt from the pending size limit.
  public PendingOperation sendToNode(
      RequestChannel node, Operation.NodeRead request, long deadlineNanos, Consumer<Reply> done) {
    PendingOperation pending = prepare(spec(request, deadlineNanos), done);
    pending.node = node;
    begin(pending);
    return pending;
  }

  /// Sends an internal request to the catalog's Raft group, exempt from the pending size limit.
  public PendingOperation sendToCatalog(
      Operation operation, long deadlineNanos, Consumer<Reply> done) {
    PendingOperation pending = prepare(spec(operation, deadlineNanos), done);
    begin(pending);
    return pending;
  }

  private void begin(PendingOperation pending) {
    pendingSizes.take(pending.table(), pending.cost);
    route(pending, channels.now());
  }

  /// Ends an operation without a reply, because its result is no longer needed.
  public void cancel(PendingOperation pending) {
    if (!pending.isDone()) {
      release(pending);
    }
  }

  private static PendingOperation.Spec spec(Operation operation, long deadlineNanos) {
    return new PendingOperation.Spec(operation, ReadTerms.NONE, deadlineNanos, null);
  }

  // Routing.

  void route(PendingOperation pending, long nowNanos) {
    if (isClosed) {
      abort(pending);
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
    PartitionRoute route = view.locate(pending);
    if (route == null) {
      noTable(pending);
      return;
    }
    if (pending.needsOperationId
        && pending.client == null
        && !clientIds.assignId(pending, route, nowNanos)) {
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
      scheduleRetry(pending, Math.max(1, usableAt - nowNanos), nowNanos);
      return;
    }
    send(pending, peer, route, nowNanos);
  }

  void send(
      PendingOperation pending,
      RequestChannel peer,
      @Nullable PartitionRoute route,
      long nowNanos) {
    if (pending.hasSoleAttempt) {
      endWithoutRetry(pending);
      return;
    }
    if (pending.cancellation != null
        && !pending.cancellation.isLocal()
        && nowNanos - pending.cancellationCheckNanos > CANCELLATION_CHECK_NANOS) {
      awaitCancellation(pending, nowNanos);
      return;
    }
    if (route != null && !SiteConfinement.permits(pending, route, peer, nowNanos)) {
      SiteConfinement.divert(pending, route, peer, nowNanos);
      return;
    }
    boolean isForwarded = route != null && route.mustForward(pending, peer, nowNanos);
    OperationAttempt attempt = new OperationAttempt(pending, peer, route, isForwarded);
    pending.latest = attempt;
    pending.state = State.ANSWER;
    timeouts.begin(pending, route, nowNanos);
    peer.enqueue(attempt);
    if (route != null && isForwarded) {
      route.forwardingTargets(peer).forEach(missed -> probeIfDue(missed, nowNanos));
    }
  }

  /// Delays a retry so that a cancellation can arrive. If this process was paused, as by SIGSTOP,
  /// the caller's disconnect is processed only after the timers and responses that trigger retries.
  private void awaitCancellation(PendingOperation pending, long nowNanos) {
    pending.cancellationCheckNanos = nowNanos;
    pending.retryCharged = false;
    pending.state = State.RETRY;
    waitUntil(pending, nowNanos + CANCELLATION_NANOS);
  }

  /// Probes an unreachable node, if a probe is due. Once the node responds, requests go to it
  /// directly instead of being forwarded by other nodes.
  public void probeIfDue(RequestChannel missed, long nowNanos) {
    if (missed.isProbeDue(nowNanos)) {
      probe(missed, nowNanos);
    }
  }

  void probe(RequestChannel node, long nowNanos) {
    CatalogView view = catalog.view();
    long known = view == null ? 0 : view.catalog().version();
    long deadline = nowNanos + 3 * config.attemptTimeoutNanos();
    sendToNode(node, new Operation.GetCatalog(known), deadline, unused -> {});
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
    PartitionRoute route = view == null ? null : view.locate(pending);
    if (route != null && latest != null && route.isSameAs(latest.route)) {
      // The refresh did not change the route. Either the rejecting node and the catalog's source
      // disagree, and will converge, or the node has no such replica and another node does.
      route.avoidNode(latest.peer, nowNanos);
      scheduleRetry(pending, 0, nowNanos);
    } else {
      route(pending, nowNanos);
    }
  }

  // Backoff and completion.

  /// Schedules an operation's next attempt after `atLeastNanos` plus a random backoff. The delay is
  /// at most half of the time until the deadline, unless a node requested more. No attempt is sent
  /// just before the deadline, because its response would be late and leave the outcome unknown.
  void scheduleRetry(PendingOperation pending, long atLeastNanos, long nowNanos) {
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

  /// Stops retrying. An attempt in flight can still complete the operation before its deadline.
  void endWithoutRetry(PendingOperation pending) {
    if (pending.outcome.outstanding() > 0) {
      pending.state = State.ANSWER;
      queue.set(pending, pending.deadlineNanos);
    } else {
      abort(pending);
    }
  }

  /// Ends an operation with a failure, or with an unknown outcome if it may have been applied.
  void abort(PendingOperation pending) {
    switch (pending.outcome.finalVerdict()) {
      case FAILED ->
          finish(pending, isClosed ? ClientErrorMessages.closed() : unavailable(pending));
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
            : ClientErrorMessages.answering(view.members(), channels.now());
    return ClientErrorMessages.unavailable(pending, answering, catalog.lastError());
  }

  private void noTable(PendingOperation pending) {
    if (pending.outcome.isCertain()) {
      finish(pending, TABLE_DROPPED);
      return;
    }
    if (pending.operation instanceof Operation.OfTransaction && pending.outcome.outstanding() > 0) {
      // A transaction is not resent to a migration's target table. The coordinator that received it
      // still reports the outcome, so wait for that.
      endWithoutRetry(pending);
      return;
    }
    CatalogView view = catalog.view();
    PendingOperation.Spec retry = view == null ? null : view.afterReplacement(pending);
    if (retry == null) {
      // An attempt that is still in flight can report that it was applied or rejected.
      endWithoutRetry(pending);
      return;
    }
    if (timeouts.awaitsReplacedTable(pending, now())) {
      pending.retryCharged = false;
      pending.backoffs = 0;
      scheduleRetry(pending, 0, now());
      return;
    }
    PendingOperation next = prepare(retry, pending.done);
    next.continueFrom(pending);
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
      attempt.peer.abandon(attempt);
    }
    pendingSizes.release(pending.table(), pending.cost);
    ClientId client = pending.client;
    if (client != null) {
      client.finish(pending.sequence);
    }
  }
}
