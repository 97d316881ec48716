package dev.gamut.gateway;

import dev.gamut.admin.ChangeConsumerReport;
import dev.gamut.admin.ConsumerLagReader;
import dev.gamut.model.Catalog;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;

/// Shares one measurement of consumer lag among all scrapes and consoles of a node. It measures
/// only on demand, and a slow measurement does not delay the caller. Thread-safe.
public final class ConsumerLagCache {
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final long WAIT_MILLIS = 800;

  /// Longer than common scrape intervals, so that a slow cluster still yields a series.
  private static final long STALE_NANOS = TimeUnit.MINUTES.toNanos(2);

  private static final ChangeConsumerReport PENDING =
      ChangeConsumerReport.unknown("the measurement is in progress");

  private final GatewayClient client;
  private final Supplier<Catalog> catalog;
  private final ReentrantLock lock = new ReentrantLock();
  private CompletableFuture<ChangeConsumerReport> measuring =
      CompletableFuture.completedFuture(PENDING);
  private volatile Measured last = new Measured(PENDING, System.nanoTime() - STALE_NANOS);

  private record Measured(ChangeConsumerReport consumers, long endNanos) {
    long ageNanos() {
      return System.nanoTime() - endNanos;
    }
  }

  public ConsumerLagCache(GatewayClient client, Supplier<Catalog> catalog) {
    this.client = client;
    this.catalog = catalog;
  }

  /// Returns a fresh measurement, or the previous one if that takes too long.
  public CompletableFuture<ChangeConsumerReport> latest() {
    if (!ConsumerLagReader.mayHaveConsumers(catalog.get())) {
      return CompletableFuture.completedFuture(ChangeConsumerReport.NONE);
    }
    lock.lock();
    try {
      Measured previous = last;
      if (measuring.isDone() && previous.ageNanos() > FRESH_NANOS) {
        measuring = CompletableFuture.supplyAsync(this::measure, Thread::startVirtualThread);
      }
      ChangeConsumerReport fallback =
          previous.ageNanos() < STALE_NANOS ? previous.consumers() : PENDING;
      return measuring
          .exceptionally(
              failure -> ChangeConsumerReport.unknown(String.valueOf(failure.getCause())))
          .completeOnTimeout(fallback, WAIT_MILLIS, TimeUnit.MILLISECONDS);
    } finally {
      lock.unlock();
    }
  }

  private ChangeConsumerReport measure() {
    ChangeConsumerReport consumers =
        ConsumerLagReader.read(
            client::askForNode,
            catalog.get(),
            TIMEOUT_NANOS + client.distanceNanos(),
            System.currentTimeMillis());
    last = new Measured(consumers, System.nanoTime());
    return consumers;
  }
}
