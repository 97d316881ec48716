package dev.gamut.backup;

import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// The clocks, random numbers and threads of backups and restores. The default methods use the JDK,
/// and the simulator overrides them. Thread-safe.
public interface BackupPlatform extends InstantSource {
  BackupPlatform SYSTEM = Instant::now;

  default long nanoTime() {
    return System.nanoTime();
  }

  /// Returns the ID by which other processes can tell whether this one runs, or 0 if it has none.
  default long processId() {
    return ProcessHandle.current().pid();
  }

  default long randomLong() {
    return new SecureRandom().nextLong();
  }

  default UUID randomUuid() {
    return new UUID(randomLong(), randomLong());
  }

  default void sleep(long millis) throws InterruptedException {
    Thread.sleep(millis);
  }

  /// Returns how many tasks of a size fit into a quarter of the heap, between 1 and `max`.
  default int fittingHeap(long bytesEach, int max) {
    return Math.clamp(Runtime.getRuntime().maxMemory() / 4 / bytesEach, 1, max);
  }

  /// Returns an executor with up to `count` daemon threads.
  default ExecutorService newThreads(String name, int count) {
    return Executors.newFixedThreadPool(count, Thread.ofPlatform().name(name).daemon().factory());
  }

  /// Runs a task periodically on another thread, and returns the action that stops it.
  default Runnable repeat(Duration period, Runnable task) {
    ScheduledExecutorService thread =
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
    long nanos = period.toNanos();
    var _ = thread.scheduleWithFixedDelay(task, nanos, nanos, TimeUnit.NANOSECONDS);
    return thread::shutdown;
  }
}
