package dev.gamut.commands.verify.driver;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Closes a stream whose next page is late, because guarantee 30 limits the time per page.
final class PageDeadline {
  private final Executor afterTimeout;
  private final AutoCloseable stream;
  private final AtomicLong pages = new AtomicLong();

  PageDeadline(Duration timeout, AutoCloseable stream) {
    this(CompletableFuture.delayedExecutor(timeout.toMillis(), TimeUnit.MILLISECONDS), stream);
  }

  PageDeadline(Executor afterTimeout, AutoCloseable stream) {
    this.afterTimeout = afterTimeout;
    this.stream = stream;
    restart();
  }

  /// Starts the timeout of the next page.
  void restart() {
    long page = pages.incrementAndGet();
    afterTimeout.execute(
        new FutureTask<>(
            () -> {
              if (pages.get() == page) {
                stream.close();
              }
              return true;
            }));
  }
}
