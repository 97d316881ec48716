package dev.gamut.client.core.operation;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.operation.PendingOperation.State;
import dev.gamut.model.Item;
import dev.gamut.model.ItemConversion;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.Table;
import dev.gamut.model.internal.OperationIdDots;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.FindLatestWrite;
import dev.gamut.wire.IndexRejection;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Response;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides what follows the end of an attempt: a reply, a retry on the same or another node, a
/// catalog refresh, or nothing if a later attempt has superseded it.
final class RetryHandler {
  /// The number of consecutive redirects to another leader that an operation follows before it
  /// backs off.
  private static final Limit HINTS_MAX = new Limit("client.leader-hints", 3, 1, 2);

  /// The maximum number of times that the backoff doubles for the few operations that search for a
  /// leader on behalf of the others; see [PartitionRoute#isScout].
  private static final int SCOUT_BACKOFFS_MAX = 3;

  private static final Result EXPIRED =
      new Result.Written(new Outcome.Unknown(Outcome.Cause.EXPIRED));

  private static final int FORBIDDEN_COUNT_MAX = 4;
  private static final RarePath LOST_RESPONSE = new RarePath("client.lost-response");

  private final OperationDispatcher dispatcher;
  private final CatalogCache catalog;

  RetryHandler(OperationDispatcher dispatcher, CatalogCache catalog) {
    this.dispatcher = dispatcher;
    this.catalog = catalog;
  }

  void answered(OperationAttempt attempt, Response answer) {
    Result stored = IndexRejection.outcomeOf(answer.result());
    if (stored != null) {
      answered(attempt, new Response(answer.requestId(), stored, answer.receipt()));
      return;
    }
    PendingOperation pending = attempt.pending;
    if (pending.isDone()) {
      return;
    }
    attempt.wasRejected = answer.result() instanceof Result.Refused;
    if (pending.held != null) {
      settleOrHold(pending.held.after(attempt, answer));
      return;
    }
    if (attempt.route != null && attempt.earlier == null && LOST_RESPONSE.isTaken()) {
      lost(attempt, "the response was lost");
      return;
    }
    Result result = CoordinatorFailover.record(attempt, answer.result());
    ClientId client = pending.client;
    if (client != null && EXPIRED.equals(result)) {
      dispatcher.clientIds().expired(client);
    }
    if (Result.Refused.NEVER_CARRIED_OUT.equals(result)) {
      dispatcher.finish(pending, OperationDispatcher.TABLE_DROPPED);
      return;
    }
    OutcomeTracker.Verdict verdict = pending.outcome.answered(result);
    if (isIdReused(result) && isCurrent(attempt) && pending.revertTtls()) {
      dispatcher.send(pending, attempt.peer, attempt.route, dispatcher.now());
      return;
    }
    if (mayLackUser(pending, result)) {
      pending.unknownUserRetries++;
      retry(attempt, result);
      return;
    }
    switch (verdict) {
      case SETTLED -> settleOrHold(new HeldResponse(attempt, answer));
      case FAILED -> {
        boolean mayBeRenamed = mayUsePreviousName(attempt, result);
        if (mayBeRenamed && !isCurrent(attempt)) {
          retry(attempt, result);
        } else if (mayBeRenamed && !pending.hasVerifiedName) {
          pending.hasVerifiedName = true;
          recordError(attempt, result);
          catalog.preferSource(attempt.peer);
          dispatcher.awaitCatalog(pending, dispatcher.now());
        } else {
          dispatcher.finish(pending, ClientErrorMessages.refused(pending, attempt.peer, result));
        }
      }
      case UNKNOWN -> dispatcher.finish(pending, OperationDispatcher.unknown(pending));
      case TRY_AGAIN -> retry(attempt, result);
      case WAIT -> dispatcher.endWithoutRetry(pending);
    }
  }

  private static boolean isIdReused(Result result) {
    return result instanceof Result.Refused refused
        && refused.reason() == Result.Reason.OPERATION_ID_REUSED;
  }

  /// Returns whether a denial of access should be retried on another node, because a node that was
  /// unreachable may not know a new user yet.
  private static boolean mayLackUser(PendingOperation pending, Result result) {
    return result instanceof Result.Refused refused
        && refused.reason() == Result.Reason.FORBIDDEN
        && refused.retryAfterMillis() > 0
        && pending.node == null
        && pending.unknownUserRetries < FORBIDDEN_COUNT_MAX;
  }

  /// Returns whether a denial of access may be due to an outdated catalog, in which the table's
  /// name still refers to an earlier table. Nodes normally detect that from the request's epoch,
  /// but requests carry no epoch if the table's split points are hidden from the user.
  private static boolean mayUsePreviousName(OperationAttempt attempt, Result result) {
    return result instanceof Result.Refused refused
        && refused.reason() == Result.Reason.FORBIDDEN
        && attempt.route != null
        && attempt.route.descriptor() != null
        && attempt.route.epoch() == 0;
  }

  /// Completes an operation, unless its response must wait. No attempt is sent during that wait.
  void settleOrHold(HeldResponse held) {
    PendingOperation pending = held.attempt().pending;
    long now = dispatcher.now();
    long releaseNanos = held.releaseNanos(now);
    if (releaseNanos == now) {
      settled(held.attempt(), held.response());
      return;
    }
    for (OperationAttempt each = pending.latest; each != null; each = each.earlier) {
      if (each.isWaiting()) {
        each.peer.abandon(each);
      }
    }
    pending.held = held;
    pending.outcome.withheld();
    pending.state = State.HELD;
    dispatcher.waitUntil(pending, releaseNanos);
  }

  private void settled(OperationAttempt attempt, Response answer) {
    PendingOperation pending = attempt.pending;
    PartitionRoute route = attempt.route;
    pending.answeredBy = route;
    dispatcher.timeouts().settled(attempt, dispatcher.now());
    SessionView session = pending.terms.session();
    Receipt receipt = answer.receipt();
    pending.servedBy = receipt == null ? null : receipt.servedBy();
    if (session != null && receipt != null) {
      receipt = attempt.record(receipt, session);
      SessionPuts.record(attempt, answer.result(), session);
    }
    Receipt forCaller = pending.terms.receiptWanted() ? receipt : null;
    dispatcher.finish(pending, reply(new Response(answer.requestId(), answer.result(), forCaller)));
    if (route != null && pending.isForLeader()) {
      route.served(attempt.peer);
      for (PendingOperation searching : route.takeSearching()) {
        if (searching.state == State.RETRY && !searching.retryCharged) {
          dispatcher.steps().run(searching, () -> dispatcher.route(searching, dispatcher.now()));
        }
      }
    }
  }

  /// Handles an attempt that was sent and can no longer get a response.
  void lost(OperationAttempt attempt, String lastError) {
    PendingOperation pending = attempt.pending;
    if (pending.isDone()) {
      return;
    }
    pending.outcome.lost(Outcome.Cause.DISCONNECTED);
    if (isCurrent(attempt)) {
      pending.lastError = lastError;
      attempt.reportRetry(Outcome.Cause.DISCONNECTED, 0);
      retryElsewhere(attempt, true);
    }
  }

  /// Handles an attempt whose node has stopped responding, by trying another node. This does not
  /// use the retry budget, because no working node receives the operation twice.
  void unresponsive(OperationAttempt attempt) {
    PendingOperation pending = attempt.pending;
    boolean isAwaited = dispatcher.timeouts().awaitsRejection(attempt, dispatcher.now());
    if (!pending.isDone()
        && (isAwaited || attempt.isForwarded || CoordinatorFailover.isIrreplaceable(attempt))) {
      // The node may only be waiting for others. Any response keeps the connection open.
      dispatcher.probe(attempt.peer, dispatcher.now());
    }
    if (pending.isDone() || isAwaited || !isCurrent(attempt) || pending.node != null) {
      return;
    }
    pending.lastError = ClientErrorMessages.noResponse(attempt.peer, true);
    attempt.reportRetry(Outcome.Cause.TIMED_OUT, 0);
    avoidNode(attempt);
    dispatcher.route(pending, dispatcher.now());
  }

  /// Handles an attempt that was certainly not delivered.
  void unsent(OperationAttempt attempt, String lastError) {
    if (!attempt.pending.isDone() && isCurrent(attempt)) {
      attempt.pending.lastError = lastError;
      attempt.reportRetry(Result.Reason.NOT_REACHED, 0);
      retryElsewhere(attempt, false);
      if (attempt.route != null) {
        findEntryNode(dispatcher.now());
      }
    }
  }

  /// Probes all members if none is reachable. Any node can forward a request to a replica, but an
  /// unreachable node is used for that only once it has responded again.
  private void findEntryNode(long nowNanos) {
    CatalogView view = catalog.view();
    if (view != null && view.members().stream().noneMatch(node -> node.isReachable(nowNanos))) {
      view.members().forEach(node -> dispatcher.probeIfDue(node, nowNanos));
    }
  }

  /// Returns whether this attempt determines the operation's next step: it is the latest attempt,
  /// or the last outstanding one to end.
  static boolean isCurrent(OperationAttempt attempt) {
    PendingOperation pending = attempt.pending;
    OperationAttempt latest = pending.latest;
    boolean haveAllEnded = latest != null && latest.isEnded() && pending.outcome.outstanding() == 0;
    return pending.state == State.ANSWER && (latest == attempt || haveAllEnded);
  }

  private void retryElsewhere(OperationAttempt attempt, boolean withBackoff) {
    PendingOperation pending = attempt.pending;
    if (pending.node != null) {
      dispatcher.abort(pending);
      return;
    }
    avoidNode(attempt);
    pending.retryCharged = false;
    if (withBackoff) {
      awaitLeader(pending, 0, dispatcher.now());
    } else {
      dispatcher.route(pending, dispatcher.now());
    }
  }

  void avoidNode(OperationAttempt attempt) {
    CatalogView view = catalog.view();
    PartitionRoute route = view == null ? null : view.locate(attempt.pending);
    if (route != null) {
      route.avoidNode(attempt.peer, dispatcher.now());
    }
  }

  private void retry(OperationAttempt attempt, Result result) {
    PendingOperation pending = attempt.pending;
    pending.hasIgnoredRejection = !isCurrent(attempt);
    if (pending.hasIgnoredRejection) {
      DefensiveBranch.SUPERSEDED_ATTEMPT_IGNORED.taken();
      return;
    }
    recordError(attempt, result);
    if (pending.node != null) {
      rejectedByOnlyNode(pending, result);
      return;
    }
    long now = dispatcher.now();
    if (!(result instanceof Result.Refused refused)) {
      attempt.reportRetry(pending.outcome.cause(), 0);
      retryElsewhere(attempt, true);
      return;
    }
    attempt.reportRetry(refused.reason(), refused.retryAfterMillis());
    switch (refused.reason()) {
      case NOT_LEADER -> followLeader(attempt, refused, now);
      case STALE_EPOCH, NOT_FOUND -> {
        DefensiveBranch.STALE_ROUTE_REFRESHED.taken();
        if (refused.equals(Result.Refused.ALTERED)) {
          catalog.preferSource(attempt.peer);
        }
        dispatcher.awaitCatalog(pending, now);
      }
      case OVERLOADED, TOO_LATE -> {
        pending.retryCharged = true;
        dispatcher.scheduleRetry(pending, nanos(refused.retryAfterMillis()), now);
      }
      case READ_ONLY,
          RECOVERING,
          DRAINING,
          QUORUM_NOT_REACHED,
          NOT_REACHED,
          BAD_REQUEST,
          LEVEL_NOT_OFFERED,
          ALREADY_EXISTS,
          FORBIDDEN,
          CONDITION_REQUIRED,
          FENCED,
          OPERATION_ID_REUSED -> {
        avoidNode(attempt);
        dispatcher.scheduleRetry(pending, nanos(refused.retryAfterMillis()), now);
      }
    }
  }

  /// Handles the rejection of a request that only one node can serve. The request normally fails.
  ///
  /// A request that lists write conflicts is retried if the node is overloaded, without charge to
  /// the retry budget. Such a listing needs every node, and its own concurrent requests can
  /// overload an idle one.
  private void rejectedByOnlyNode(PendingOperation pending, Result result) {
    boolean isListing =
        pending.operation instanceof Operation.GetConflicts
            || pending.operation instanceof FindLatestWrite;
    if (isListing
        && result instanceof Result.Refused refused
        && refused.reason() == Result.Reason.OVERLOADED) {
      dispatcher.scheduleRetry(pending, nanos(refused.retryAfterMillis()), dispatcher.now());
    } else {
      dispatcher.abort(pending);
    }
  }

  /// Records the error to report after a timeout. A leader hint or an expired deadline does not
  /// replace an earlier error, which is more likely to show the cause.
  private static void recordError(OperationAttempt attempt, Result result) {
    PendingOperation pending = attempt.pending;
    Result.Refused refused = result instanceof Result.Refused it ? it : null;
    pending.missedSessionPast |= Result.Refused.BEHIND_SESSION.equals(refused);
    boolean isUninformative =
        refused != null && (refused.leader() != null || refused.reason() == Result.Reason.TOO_LATE);
    if (!isUninformative || pending.lastError.isEmpty()) {
      pending.lastError = ClientErrorMessages.lastError(attempt.peer, result);
      pending.lastRejection = refused == null ? null : refused.reason();
      pending.isPermanentError = refused != null && refused.isLasting();
    }
  }

  private void followLeader(OperationAttempt attempt, Result.Refused refused, long nowNanos) {
    PendingOperation pending = attempt.pending;
    CatalogView view = catalog.view();
    PartitionRoute route = view == null ? null : view.locate(pending);
    NodeId leader = refused.leader();
    RequestChannel hinted = view == null || leader == null ? null : view.nodeOrNull(leader);
    if (leader != null && hinted == null) {
      dispatcher.awaitCatalog(pending, nowNanos);
      return;
    }
    if (route != null && hinted != null && hinted != attempt.peer) {
      route.recordLeaderHint(pending, hinted);
      if (!attempt.isForwarded
          && !hinted.isReachable(nowNanos)
          && !HINTS_MAX.isReachedBy(pending.hintsFollowed)) {
        // The node that sent the hint can forward the request to the unreachable leader.
        pending.hintsFollowed++;
        route.served(attempt.peer);
        dispatcher.route(pending, nowNanos);
        return;
      }
    }
    if (route != null && hinted != null && hinted != attempt.peer && hinted.isUsable(nowNanos)) {
      route.prefer(hinted);
      if (!HINTS_MAX.isReachedBy(pending.hintsFollowed)) {
        pending.hintsFollowed++;
        dispatcher.route(pending, nowNanos);
        return;
      }
      // Nodes whose hints point at each other need time to agree on a leader.
      route.addSearching(pending);
      dispatcher.scheduleRetry(pending, nanos(refused.retryAfterMillis()), nowNanos);
      return;
    }
    if (route != null) {
      route.avoidNode(attempt.peer, nowNanos);
    }
    awaitLeader(pending, nanos(refused.retryAfterMillis()), nowNanos);
  }

  /// Delays an operation whose partition has no known leader, until the delay that a node requested
  /// ends or another operation finds the leader. Only a few operations retry frequently. They
  /// notice the end of an election soon, without overloading the nodes that hold it.
  private void awaitLeader(PendingOperation pending, long atLeastNanos, long nowNanos) {
    CatalogView view = catalog.view();
    PartitionRoute route = view == null ? null : view.locate(pending);
    if (route == null) {
      dispatcher.scheduleRetry(pending, atLeastNanos, nowNanos);
      return;
    }
    route.addSearching(pending);
    if (route.isScout(pending)) {
      pending.backoffs = Math.min(pending.backoffs, SCOUT_BACKOFFS_MAX);
    }
    dispatcher.scheduleRetry(pending, atLeastNanos, nowNanos);
  }

  private static long nanos(long millis) {
    return Math.clamp(millis, 0L, 3_600_000L) * 1_000_000L;
  }

  /// Adds to a receipt the reason why the read was served at a fallback consistency level. Nodes do
  /// not send that reason.
  private static @Nullable Receipt explained(@Nullable Receipt receipt) {
    return receipt == null || receipt.rung() == 0
        ? receipt
        : receipt.after(
            List.of("the table's default level: degraded by its overload policy or by a flag"));
  }

  private static Reply reply(Response answer) {
    return switch (answer.result()) {
      case Result.Written(Outcome outcome) -> new Reply.Written(outcome, answer.receipt());
      case Result.Found(var item) -> new Reply.Read(item, explained(answer.receipt()));
      case Result.Missing() -> new Reply.Read(null, explained(answer.receipt()));
      case Result.Changed(long version) -> new Reply.Changed(version);
      case Result.ClientGranted(long client, var expires) -> new Reply.Granted(client, expires);
      case Result.Done unused -> new Reply.Part(answer.result());
      case Result.Refused unused -> new Reply.Part(answer.result());
    };
  }

  /// Records in a session the operation IDs of the puts that it has written or read in a leaderless
  /// table. The session's later writes can then also replace delayed retries of those puts.
  private static final class SessionPuts {
    private SessionPuts() {}

    private record Found(Bytes encodedKey, Item.Sibling value) {}

    static void record(OperationAttempt attempt, Result result, SessionView session) {
      PendingOperation pending = attempt.pending;
      if (attempt.route == null || !attempt.route.isLeaderless() || !session.isSession()) {
        return;
      }
      if (pending.operation instanceof Operation.Put put) {
        // An operation ID that this client assigned is never sent again after its only attempt has
        // succeeded, so the session need not record it.
        boolean mayRepeat =
            attempt.name.isOfCaller() || attempt.earlier != null || !attempt.equals(pending.latest);
        if (mayRepeat
            && result instanceof Result.Written written
            && written.outcome() instanceof Outcome.Applied
            && replacesByDots(pending)) {
          session.sawPut(pending.table(), put.encodedKey(), attempt.name);
        }
        return;
      }
      List<Found> found = new ArrayList<>();
      if (result instanceof Result.Found(Item item)
          && pending.operation instanceof Operation.Get get) {
        collect(get.encodedKey(), item, found);
      } else if (result instanceof Result.Page page) {
        page.items().forEach(each -> collect(each.encodedKey(), each.item(), found));
      } else if (result instanceof Result.Matches matches) {
        matches.items().forEach(each -> collect(each.encodedKey(), each.item(), found));
      }
      found.sort(Comparator.comparing(each -> each.value().version()));
      found.forEach(
          each -> session.sawPut(pending.table(), each.encodedKey(), each.value().name()));
    }

    /// Adds to `found` those values of an item whose puts could still be executed again by a
    /// delayed retry. The item's causal context lists the operation IDs of such puts, until every
    /// node has the value.
    private static void collect(Bytes encodedKey, Item item, List<Found> found) {
      for (Item.Sibling value : item.siblings()) {
        if (OperationIdDots.covers(item.context(), value.name())) {
          found.add(new Found(encodedKey, value));
        }
      }
    }

    private static boolean replacesByDots(PendingOperation pending) {
      CatalogView view = pending.dispatcher.catalog().view();
      Table table = view == null ? null : view.catalog().table(pending.table());
      return table != null
          && (ItemConversion.keepsSiblings(table.spec())
              || ItemConversion.hidesValues(table.spec()));
    }
  }
}
