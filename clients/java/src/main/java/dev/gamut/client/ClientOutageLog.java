package dev.gamut.client;

import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Logs that a client's change feeds or lock requests are waiting for the cluster, at most once a
/// minute. A feed would otherwise look idle, and a lock busy. Thread-safe.
final class ClientOutageLog {
  private static final long INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final BlockingApiScheduler scheduler;
  private @Nullable Long loggedNanos;

  ClientOutageLog(BlockingApiScheduler scheduler) {
    this.scheduler = scheduler;
  }

  void observe(String table, Reply reply) {
    if (reply instanceof Reply.Failed(Failure failure)
        && failure.reason() == Failure.Reason.UNAVAILABLE) {
      warn("the change feed of table " + table, failure.message());
    }
  }

  synchronized void warn(String waiter, String cause) {
    if (loggedNanos == null || scheduler.nanoTime() - loggedNanos >= INTERVAL_NANOS) {
      loggedNanos = scheduler.nanoTime();
      scheduler
          .logger()
          .log(System.Logger.Level.WARNING, "{0} is waiting for the cluster: {1}", waiter, cause);
    }
  }
}
