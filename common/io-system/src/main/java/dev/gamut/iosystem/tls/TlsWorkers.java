package dev.gamut.iosystem.tls;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// Daemon threads for the TLS work that would block an event loop. They exit when they are idle.
final class TlsWorkers {
  /// Reads certificates and tokens.
  static final Executor FILES = pool(2, new LinkedBlockingDeque<>());

  static final Executor HANDSHAKES = newestFirst(2);

  private static final long IDLE_SECONDS_MAX = 10;

  private TlsWorkers() {}

  /// All clients reconnect to a restarted node together. In order of arrival, each handshake would
  /// wait until its client times out and retries, and none would complete.
  static ExecutorService newestFirst(int threads) {
    return pool(
        threads,
        new LinkedBlockingDeque<>() {
          @Override
          public boolean offer(Runnable task) {
            return offerFirst(task);
          }
        });
  }

  private static ExecutorService pool(int threads, BlockingQueue<Runnable> queue) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS_MAX,
            TimeUnit.SECONDS,
            queue,
            Thread.ofPlatform().daemon().name("tls-", 0).factory());
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }
}
