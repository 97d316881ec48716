package dev.gamut.client;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/// The transactions of one client that have to run again. Where they want the same keys one runs at
/// a time, in the order in which they came: together they would only be in each other's way again.
/// From any thread.
///
/// The order spares work, and nothing depends on it. So nobody waits for a transaction whose own
/// function he runs in, nor behind one that takes long.
final class RerunQueue {
  private static final long PATIENCE_NANOS = 1_000_000_000;

  private final Scheduler scheduler;
  private final List<Entry> entries = new ArrayList<>();
  private CompletableFuture<Boolean> nextRemoval = new CompletableFuture<>();

  RerunQueue(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /// A class, because two with the same keys are two.
  static final class Entry {
    private final Set<?> keys;
    private final Thread thread = Thread.currentThread();

    /// When one that was in its way was last done.
    private long movedNanos;

    private Entry(Set<?> keys, long nowNanos) {
      this.movedNanos = nowNanos;
      this.keys = keys;
    }

    /// Whether it is in the way of one on that thread that wants these.
    private boolean isInTheWay(Thread of, Set<?> wanted) {
      return thread != of && !Collections.disjoint(keys, wanted);
    }
  }

  /// Whether a transaction that runs again wants any of these.
  synchronized boolean wants(Set<?> keys) {
    return entries.stream().anyMatch(each -> each.isInTheWay(Thread.currentThread(), keys));
  }

  synchronized Entry add(Set<?> keys) {
    Entry entry = new Entry(keys, scheduler.nanoTime());
    entries.add(entry);
    return entry;
  }

  /// Waits for those that came before and want the same, for as long as they get on.
  ///
  /// @return false if that took until the end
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
        long still = now - entry.movedNanos;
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
      if (each.isInTheWay(entry.thread, entry.keys)) {
        return true;
      }
    }
    return false;
  }

  synchronized void remove(Entry entry) {
    entries.remove(entry);
    for (Entry each : entries) {
      if (entry.isInTheWay(each.thread, each.keys)) {
        each.movedNanos = scheduler.nanoTime();
      }
    }
    nextRemoval.complete(true);
    nextRemoval = new CompletableFuture<>();
  }
}
