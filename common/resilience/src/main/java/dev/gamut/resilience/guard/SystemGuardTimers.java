package dev.gamut.resilience.guard;

import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The system's clock, and one thread for all guards of a program that waits for the next timer.
/// What is due runs in a virtual thread, so that code of the program's never delays other timers.
final class SystemGuardTimers implements GuardTimers {
  /// Made when the first call is.
  private static final class Scheduler {
    static final ScheduledThreadPoolExecutor INSTANCE = make();

    private static ScheduledThreadPoolExecutor make() {
      ScheduledThreadPoolExecutor made =
          new ScheduledThreadPoolExecutor(
              1, Thread.ofPlatform().daemon().name("guard-timers").factory());
      // Nearly every deadline is called off; they would stay in the queue until they are due.
      made.setRemoveOnCancelPolicy(true);
      return made;
    }
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public long currentTimeMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public void pause(long nanos) throws InterruptedException {
    TimeUnit.NANOSECONDS.sleep(nanos);
  }

  @Override
  public Runnable schedule(long nanos, Runnable task) {
    ScheduledFuture<?> timer =
        Scheduler.INSTANCE.schedule(
            () -> {
              Thread.startVirtualThread(task);
            },
            nanos,
            TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }
}
