package dev.gamut.client;

import dev.gamut.model.Limits;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The clock, random numbers, threads and waits of the blocking API. It uses this interface instead
/// of the JDK, so that the simulator can run it deterministically in virtual time.
interface BlockingApiScheduler {
  /// The scheduler of every client outside the simulator. Thread-safe.
  BlockingApiScheduler SYSTEM =
      new BlockingApiScheduler() {
        @Override
        public boolean isSimulated() {
          return false;
        }

        @Override
        public long nanoTime() {
          return System.nanoTime();
        }

        @Override
        public long randomBelow(long bound) {
          return ThreadLocalRandom.current().nextLong(bound);
        }

        @Override
        public UUID randomUuid() {
          return UUID.randomUUID();
        }

        @Override
        public String processName() {
          String process = "process " + ProcessHandle.current().pid();
          try {
            return process + " on " + InetAddress.getLocalHost().getHostName();
          } catch (UnknownHostException e) {
            return process;
          }
        }

        @Override
        public System.Logger logger() {
          return System.getLogger(Gamut.class.getName());
        }

        @Override
        public void start(Runnable task) {
          Thread unused = Thread.startVirtualThread(task);
        }

        @Override
        public void interrupt(Thread thread) {
          thread.interrupt();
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

  boolean isSimulated();

  /// Returns how many items an iterator fetches at a time. Simulated tables are small.
  default int pageCount() {
    return isSimulated() ? 3 : 1_000;
  }

  /// Returns the size limit of a page. A simulated node has no memory for a full page.
  default int pageBytes() {
    return isSimulated() ? 4 << 10 : Limits.PAGE_SIZE_MAX;
  }

  long nanoTime();

  long randomBelow(long bound);

  UUID randomUuid();

  /// Returns a description of this process for operators.
  String processName();

  System.Logger logger();

  /// Runs a task on a new thread.
  void start(Runnable task);

  /// Interrupts a thread, which ends a wait in [#sleep] or [#get].
  void interrupt(Thread thread);

  void sleep(long nanos) throws InterruptedException;

  /// Waits like [CompletableFuture#get(long, TimeUnit)].
  <T> T get(CompletableFuture<T> future, long timeoutNanos)
      throws InterruptedException, ExecutionException, TimeoutException;

  /// Waits like [CompletableFuture#get()].
  <T> T get(CompletableFuture<T> future) throws InterruptedException, ExecutionException;

  /// Waits until a future completes in any way or the time is up. Preserves the interrupt status.
  default void awaitUninterruptibly(CompletableFuture<?> future, Duration time) {
    long endNanos = nanoTime() + time.toNanos();
    boolean isInterrupted = false;
    while (!future.isDone() && endNanos - nanoTime() > 0) {
      try {
        var unused = get(future, endNanos - nanoTime());
      } catch (InterruptedException unused) {
        isInterrupted = true;
      } catch (ExecutionException | TimeoutException unused) {
        break;
      }
    }
    if (isInterrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
