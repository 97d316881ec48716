package dev.gamut.client.core.operation;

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

/// Ends attempts and operations whose time has passed: its deadline, the end of a rest, or an
/// attempt without an answer. Such an attempt is looked at up to three times:
///
/// 1. when nearly all reads would have been answered, for those that may be [Hedging] once;
/// 2. when its node may be silent altogether: what others can do as well is sent to one of them,
///    and soon after also what others may be about to take over;
/// 3. when its time is up: it is sent elsewhere, whatever its node is about.
final class TimeoutPolicy {
  /// Attempts of one operation under way at once.
  private static final int OUTSTANDING_MAX = 3;

  /// The number of attempt timeouts for which a retry that could do harm is postponed.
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

  /// An attempt is sent: until when it is left alone.
  void begin(PendingOperation pending, @Nullable Route route, long nowNanos) {
    pending.attemptAtNanos = nowNanos;
    boolean isFirst = pending.latest == null || pending.latest.earlier == null;
    long hedgeNanos = route != null && isFirst ? hedging.delayNanos(pending, route) : 0;
    long first = hedgeNanos == 0 ? silence.quietNanos() : hedgeNanos;
    long waitNanos = Math.min(first, silence.quietNanos());
    if (route != null && route.isLeaderless() && pending.operation.isUnconditionalWrite()) {
      // A node executes a write that is delayed for less without looking for other attempts.
      waitNanos = Math.max(waitNanos, Request.SENT_AGAIN_NANOS);
    }
    if (pending.operation.changes() && pending.isOfLeaderless() && pending.latest != null) {
      // No response can come sooner, and a needless second attempt can be executed too.
      waitNanos += pending.latest.peer.roundTripNanos();
    }
    dispatcher.waitUntil(pending, nowNanos + waitNanos);
  }

  void timeHasCome(PendingOperation pending, long nowNanos) {
    if (nowNanos >= pending.deadlineNanos) {
      expire(pending, nowNanos);
      return;
    }
    switch (pending.state) {
      case RETRY -> retry(pending, nowNanos);
      case ANSWER -> lookAtAttempt(pending, nowNanos);
      case CATALOG, CLIENT_ID, DONE -> dispatcher.waitUntil(pending, pending.deadlineNanos);
    }
  }

  /// Calls with little time never see an attempt time out, so that a silent node must be noticed
  /// here too, for the sake of the calls that follow.
  void expire(PendingOperation pending, long nowNanos) {
    OperationAttempt attempt = pending.latest;
    boolean isSilent =
        attempt != null && !attempt.isEnded() && attempt.peer.isUnresponsiveFor(attempt);
    dispatcher.giveUp(pending);
    if (attempt != null && isSilent) {
      dispatcher.retries().turnFrom(attempt);
      attempt.peer.suspect(nowNanos);
    }
  }

  /// Records that an attempt has settled its operation.
  ///
  /// A write with an uncertain outcome waits for the retry budget instead of failing. A caller that
  /// waits for such writes starts no others, and so earns no budget. The refund lets each of them
  /// that succeeds pay for the next.
  void settled(OperationAttempt attempt, long nowNanos) {
    if (attempt.pending.isRefundable) {
      budget.refund();
    }
    if (attempt.pending.operation instanceof Operation.Get) {
      hedging.settled(attempt, nowNanos);
    }
    avoidOvertakenCoordinator(attempt, nowNanos);
  }

  /// Otherwise a slow coordinator would get the requests back with its late response.
  private void avoidOvertakenCoordinator(OperationAttempt winner, long nowNanos) {
    OperationAttempt slow = winner.earlier;
    if (slow != null
        && slow.isSent()
        && slow.peer != winner.peer
        && winner.pending.isOfLeaderless()
        && winner.pending.operation.isQuick()
        && nowNanos - slow.sentAtNanos() >= silence.quietNanos()) {
      dispatcher.retries().turnFrom(slow);
    }
  }

  private void retry(PendingOperation pending, long nowNanos) {
    if (pending.retryCharged && !budget.take(nowNanos)) {
      if (pending.outcome.isCertain()) {
        dispatcher.giveUp(pending);
      } else {
        dispatcher.rest(pending, 0, nowNanos);
      }
      return;
    }
    pending.isRefundable |= pending.retryCharged && !pending.outcome.isCertain();
    pending.retryCharged = false;
    pending.hintsFollowed = 0;
    pending.leader = null;
    dispatcher.route(pending, nowNanos);
  }

  private void lookAtAttempt(PendingOperation pending, long nowNanos) {
    OperationAttempt attempt = pending.latest;
    if (attempt == null || attempt.isEnded() || pending.node != null) {
      dispatcher.waitUntil(pending, pending.deadlineNanos);
      return;
    }
    long waited = nowNanos - pending.attemptAtNanos;
    if (waited < PATIENT_TIMEOUTS * attemptNanos()
        && CoordinatorFailover.isHarmedByRetry(attempt)) {
      // Only a node that ignores the probe too is left.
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
      // A rejected write can start again only at a moment when none of its attempts is in flight.
      boolean isDraining = pending.hasLackedQuorum && !pending.outcome.isCertain();
      if (attempt.peer.isUnresponsiveFor(attempt) && !isDraining && !pending.hasIgnoredRejection) {
        askAnother(pending, attempt, budget, nowNanos);
      }
    } else {
      dispatcher.waitUntil(pending, pending.attemptAtNanos + silence.quietNanos());
      askAnother(pending, attempt, hedging.budget(), nowNanos);
    }
  }

  /// Asks another replica as well, if one is fit and the budget has it. What was not even sent
  /// costs nothing.
  private void askAnother(
      PendingOperation pending, OperationAttempt attempt, RetryBudget spent, long nowNanos) {
    Route route = attempt.route;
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
      attempt.peer.forget(attempt);
    }
    dispatcher.send(pending, another, route, nowNanos);
  }

  /// Returns whether an attempt must not be overtaken yet. A write whose lookups are blocked can
  /// start again only between attempts, and a lookup can outlast the attempt timeout.
  boolean awaitsRejection(OperationAttempt attempt, long nowNanos) {
    long lookupNanos = attempt.pending.blockedLookupNanos;
    return lookupNanos > 0
        && attempt.isSent()
        && !attempt.pending.outcome.hasLostAttempt()
        && nowNanos - attempt.sentAtNanos()
            < PATIENT_TIMEOUTS * Math.max(lookupNanos, attemptNanos());
  }

  /// Returns whether a write waits for its attempts at a replaced table. If they are rejected, it
  /// can start again, whereas a convergent successor executes no retry of a conditional write.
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
      pending.lastError = ErrorMessages.noAnswer(attempt.peer, wasSent);
      attempt.inVain(Outcome.Cause.TIMED_OUT, 0);
      if (!wasSent) {
        attempt.peer.forget(attempt);
      }
      dispatcher.retries().turnFrom(attempt);
      dispatcher.route(pending, nowNanos);
    }
  }

  /// Sends a read that takes longer than nearly all others to a second replica as well, and takes
  /// whichever answer comes first (Dean and Barroso 2013). Only where any replica can answer, and
  /// for two reads in a hundred at most: when all are slow, more requests would make them slower.
  static final class Hedging {
    private static final RetryBudget.Config BUDGET = new RetryBudget.Config(0.02, 0, 10);

    /// Sooner than this a second request costs more than it saves.
    private static final long DELAY_NANOS_MIN = 1_000_000;

    private final RetryBudget budget;

    Hedging(long nowNanos) {
      budget = new RetryBudget(BUDGET, nowNanos);
    }

    /// How long the first replica is waited for; 0 when there is to be no second request.
    long delayNanos(PendingOperation pending, Route route) {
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

    private static boolean isFor(PendingOperation pending, @Nullable Route route) {
      return pending.operation instanceof Operation.Get
          && route != null
          && route.isForAnyReplica(pending)
          && pending.terms.level().rungs().getFirst().kind() != Level.Kind.LINEARIZABLE;
    }

    RetryBudget budget() {
      return budget;
    }

    /// Learns from a read how long they take.
    void settled(OperationAttempt attempt, long nowNanos) {
      Route route = attempt.route;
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
