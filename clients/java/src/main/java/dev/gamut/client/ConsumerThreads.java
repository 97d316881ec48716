package dev.gamut.client;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// The threads of one run of a [ChangeConsumer]. Thread-safe. The sets keep their insertion order,
/// which a simulation needs to be reproducible.
final class ConsumerThreads {
  private final BlockingApiScheduler scheduler;
  private final Set<Thread> running = new CopyOnWriteArraySet<>();

  /// Threads that are waiting, and have no position to save.
  private final Set<Thread> idle = new CopyOnWriteArraySet<>();

  /// Counts the tasks, and the owner until it calls [#stop].
  private final AtomicInteger unfinished = new AtomicInteger(1);

  private final CompletableFuture<Void> terminated = new CompletableFuture<>();

  ConsumerThreads(BlockingApiScheduler scheduler) {
    this.scheduler = scheduler;
  }

  void start(Runnable task) {
    unfinished.incrementAndGet();
    scheduler.start(
        () -> {
          running.add(Thread.currentThread());
          try {
            task.run();
          } finally {
            running.remove(Thread.currentThread());
            finish();
          }
        });
  }

  private void finish() {
    if (unfinished.decrementAndGet() == 0) {
      terminated.complete(null);
    }
  }

  /// Runs a wait that [#stop] interrupts.
  <T> T whileIdle(Supplier<T> wait) {
    idle.add(Thread.currentThread());
    try {
      return wait.get();
    } finally {
      idle.remove(Thread.currentThread());
    }
  }

  /// Sleeps until the time is up or [#stop] is called.
  void sleep(Duration time) throws InterruptedException {
    idle.add(Thread.currentThread());
    try {
      scheduler.sleep(time.toNanos());
    } finally {
      idle.remove(Thread.currentThread());
    }
  }

  /// Interrupts the idle threads. No task may be started afterwards.
  void stop() {
    idle.forEach(scheduler::interrupt);
    finish();
  }

  void interruptAll() {
    running.forEach(scheduler::interrupt);
  }

  /// Waits after [#stop], without reacting to interrupts, and returns whether all tasks have ended.
  boolean awaitTermination(Duration time) {
    scheduler.awaitUninterruptibly(terminated, time);
    return terminated.isDone();
  }
}
