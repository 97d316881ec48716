package dev.gamut.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// Orders the retries of one client's transactions. Those with overlapping keys or ranges run one
/// at a time in order of arrival, because concurrent retries would conflict again. Thread-safe.
///
/// The order only saves work, and correctness does not depend on it. A transaction therefore never
/// waits for an enclosing transaction on its own thread, or for one that takes long.
final class TransactionRetryQueue {
  private static final long PATIENCE_NANOS = 1_000_000_000;

  private final BlockingApiScheduler scheduler;
  private final List<Entry> entries = new ArrayList<>();
  private CompletableFuture<Boolean> nextRemoval = new CompletableFuture<>();

  TransactionRetryQueue(BlockingApiScheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// A queued transaction. Not a record, because entries that are equal must remain distinct.
  static final class Entry {
    private final TransactionFootprint footprint;
    private final Thread thread = Thread.currentThread();

    /// When this entry was added, or a conflicting entry last finished.
    private long progressNanos;

    private Entry(TransactionFootprint footprint, long nowNanos) {
      this.progressNanos = nowNanos;
      this.footprint = footprint;
    }

    /// Returns whether this entry blocks a transaction on the given thread with that footprint.
    private boolean blocks(Thread of, TransactionFootprint wanted) {
      return thread != of && footprint.overlaps(wanted);
    }
  }

  /// Returns whether a retrying transaction on another thread overlaps this footprint.
  synchronized boolean wants(TransactionFootprint footprint) {
    return entries.stream().anyMatch(each -> each.blocks(Thread.currentThread(), footprint));
  }

  synchronized Entry add(TransactionFootprint footprint) {
    Entry entry = new Entry(footprint, scheduler.nanoTime());
    entries.add(entry);
    return entry;
  }

  /// Waits for the earlier entries that overlap an entry, as long as they make progress.
  ///
  /// @return false if the deadline passed first
  boolean await(Entry entry, long endNanos) {
    while (true) {
      CompletableFuture<Boolean> removal;
      long waitNanos;
      synchronized (this) {
        if (!isBehindOthers(entry)) {
          return true;
        }
        long now = scheduler.nanoTime();
        if (endNanos - now <= 0) {
          return false;
        }
        long still = now - entry.progressNanos;
        if (still >= PATIENCE_NANOS) {
          return true;
        }
        removal = nextRemoval;
        waitNanos = Math.min(endNanos - now, PATIENCE_NANOS - still);
      }
      awaitRemoval(removal, waitNanos);
    }
  }

  private void awaitRemoval(CompletableFuture<Boolean> removal, long waitNanos) {
    try {
      Boolean unused = scheduler.get(removal, waitNanos);
    } catch (TimeoutException | ExecutionException unused) {
      // The caller checks the queue and its deadline again.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new GamutException.InterruptedCallException("not applied: interrupted between retries");
    }
  }

  private boolean isBehindOthers(Entry entry) {
    for (Entry each : entries) {
      if (each == entry) {
        return false;
      }
      if (each.blocks(entry.thread, entry.footprint)) {
        return true;
      }
    }
    return false;
  }

  synchronized void remove(Entry entry) {
    entries.remove(entry);
    for (Entry each : entries) {
      if (entry.blocks(each.thread, each.footprint)) {
        each.progressNanos = scheduler.nanoTime();
      }
    }
    nextRemoval.complete(true);
    nextRemoval = new CompletableFuture<>();
  }
}
