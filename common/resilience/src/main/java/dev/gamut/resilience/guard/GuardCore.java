package dev.gamut.resilience.guard;

import dev.gamut.base.RandomSource;
import dev.gamut.resilience.Backoff;
import dev.gamut.resilience.CircuitBreaker.State;
import dev.gamut.resilience.LatencyEstimate;
import dev.gamut.resilience.RetryBudget;
import dev.gamut.resilience.guard.Guard.CallKind;
import dev.gamut.resilience.guard.GuardAttemptOutcome.Health;
import dev.gamut.resilience.guard.GuardAttemptOutcome.Returned;
import dev.gamut.resilience.guard.GuardAttemptOutcome.Thrown;
import dev.gamut.resilience.guard.GuardException.DeadlineExceededException;
import dev.gamut.resilience.guard.GuardException.InterruptedCallException;
import dev.gamut.resilience.guard.GuardException.NotPermittedException;
import dev.gamut.resilience.guard.GuardException.NotPermittedException.Reason;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// What all calls through one guard share, and every decision about them. The state machines are
/// not made for threads, so a lock is held for each step of theirs, and never while a call runs or
/// other code of the program's does.
final class GuardCore {
  static final long NO_RETRY = -1;
  private static final double HEDGED_QUANTILE = 0.95;

  private final String service;
  private final GuardOptions options;
  private final GuardTimers timers;
  private final Bulkhead bulkhead;
  private final BreakerStateNotifier changes;

  // All that follows only under the lock.
  private final ReentrantLock lock = new ReentrantLock();
  private final GuardCircuitBreaker breaker;
  private final Backoff backoff;
  private final RetryBudget budget;
  private final LatencyEstimate latency = new LatencyEstimate(HEDGED_QUANTILE);
  private long calls;
  private long failed;
  private long slow;
  private long refused;
  private long retries;
  private long hedges;

  GuardCore(String service, GuardOptions options, GuardTimers timers, RandomSource random) {
    this.service = service;
    this.options = options;
    this.timers = timers;
    bulkhead = new Bulkhead(options.concurrencyMax());
    changes = new BreakerStateNotifier(options.listener());
    breaker = new GuardCircuitBreaker(service, options, random, changes);
    backoff = new Backoff(options.pauseNanos(), options.pauseNanosMax(), random);
    budget = new RetryBudget(options.budget(), timers.nanoTime());
  }

  String service() {
    return service;
  }

  GuardOptions options() {
    return options;
  }

  GuardTimers timers() {
    return timers;
  }

  Bulkhead bulkhead() {
    return bulkhead;
  }

  /// One step of the state machines, which is told the time.
  private <T> T locked(LongFunction<T> step) {
    lock.lock();
    try {
      return step.apply(timers.nanoTime());
    } finally {
      lock.unlock();
      changes.tell();
    }
  }

  /// Lets a call in, or throws why not. Who was let in must [#leave].
  ///
  /// @param waitNanos for others to end, if there are too many
  void enter(CallKind kind, long waitNanos) {
    if (kind.deadlineNanos() <= 0) {
      throw new DeadlineExceededException(service, kind.deadlineNanos(), null);
    }
    // While it is open nobody waits for a place, and the breaker is what the caller hears of.
    if (locked(now -> breaker.state(now) == State.OPEN)) {
      throw locked(this::breakerOpen);
    }
    if (!takePlace(Math.min(waitNanos, kind.deadlineNanos()))) {
      throw locked(unused -> bulkheadFull());
    }
    // Only who has a place may make the trial call.
    if (!permitsAttempt()) {
      bulkhead.leave();
      throw locked(this::breakerOpen);
    }
    locked(
        unused -> {
          budget.earn();
          return true;
        });
  }

  private boolean takePlace(long waitNanos) {
    try {
      return bulkhead.enter(waitNanos);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new InterruptedCallException(service, interrupted);
    }
  }

  private NotPermittedException breakerOpen(long now) {
    refused++;
    long nanos = breaker.openNanos(now);
    String next =
        nanos == 0 ? "a trial call is in progress" : "next trial in " + GuardException.text(nanos);
    String message = "its circuit breaker is open, because " + breaker.reason() + "; " + next;
    return new NotPermittedException(service, Reason.BREAKER_OPEN, message, nanos);
  }

  private NotPermittedException bulkheadFull() {
    refused++;
    String message =
        options.concurrencyMax()
            + " calls to it are in flight, which is the limit; retry when some have"
            + " completed, or raise the limit with GuardOptions.withConcurrency";
    return new NotPermittedException(service, Reason.BULKHEAD_FULL, message, 0);
  }

  /// Whether the breaker lets an attempt through.
  boolean permitsAttempt() {
    return locked(breaker::tryCall);
  }

  /// What an attempt throws when the time is up comes of the interrupt, the cancelling, or the
  /// timeout that its code has set: in whatever guise, it is the deadline.
  <T extends @Nullable Object> GuardAttemptOutcome<T> inTime(
      Attempt attempt, CallKind kind, GuardAttemptOutcome<T> ending) {
    return ending instanceof Thrown<T>(Exception failure) && attempt.isLate()
        ? new Thrown<>(new DeadlineExceededException(service, kind.deadlineNanos(), failure))
        : ending;
  }

  /// Counts how an attempt ended.
  Health ended(Attempt attempt, GuardAttemptOutcome<?> ending) {
    Health health = health(ending);
    return locked(
        now -> {
          breaker.ended(health, ending, new GuardCircuitBreaker.Span(attempt.begunNanos(), now));
          return health;
        });
  }

  private Health health(GuardAttemptOutcome<?> ending) {
    if (ending instanceof Thrown<?>(var thrown)
        && (thrown instanceof InterruptedCallException
            || thrown instanceof CancellationException
            || thrown instanceof Error)) {
      return Health.UNKNOWN;
    }
    boolean isFailure =
        switch (ending) {
          case Returned<?>(var result) -> options.failures().isFailure(result);
          case Thrown<?>(var thrown) -> options.failures().isFailure(thrown);
        };
    return isFailure ? Health.FAILED : Health.WELL;
  }

  /// How long to wait before a failed call is attempted again, or [#NO_RETRY].
  ///
  /// @param attempt the last of those that were made
  long retryPauseNanos(CallKind kind, Attempt attempt, GuardAttemptOutcome<?> ending) {
    int attempts = attempt.previousAttempts() + 1;
    if (!kind.idempotent() || attempts >= options.attemptsMax()) {
      return NO_RETRY;
    }
    long asked = ending.retryAfterNanos(timers.currentTimeMillis());
    return locked(
        now -> {
          long pause = Math.max(asked, backoff.delayNanos(attempts - 1));
          boolean inTime = now + pause - attempt.deadlineNanos() < 0;
          if (!inTime || breaker.state(now) != State.CLOSED || !budget.take(now)) {
            return NO_RETRY;
          }
          retries++;
          return pause;
        });
  }

  /// After how long a second call is made beside a hedged one. Never, before that is known.
  long hedgeAfterNanos() {
    return locked(unused -> latency.isKnown() ? latency.nanos() : Long.MAX_VALUE);
  }

  boolean permitsHedge() {
    return locked(
        now -> {
          boolean permitted = breaker.state(now) == State.CLOSED && budget.take(now);
          hedges += permitted ? 1 : 0;
          return permitted;
        });
  }

  /// A hedged attempt took so long, or would have taken longer.
  void took(Attempt attempt) {
    locked(
        now -> {
          latency.add(now - attempt.begunNanos());
          return true;
        });
  }

  /// A call that was let in has ended.
  void leave(long begunNanos, Health health) {
    bulkhead.leave();
    locked(
        now -> {
          failed += health == Health.FAILED ? 1 : 0;
          slow += now - begunNanos >= options.slowNanos() ? 1 : 0;
          return calls++;
        });
  }

  GuardMetrics metrics() {
    int running = bulkhead.running();
    return locked(
        now ->
            new GuardMetrics(
                breaker.state(now), running, calls, failed, slow, refused, retries, hedges));
  }
}
