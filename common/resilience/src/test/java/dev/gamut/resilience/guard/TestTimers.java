package dev.gamut.resilience.guard;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Time that passes when a test says so. What is due runs in the thread that lets it pass.
final class TestTimers implements GuardTimers {
  private record Timer(long at, Runnable task) {}

  private final List<Timer> timers = new ArrayList<>();
  private final List<Long> pauses = new ArrayList<>();
  private long now = 1_000_000_000_000L;

  @Override
  public synchronized long nanoTime() {
    return now;
  }

  @Override
  public long currentTimeMillis() {
    return nanoTime() / 1_000_000;
  }

  @Override
  public void pause(long nanos) throws InterruptedException {
    pauses.add(nanos);
    pass(Duration.ofNanos(nanos));
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
  }

  @Override
  public synchronized Runnable schedule(long nanos, Runnable task) {
    Timer timer = new Timer(now + nanos, task);
    timers.add(timer);
    return () -> cancel(timer);
  }

  private synchronized void cancel(Timer timer) {
    timers.remove(timer);
  }

  void pass(Duration time) {
    long end = nanoTime() + time.toNanos();
    Optional<Timer> next = next(end);
    while (next.isPresent()) {
      next.get().task().run();
      next = next(end);
    }
  }

  /// Takes out what is due next, and lets the time pass until then.
  private synchronized Optional<Timer> next(long end) {
    Optional<Timer> next =
        timers.stream().filter(it -> it.at() <= end).min(Comparator.comparingLong(Timer::at));
    now = next.map(it -> Math.max(now, it.at())).orElse(end);
    next.ifPresent(timers::remove);
    return next;
  }

  /// Pauses that were made, in nanoseconds.
  List<Long> pauses() {
    return pauses;
  }

  /// Timers that nobody has called off.
  synchronized int pending() {
    return timers.size();
  }
}
