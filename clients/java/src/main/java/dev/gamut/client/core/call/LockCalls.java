package dev.gamut.client.core.call;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.LockCall;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore.CallContext;
import dev.gamut.client.core.operation.CatalogView;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.client.core.operation.OperationDispatcher;
import dev.gamut.model.TableSpec;
import dev.gamut.model.lock.Claim;
import dev.gamut.model.lock.ClaimId;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockPage;
import dev.gamut.model.lock.LockRequest;
import dev.gamut.model.lock.LockView;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.rpc.TimedTask;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Executes lock calls. A waiting claim (one caller's request for a lock) long-polls the leader,
/// which responds as soon as it grants the lock. Each poll is short, so that an unresponsive leader
/// is detected soon.
final class LockCalls {
  private static final long MILLI = 1_000_000;

  /// The longest time that one poll waits at the leader.
  private static final long POLL_MILLIS_MAX = 500;

  /// The timeout for releasing a claim whose wait has expired.
  private static final long GIVE_UP_NANOS = 2_000 * MILLI;

  /// The round trips that are added to the timeout of a lock request. A request can pass through
  /// two nodes to the leader, which finishes one round with its followers before it starts the
  /// next. One more round trip allows for jitter.
  private static final int ROUND_TRIPS = 6;

  /// How long the last poll for a lock may continue after the caller's wait has expired, so that it
  /// can find a new leader after a failover.
  private static final long FAILOVER_NANOS = 4_000 * MILLI;

  private static final int FAILOVER_ROUND_TRIPS = 18;

  private final ClientCore core;
  private final OperationDispatcher dispatcher;
  private final CatalogCalls changes;

  LockCalls(ClientCore core, OperationDispatcher dispatcher, CatalogCalls changes) {
    this.core = core;
    this.dispatcher = dispatcher;
    this.changes = changes;
  }

  /// Handles a call before the lock table exists. The first acquisition creates it.
  private void beginWithoutTable(CallContext context, CatalogView view) {
    switch ((LockCall) context.call()) {
      case LockCall.Acquire unused -> makeTable(context, view);
      case LockCall.Renew unused ->
          context.reply(new Reply.LockIs(LockAnswer.of(LockAnswer.State.GONE), dispatcher.now()));
      case LockCall.Release unused ->
          context.reply(new Reply.LockIs(LockAnswer.of(LockAnswer.State.GONE), dispatcher.now()));
      case LockCall.ListLocks unused ->
          context.reply(new Reply.Locks(new LockPage(List.of(), true)));
    }
  }

  /// Creates the lock table within the timeout limit of a catalog change, which the wait of a claim
  /// can far exceed.
  private void makeTable(CallContext context, CatalogView view) {
    TableSpec spec = LocksTable.spec().forMembers(view.catalog().members());
    long now = dispatcher.now();
    long deadline = Math.min(context.deadlineNanos(), now + dispatcher.config().timeoutNanosMax());
    Consumer<Reply> done =
        reply -> {
          boolean isThere =
              reply instanceof Reply.Changed
                  || (reply instanceof Reply.Failed(Failure failure)
                      && failure.reason() == Failure.Reason.TABLE_EXISTS);
          boolean isTimeUp = dispatcher.now() - now >= (deadline - now) / 2;
          if (isThere || (isTimeUp && deadline < context.deadlineNanos())) {
            core.restart(context);
          } else {
            context.reply(reply);
          }
        };
    changes.execute(context.with(deadline, done), new CatalogChange.CreateTable(spec));
  }

  /// @param table the lock table; null if it does not exist yet
  void begin(CallContext context, CatalogView view, @Nullable TableView table) {
    if (table == null) {
      beginWithoutTable(context, view);
      return;
    }
    switch ((LockCall) context.call()) {
      case LockCall.Acquire acquire -> new Acquisition(context, table, acquire).ask();
      case LockCall.Renew(ClaimId claim, var unused) ->
          ask(context, table, new LockRequest.Renew(claim, 0));
      case LockCall.Release(ClaimId claim, var unused) -> {
        // Callers give a release a short timeout, because the lease expires anyway. Extend it so
        // that the request can reach a distant leader.
        long earliestNanos = dispatcher.channels().withRoundTrips(dispatcher.now(), ROUND_TRIPS);
        ask(
            context.with(Math.max(context.deadlineNanos(), earliestNanos), context.done()),
            table,
            new LockRequest.Release(claim));
      }
      case LockCall.ListLocks(String from, int countMax, var unused) ->
          ask(context, table, new LockRequest.List(from, countMax));
    }
  }

  private void ask(CallContext context, TableView table, LockRequest request) {
    long askedNanos = dispatcher.now();
    Operation question = new Operation.OfLocks(request);
    dispatcher.submit(
        table
            .spec(Bytes.EMPTY, question, ReadTerms.NONE, context.deadlineNanos())
            .until(context.cancellation()),
        reply -> {
          // The lock table can disappear: a restore drops it if its fencing tokens are too low.
          if (!OperationDispatcher.TABLE_DROPPED.equals(reply)) {
            context.reply(reply(reply, askedNanos));
          } else if (request instanceof LockRequest.Release) {
            context.reply(new Reply.LockIs(LockAnswer.of(LockAnswer.State.GONE), askedNanos));
          } else {
            core.restart(context);
          }
        });
  }

  private static Reply reply(Reply reply, long askedNanos) {
    return switch (reply) {
      case Reply.Part(Result.LockResult(LockAnswer answer)) ->
          new Reply.LockIs(answer, askedNanos - usedNanos(answer));
      case Reply.Part(Result.LocksResult(LockPage page)) -> new Reply.Locks(page);
      default -> reply;
    };
  }

  /// Returns the elapsed part of the lease of a claim that held its lock before this request.
  private static long usedNanos(LockAnswer answer) {
    LockView lock = answer.lock();
    if (answer.state() != LockAnswer.State.HELD
        || lock == null
        || lock.holders().isEmpty()
        || Defect.PROMISE_WHOLE_LEASE_AGAIN.isPlanted()) {
      return 0;
    }
    LockView.Member holder = lock.holders().getFirst();
    return Math.max(0, holder.leaseMillis() - holder.leftMillis()) * MILLI;
  }

  /// The acquisition of a lock by one claim.
  private final class Acquisition extends TimedTask {
    private final CallContext context;
    private final TableView table;
    private final Claim claim;
    private final boolean waits;

    /// When the wait expires.
    private final long untilNanos;

    /// When the request in flight was sent.
    private long questionNanos;

    /// The lock's holders according to the latest response that listed them.
    private @Nullable LockView others;

    /// How long the leader may delay its response to the request in flight.
    private long pollMillis;

    private boolean hasAskedAfterLateAnswer;
    private boolean isConfirmingGrant;

    /// Whether another request may be waiting with the same claim ID, because a gateway's caller
    /// has retried. Neither request knows which of them the caller awaits, so this one must not
    /// release the claim when it gives up.
    private boolean isShared;

    Acquisition(CallContext context, TableView table, LockCall.Acquire acquire) {
      this.context = context;
      this.table = table;
      this.claim = acquire.claim();
      this.waits = acquire.waitNanos() > 0;
      this.untilNanos = context.deadlineNanos() - acquire.timeoutNanos() + acquire.waitNanos();
    }

    void ask() {
      ask(new LockRequest.Acquire(claim, waits), context.deadlineNanos());
    }

    private void ask(LockRequest request, long deadlineNanos) {
      questionNanos = dispatcher.now();
      LockCalls.this.ask(context.with(deadlineNanos, this::answered), table, request);
    }

    private void answered(Reply reply) {
      if (!(reply instanceof Reply.LockIs(LockAnswer answer, var unused))) {
        context.reply(reply);
        return;
      }
      switch (answer.state()) {
        case HELD -> {
          if (isGrantRecent()) {
            context.reply(reply);
          } else {
            // The request was retried for a long time, as during a failover. Confirm that the claim
            // still holds the lock; its lease then counts from the new request.
            isConfirmingGrant = true;
            renew(0);
          }
        }
        case BUSY, GONE -> context.reply(reply);
        case WAITING -> {
          others = answer.lock() == null ? others : answer.lock();
          isShared |=
              pollMillis > 0 && answer.lock() != null && dispatcher.api() == ClientApi.GATEWAY;
          if (dispatcher.now() - questionNanos < pollMillis * MILLI / 2) {
            // The poll ended early, as when another request with the same claim displaces it.
            // Pause, or the two requests would displace each other in a tight loop.
            dispatcher.queue().set(this, questionNanos + pollMillis * MILLI);
          } else {
            waitOrGiveUp();
          }
        }
        case RELEASED -> throw Invariant.unreachable("an answer to a release: " + answer);
      }
    }

    /// Returns whether the response that granted the lock arrived soon enough to be used: within
    /// half of the lease, or up to five sixths of it if the leader is distant.
    private boolean isGrantRecent() {
      long leaseNanos = claim.leaseMillis() * MILLI;
      long usualNanos =
          dispatcher
              .channels()
              .withRoundTrips(0, isConfirmingGrant ? ROUND_TRIPS : ROUND_TRIPS / 2);
      return dispatcher.now() - questionNanos
          < Math.clamp(usualNanos, leaseNanos / 2, leaseNanos * 5 / 6);
    }

    private long renewalDeadline() {
      long failoverNanos =
          dispatcher.channels().withRoundTrips(FAILOVER_NANOS, FAILOVER_ROUND_TRIPS);
      return Math.max(
          context.deadlineNanos(),
          untilNanos + Math.min(failoverNanos, context.call().timeoutNanos()));
    }

    @Override
    public void fire(long nowNanos) {
      dispatcher.steps().run(context.done(), this::waitOrGiveUp);
    }

    @Override
    public void abandon() {
      context.reply(Reply.Failed.of(Failure.Reason.CLOSED, "the client is closed"));
    }

    private void waitOrGiveUp() {
      // A claim that outlived this gateway's renewal may have been renewed through another node.
      isShared |=
          dispatcher.api() == ClientApi.GATEWAY
              && dispatcher.now() - questionNanos
                  > dispatcher.channels().withRoundTrips(claim.leaseMillis() * MILLI, 2)
              && pollMillis > 0;
      long left = waits ? (untilNanos - dispatcher.now()) / MILLI : 0;
      if (left > 0) {
        renew(Math.min(Math.min(POLL_MILLIS_MAX, claim.leaseMillis() / 3), left));
      } else if (!hasAskedAfterLateAnswer
          && dispatcher.now() - questionNanos
              > dispatcher.channels().withRoundTrips(2 * POLL_MILLIS_MAX * MILLI, 2)) {
        // A gateway may have been paused, while its caller got the lock through another node with
        // the same claim. A release would take the lock from it.
        hasAskedAfterLateAnswer = true;
        pollMillis = 0;
        ask(new LockRequest.Renew(claim.id(), 0), Math.max(renewalDeadline(), giveUpDeadline()));
      } else {
        giveUp();
      }
    }

    /// Renews the claim, and lets the leader wait up to `waitMillis` for the lock. The request may
    /// outlast the call's deadline slightly, because its response may grant the lock.
    private void renew(long waitMillis) {
      pollMillis = waitMillis;
      long soon = dispatcher.now() + (waitMillis + POLL_MILLIS_MAX) * MILLI;
      if (dispatcher.now() < context.deadlineNanos()) {
        soon = dispatcher.channels().withRoundTrips(soon, ROUND_TRIPS);
      }
      ask(new LockRequest.Renew(claim.id(), (int) waitMillis), Math.max(renewalDeadline(), soon));
    }

    private long giveUpDeadline() {
      return dispatcher.now() + dispatcher.channels().withRoundTrips(GIVE_UP_NANOS, ROUND_TRIPS);
    }

    /// Releases the claim before it replies, so that the caller can request the lock again
    /// immediately.
    private void giveUp() {
      Reply busy =
          new Reply.LockIs(new LockAnswer(LockAnswer.State.BUSY, 0, others), dispatcher.now());
      if (isShared) {
        // Do not release a claim that another request shares, because that request may just have
        // obtained the lock. An abandoned claim expires with its lease.
        context.reply(busy);
        return;
      }
      LockCalls.this.ask(
          new CallContext(
              context.call(), null, null, giveUpDeadline(), null, unused -> context.reply(busy)),
          table,
          new LockRequest.Release(claim.id()));
    }
  }
}
