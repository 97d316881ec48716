package dev.gamut.resilience.guard;

import dev.gamut.resilience.guard.Guard.CallKind;
import dev.gamut.resilience.guard.GuardAttemptOutcome.Health;
import dev.gamut.resilience.guard.GuardAttemptOutcome.Returned;
import dev.gamut.resilience.guard.GuardAttemptOutcome.Thrown;
import dev.gamut.resilience.guard.GuardException.InterruptedCallException;
import org.jspecify.annotations.Nullable;

/// A call that runs in the thread that made it.
final class BlockingCall<T extends @Nullable Object, X extends Exception> {
  private final GuardCore core;
  private final CallKind kind;
  private final Guard.Call<T, X> call;
  private final long begunNanos;
  private final long deadlineNanos;

  /// How the last attempt ended, for the metrics.
  private Health health = Health.UNKNOWN;

  BlockingCall(GuardCore core, CallKind kind, Guard.Call<T, X> call) {
    this.core = core;
    this.kind = kind;
    this.call = call;
    begunNanos = core.timers().nanoTime();
    deadlineNanos = begunNanos + kind.deadlineNanos();
  }

  T run() throws X {
    core.enter(kind, core.options().waitNanos());
    DeadlineInterrupt interrupt = new DeadlineInterrupt();
    long left = deadlineNanos - core.timers().nanoTime();
    Runnable calledOff = core.timers().schedule(left, interrupt::send);
    try {
      return switch (attempts()) {
        case Returned<T>(var result) -> result;
        case Thrown<T>(var failure) -> throw UncheckedExceptions.<X>rethrow(failure);
      };
    } finally {
      calledOff.run();
      interrupt.end();
      core.leave(begunNanos, health);
    }
  }

  private GuardAttemptOutcome<T> attempts() {
    int attempts = 0;
    while (true) {
      Attempt attempt = new Attempt(core.timers(), attempts++, deadlineNanos);
      GuardAttemptOutcome<T> ending = run(attempt);
      health = core.ended(attempt, ending);
      if (health != Health.FAILED) {
        return ending;
      }
      long pause = core.retryPauseNanos(kind, attempt, ending);
      if (pause == GuardCore.NO_RETRY) {
        return ending;
      }
      try {
        core.timers().pause(pause);
      } catch (InterruptedException interrupted) {
        return thrown(attempt, interrupted);
      }
      if (!core.permitsAttempt()) {
        return ending;
      }
    }
  }

  private GuardAttemptOutcome<T> run(Attempt attempt) {
    try {
      return new Returned<>(call.run(attempt));
    } catch (Exception failure) {
      return thrown(attempt, failure);
    }
  }

  private GuardAttemptOutcome<T> thrown(Attempt attempt, Exception failure) {
    if (failure instanceof InterruptedException && !attempt.isLate()) {
      Thread.currentThread().interrupt();
      return new Thrown<>(new InterruptedCallException(core.service(), failure));
    }
    return core.inTime(attempt, kind, new Thrown<>(failure));
  }

  /// Interrupts the thread of a call at its deadline, but never after the call has returned.
  private static final class DeadlineInterrupt {
    private final Thread thread = Thread.currentThread();
    private boolean hasEnded;
    private boolean isSent;

    synchronized void send() {
      if (!hasEnded) {
        isSent = true;
        thread.interrupt();
      }
    }

    /// Clears the interrupt, which must not affect the thread's later work. Must be called on that
    /// thread.
    synchronized void end() {
      hasEnded = true;
      if (isSent) {
        Thread.interrupted();
      }
    }
  }
}
