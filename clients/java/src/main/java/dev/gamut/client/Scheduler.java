package dev.gamut.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The clock, random numbers and waits of the threads that call the blocking API. Retry loops use
/// this interface instead of the JDK, so that the simulator can run them in virtual time.
interface Scheduler {
  /// The scheduler of every client outside the simulator. Thread-safe.
  Scheduler SYSTEM =
      new Scheduler() {
        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public long randomBelow(long bound) {
          return ThreadLocalRandom.current().nextLong(bound);
        }

        @Override
        public void sleep(long nanos) throws InterruptedException {
          Thread.sleep(Duration.ofNanos(nanos));
        }

        @Override
        public <T> T get(CompletableFuture<T> future, long timeoutNanos)
            throws InterruptedException, ExecutionException, TimeoutException {
          return future.get(timeoutNanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public <T> T get(CompletableFuture<T> future)
            throws InterruptedException, ExecutionException {
          return future.get();
        }
      };

  long nanoTime();

  long randomBelow(long bound);

  void sleep(long nanos) throws InterruptedException;

  /// Waits like [CompletableFuture#get(long, TimeUnit)].
  <T> T get(CompletableFuture<T> future, long timeoutNanos)
      throws InterruptedException, ExecutionException, TimeoutException;

  /// Waits like [CompletableFuture#get()].
  <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException;
}
