package dev.gamut.client.core.operation;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.resilience.LatencyEstimate;
import dev.gamut.resilience.RetryBudget;
import dev.gamut.rpc.ChannelConfig;
import dev.gamut.rpc.RequestChannel;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import org.jspecify.annotations.Nullable;

/// Handles the timers of operations: the deadline, the end of a backoff, and attempts without a
/// response. Such an attempt is checked at these points:
///
/// 1. When nearly all reads would have completed, an eligible read is hedged once; see [Hedging].
/// 2. When its node may be unresponsive, an operation that other replicas can serve goes to one of
///    them. Soon afterward, so does one whose partition may be about to fail over.
/// 3. When the attempt times out, the operation goes to another node, even if this one responds to
///    other requests.
final class TimeoutPolicy {
  /// The maximum number of concurrent attempts of one operation.
  private static final int OUTSTANDING_MAX = 3;

  /// A multiple of the attempt timeout. The client waits this long for a response before it retries
  /// a write whose outcome a retry could leave unknown.
  private static final int PATIENT_TIMEOUTS = 2;

  private static final RarePath EARLY_HEDGE = new RarePath("client.early-hedge");

  private final OperationDispatcher dispatcher;
  private final RetryBudget budget;
  private final Hedging hedging;
  private final ChannelConfig silence;

  TimeoutPolicy(OperationDispatcher dispatcher, RetryBudget budget, ChannelConfig silence) {
    this.dispatcher = dispatcher;
    this.budget = budget;
    this.hedging = new Hedging(dispatcher.now());
    this.silence = silence;
  }

  private long attemptNanos() {
    return dispatcher.channels().withRoundTrips(dispatcher.config().attemptTimeoutNanos(), 2);
  }

  /// Schedules the first check of an attempt that is being sent.
  void begin(PendingOperation pending, @Nullable PartitionRoute route, long nowNanos) {
    pending.attemptAtNanos = nowNanos;
    boolean isFirst = pending.latest == null || pending.latest.earlier == null;
    long hedgeNanos = route != null && isFirst ? hedging.delayNanos(pending, route) : 0;
    long first = hedgeNanos == 0 ? silence.quietNanos() : hedgeNanos;
    long waitNanos = Math.min(first, silence.quietNanos());
    if (route != null && route.isLeaderless() && pending.operation.isUnconditionalWrite()) {
      // Do not send a second attempt sooner. A node executes a write that was delayed by less than
      // this without looking for other attempts, so both could be executed.
      waitNanos = Math.max(waitNanos, Request.SENT_AGAIN_NANOS);
    }
    if (pending.operation.changes() && pending.isOfLeaderless() && pending.latest != null) {
      // Add the round trip, because no response can arrive sooner, and a needless second attempt
      // can be executed too.
      waitNanos += pending.latest.peer.roundTripNanos();
    }
    dispatcher.waitUntil(pending, nowNanos + waitNanos);
  }

  void timerFired(PendingOperation pending, long nowNanos) {
    if (nowNanos >= pending.deadlineNanos) {
      expire(pending, nowNanos);
      return;
    }
    switch (pending.state) {
      case RETRY -> retry(pending, nowNanos);
      case ANSWER -> checkAttempt(pending, nowNanos);
      case HELD -> dispatcher.retries().settleOrHold(requireNonNull(pending.held));
      case CATALOG, CLIENT_ID, DONE -> dispatcher.waitUntil(pending, pending.deadlineNanos);
    }
  }

  /// Ends an operation at its deadline. Calls with short deadlines never reach the attempt timeout,
  /// so this also detects an unresponsive node for the benefit of later calls.
  void expire(PendingOperation pending, long nowNanos) {
    OperationAttempt attempt = pending.latest;
    boolean isSilent =
        attempt != null && !attempt.isEnded() && attempt.peer.isUnresponsiveFor(attempt);
    dispatcher.abort(pending);
    if (attempt != null && isSilent) {
      dispatcher.retries().avoidNode(attempt);
      attempt.peer.suspect(nowNanos);
    }
  }

  /// Records that an attempt has determined its operation's result. If the operation is a write
  /// that was charged to the retry budget while its outcome was uncertain, the charge is refunded.
  ///
  /// The budget normally refills as new operations start. But such a write waits for budget instead
  /// of failing, and a caller that waits for it starts no others. The refund lets each of these
  /// writes that completes pay for the retry of the next.
  void settled(OperationAttempt attempt, long nowNanos) {
    if (attempt.pending.isRefundable) {
      budget.refund();
    }
    if (attempt.pending.operation instanceof Operation.Get) {
      hedging.settled(attempt, nowNanos);
    }
    avoidOvertakenCoordinator(attempt, nowNanos);
  }

  /// Routes later operations away from a node whose attempt is still unanswered after a later
  /// attempt on another node has completed. Otherwise, the slow node's late response would make it
  /// appear healthy and attract requests again.
  private void avoidOvertakenCoordinator(OperationAttempt winner, long nowNanos) {
    OperationAttempt slow = winner.earlier;
    if (slow != null
        && slow.isSent()
        && slow.peer != winner.peer
        && winner.pending.isOfLeaderless()
        && winner.pending.operation.isQuick()
        && nowNanos - slow.sentAtNanos() >= silence.quietNanos()) {
      dispatcher.retries().avoidNode(slow);
    }
  }

  private void retry(PendingOperation pending, long nowNanos) {
    if (pending.retryCharged && !budget.take(nowNanos)) {
      if (pending.outcome.isCertain()) {
        dispatcher.abort(pending);
      } else {
        dispatcher.scheduleRetry(pending, 0, nowNanos);
      }
      return;
    }
    pending.isRefundable |= pending.retryCharged && !pending.outcome.isCertain();
    pending.retryCharged = false;
    pending.hintsFollowed = 0;
    pending.leader = null;
    dispatcher.route(pending, nowNanos);
  }

  private void checkAttempt(PendingOperation pending, long nowNanos) {
    OperationAttempt attempt = pending.latest;
    if (attempt == null || attempt.isEnded() || pending.node != null) {
      dispatcher.waitUntil(pending, pending.deadlineNanos);
      return;
    }
    long waited = nowNanos - pending.attemptAtNanos;
    if (waited < PATIENT_TIMEOUTS * attemptNanos()
        && CoordinatorFailover.isHarmedByRetry(attempt)) {
      // Fail over only if the node also ignores the probe.
      dispatcher.waitUntil(pending, nowNanos + dispatcher.channels().silentNanos());
      if (attempt.peer.isUnresponsiveFor(attempt)) {
        dispatcher.probe(attempt.peer, nowNanos);
      }
      attempt.peer.suspect(nowNanos);
    } else if (waited >= attemptNanos()) {
      attemptTimedOut(pending, attempt, nowNanos);
    } else if (waited >= dispatcher.channels().silentNanos()) {
      dispatcher.waitUntil(pending, pending.attemptAtNanos + attemptNanos());
      attempt.peer.suspect(nowNanos);
    } else if (waited >= silence.quietNanos()) {
      dispatcher.waitUntil(pending, pending.attemptAtNanos + dispatcher.channels().silentNanos());
      // After a rejection for lack of a quorum, send no parallel attempt. The write can start
      // afresh only at a moment when none of its attempts is in flight.
      boolean isDraining = pending.hasLackedQuorum && !pending.outcome.isCertain();
      if (attempt.peer.isUnresponsiveFor(attempt) && !isDraining && !pending.hasIgnoredRejection) {
        sendToAnotherReplica(pending, attempt, budget, nowNanos);
      }
    } else {
      dispatcher.waitUntil(pending, pending.attemptAtNanos + silence.quietNanos());
      sendToAnotherReplica(pending, attempt, hedging.budget(), nowNanos);
    }
  }

  /// Sends an additional attempt to another healthy replica, if the budget permits. Replacing an
  /// attempt that is still queued uses no budget.
  private void sendToAnotherReplica(
      PendingOperation pending, OperationAttempt attempt, RetryBudget spent, long nowNanos) {
    PartitionRoute route = attempt.route;
    if (route == null
        || !route.isForAnyReplica(pending)
        || pending.outcome.outstanding() >= OUTSTANDING_MAX) {
      return;
    }
    RequestChannel another = route.another(attempt.peer, nowNanos);
    if (another == null
        || !SiteConfinement.permits(pending, route, another, nowNanos)
        || !(attempt.isWaiting() || spent.take(nowNanos))) {
      return;
    }
    if (attempt.isWaiting()) {
      attempt.peer.abandon(attempt);
    }
    dispatcher.send(pending, another, route, nowNanos);
  }

  /// Returns whether to wait longer for an attempt's response instead of sending another attempt.
  ///
  /// This applies after a node has reported that it cannot check the write for duplicates. The
  /// write can then start again only once all its attempts have been rejected, and a rejection can
  /// take longer than the attempt timeout.
  boolean awaitsRejection(OperationAttempt attempt, long nowNanos) {
    long lookupNanos = attempt.pending.blockedLookupNanos;
    return lookupNanos > 0
        && attempt.isSent()
        && !attempt.pending.outcome.hasLostAttempt()
        && nowNanos - attempt.sentAtNanos()
            < PATIENT_TIMEOUTS * Math.max(lookupNanos, attemptNanos());
  }

  /// Returns whether a write should keep waiting for responses from a table that a migration has
  /// replaced, instead of being retried in the new table. If the old table rejects all attempts,
  /// the write can be sent as a new one. That is preferable, because a leaderless or multi-leader
  /// table does not execute the retry of a conditional write.
  boolean awaitsReplacedTable(PendingOperation pending, long nowNanos) {
    long waited = pending.latest == null ? 0 : nowNanos - pending.latest.sentAtNanos();
    return !pending.outcome.hasLostAttempt()
        && waited < dispatcher.channels().withRoundTrips(PATIENT_TIMEOUTS * attemptNanos(), 4)
        && waited < pending.deadlineNanos - nowNanos;
  }

  private void attemptTimedOut(PendingOperation pending, OperationAttempt attempt, long nowNanos) {
    pending.attemptAtNanos = nowNanos;
    dispatcher.waitUntil(pending, nowNanos + attemptNanos());
    boolean isSilent = attempt.peer.isUnresponsiveFor(attempt);
    attempt.peer.suspect(nowNanos);
    if (attempt.isEnded()
        || !RetryHandler.isCurrent(attempt)
        || awaitsRejection(attempt, nowNanos)) {
      return;
    }
    boolean wasSent = attempt.isSent();
    if (wasSent
        ? pending.outcome.outstanding() < OUTSTANDING_MAX && (isSilent || budget.take(nowNanos))
        : !attempt.peer.isOpen()) {
      pending.lastError = ClientErrorMessages.noResponse(attempt.peer, wasSent);
      attempt.reportRetry(Outcome.Cause.TIMED_OUT, 0);
      if (!wasSent) {
        attempt.peer.abandon(attempt);
      }
      dispatcher.retries().avoidNode(attempt);
      dispatcher.route(pending, nowNanos);
    }
  }

  /// Sends an unusually slow read to a second replica, and uses the first response (Dean and
  /// Barroso 2013). This applies only to reads that any replica can serve, and to at most 2% of
  /// them, because extra requests would make a generally slow cluster slower.
  static final class Hedging {
    private static final RetryBudget.Config BUDGET = new RetryBudget.Config(0.02, 0, 10);

    /// The minimum delay before a read is also sent to a second replica. Sending it sooner would
    /// cost more than it saves.
    private static final long DELAY_NANOS_MIN = 1_000_000;

    private final RetryBudget budget;

    Hedging(long nowNanos) {
      budget = new RetryBudget(BUDGET, nowNanos);
    }

    /// Returns how long to wait for the first replica, or 0 if the read is not hedged.
    long delayNanos(PendingOperation pending, PartitionRoute route) {
      if (!isFor(pending, route)) {
        return 0;
      }
      budget.earn();
      if (EARLY_HEDGE.isTaken()) {
        return DELAY_NANOS_MIN;
      }
      LatencyEstimate usual = route.latency();
      return usual.isKnown() ? Math.max(DELAY_NANOS_MIN, usual.nanos()) : 0;
    }

    private static boolean isFor(PendingOperation pending, @Nullable PartitionRoute route) {
      return pending.operation instanceof Operation.Get
          && route != null
          && route.isForAnyReplica(pending)
          && pending.terms.level().rungs().getFirst().kind() != Level.Kind.LINEARIZABLE;
    }

    RetryBudget budget() {
      return budget;
    }

    /// Records the latency of a completed read.
    void settled(OperationAttempt attempt, long nowNanos) {
      PartitionRoute route = attempt.route;
      if (route == null || !isFor(attempt.pending, route)) {
        return;
      }
      OperationAttempt first = attempt;
      for (OperationAttempt each = attempt; each != null; each = each.earlier) {
        first = each;
      }
      route.latency().add(nowNanos - first.sentAtNanos());
    }
  }
}
