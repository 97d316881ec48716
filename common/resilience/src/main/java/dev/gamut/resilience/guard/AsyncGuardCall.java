package dev.gamut.resilience.guard;

import dev.gamut.resilience.guard.Guard.CallKind;
import dev.gamut.resilience.guard.GuardAttemptOutcome.Health;
import dev.gamut.resilience.guard.GuardAttemptOutcome.Returned;
import dev.gamut.resilience.guard.GuardAttemptOutcome.Thrown;
import dev.gamut.resilience.guard.GuardException.DeadlineExceededException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A call whose result comes later, in as many attempts as it takes. Two run at once when it is
/// hedged; the first good answer counts, and the other attempt is cancelled.
final class AsyncGuardCall<T extends @Nullable Object> {
  private final GuardCore core;
  private final CallKind kind;
  private final Guard.AsyncCall<T> call;
  private final long begunNanos;
  private final long deadlineNanos;
  private final CompletableFuture<T> result = new CompletableFuture<>();

  /// Attempts that have not ended. Its lock guards the fields below too.
  private final Map<Attempt, CompletableFuture<T>> running = new LinkedHashMap<>();

  private int attempts;
  private boolean hasEnded;

  AsyncGuardCall(GuardCore core, CallKind kind, Guard.AsyncCall<T> call) {
    this.core = core;
    this.kind = kind;
    this.call = call;
    begunNanos = core.timers().nanoTime();
    deadlineNanos = begunNanos + kind.deadlineNanos();
  }

  CompletableFuture<T> start() {
    try {
      core.enter(kind, 0);
    } catch (GuardException refused) {
      return CompletableFuture.failedFuture(refused);
    }
    // For a caller who cancels it; whatever else ends the call has done so before.
    var unused = result.whenComplete((unused2, unused3) -> end(Health.UNKNOWN));
    schedule(kind.deadlineNanos(), () -> complete(new Thrown<>(timeIsUp()), Health.FAILED));
    if (kind.hedged()) {
      long after = core.hedgeAfterNanos();
      if (after < kind.deadlineNanos()) {
        schedule(after, this::hedge);
      }
    }
    attempt();
    return result;
  }

  /// Until there is a result.
  private void schedule(long nanos, Runnable task) {
    Runnable calledOff = core.timers().schedule(nanos, task);
    var unused = result.whenComplete((unused2, unused3) -> calledOff.run());
  }

  private DeadlineExceededException timeIsUp() {
    return new DeadlineExceededException(core.service(), kind.deadlineNanos(), null);
  }

  private void attempt() {
    Attempt attempt;
    synchronized (running) {
      if (hasEnded) {
        return;
      }
      attempt = new Attempt(core.timers(), attempts++, deadlineNanos);
    }
    CompletableFuture<T> future = run(attempt);
    boolean isTooLate;
    synchronized (running) {
      running.put(attempt, future);
      isTooLate = hasEnded;
    }
    if (isTooLate) {
      cancelRunning();
    }
    var unused =
        future.whenComplete(
            (value, failure) ->
                ended(attempt, core.inTime(attempt, kind, GuardAttemptOutcome.of(value, failure))));
  }

  private CompletableFuture<T> run(Attempt attempt) {
    try {
      return call.run(attempt).toCompletableFuture();
    } catch (Exception failure) {
      return CompletableFuture.failedFuture(failure);
    }
  }

  private void ended(Attempt attempt, GuardAttemptOutcome<T> ending) {
    boolean isLast;
    synchronized (running) {
      if (running.remove(attempt) == null) {
        return;
      }
      isLast = running.isEmpty();
    }
    try {
      Health health = core.ended(attempt, ending);
      if (health != Health.FAILED) {
        if (kind.hedged()) {
          core.took(attempt);
        }
        complete(ending, health);
      } else if (isLast) {
        retryAfter(attempt, ending);
      }
    } catch (RuntimeException brokenTest) {
      // The program's own code could not tell whether this is a failure.
      complete(new Thrown<>(brokenTest), Health.UNKNOWN);
    }
  }

  private void retryAfter(Attempt attempt, GuardAttemptOutcome<T> ending) {
    long pause = core.retryPauseNanos(kind, attempt, ending);
    if (pause == GuardCore.NO_RETRY) {
      complete(ending, Health.FAILED);
      return;
    }
    schedule(
        pause,
        () -> {
          if (core.permitsAttempt()) {
            attempt();
          } else {
            complete(ending, Health.FAILED);
          }
        });
  }

  /// Only beside an attempt: between two there is nothing slow.
  private void hedge() {
    boolean isRunning;
    synchronized (running) {
      isRunning = !running.isEmpty();
    }
    if (isRunning && core.permitsHedge()) {
      attempt();
    }
  }

  /// The place is free before anybody sees the result: who then makes the next call must get it.
  private void complete(GuardAttemptOutcome<T> ending, Health health) {
    end(health);
    switch (ending) {
      case Returned<T>(var value) -> result.complete(value);
      case Thrown<T>(var failure) -> result.completeExceptionally(failure);
    }
  }

  private void end(Health health) {
    synchronized (running) {
      if (hasEnded) {
        return;
      }
      hasEnded = true;
    }
    core.leave(begunNanos, health);
    cancelRunning();
  }

  private void cancelRunning() {
    Map<Attempt, CompletableFuture<T>> left;
    synchronized (running) {
      left = new LinkedHashMap<>(running);
      running.clear();
    }
    left.forEach(
        (attempt, future) -> {
          core.ended(
              attempt, new Thrown<>(attempt.isLate() ? timeIsUp() : new CancellationException()));
          if (kind.hedged()) {
            core.took(attempt);
          }
          future.cancel(true);
        });
  }
}
