package dev.gamut.rocksdb;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.io.Worker;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.storage.Store.Caller;
import dev.gamut.storage.Store.Page;
import dev.gamut.storage.Store.Range;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;

/// Reads pages on the scan thread, one job at a time. Used on the loop.
///
/// A page is read in slices, and returns to the end of the queue after each. A page behind millions
/// of tombstones therefore delays the others by one slice only, and stops once its caller no longer
/// waits. Callers always receive complete pages.
final class RocksScanQueue {
  private static final int JOB_SCANS_MAX = 32;
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /// Each slice waits for a turn of the loop. With short ones, archiving falls behind the writes
  /// that keep the loop busy.
  private static final long KEY_LIST_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

  /// @param snapshot null for the latest state
  /// @param keys the only keys to read, from a snapshot; null to scan the range
  record Request(
      Range range,
      @Nullable Snapshot snapshot,
      boolean fillCache,
      Caller caller,
      Consumer<Page> answer,
      @Nullable List<Bytes> keys) {
    Request(
        Range range,
        @Nullable Snapshot snapshot,
        boolean fillCache,
        Caller caller,
        Consumer<Page> answer) {
      this(range, snapshot, fillCache, caller, answer, null);
    }
  }

  /// Belongs to the scan thread while it is part of the running job, and otherwise to the loop.
  private static final class Scan {
    final Request request;
    boolean abandoned;
    @Nullable TimeSlicedPageRead open;
    @Nullable Page page;
    @Nullable RocksDBException failure;

    Scan(Request request) {
      this.request = request;
    }

    void close() {
      if (open != null) {
        open.close();
        open = null;
      }
    }
  }

  private final StoreContext context;
  private final DiskSpaceReclaimer reclaimer;
  private final Loop loop;
  private final Clock clock;
  private final Worker scanner;
  private final ArrayDeque<Scan> waiting = new ArrayDeque<>();
  private List<Scan> running = List.of();
  private long completed;
  private long dropped;

  RocksScanQueue(
      StoreContext context, DiskSpaceReclaimer reclaimer, RocksStore.Dependencies world) {
    this.reclaimer = reclaimer;
    this.context = context;
    loop = world.loop();
    clock = world.clock();
    scanner = world.scanner();
  }

  void add(Request request) {
    waiting.add(new Scan(request));
    dispatch();
  }

  /// Runs `job` on the scan thread after the running slices, and then `done` on the loop.
  void afterRunningSlices(Runnable job, Runnable done) {
    scanner.submit(
        () -> {
          context.access().run(job);
          return true;
        },
        loop,
        _ -> done.run());
  }

  private void dispatch() {
    if (!running.isEmpty() || waiting.isEmpty() || context.tasks().isClosed()) {
      return;
    }
    List<Scan> job = new ArrayList<>();
    while (job.size() < JOB_SCANS_MAX && !waiting.isEmpty()) {
      Scan scan = waiting.remove();
      scan.abandoned = !scan.request.caller().isWaiting();
      job.add(scan);
    }
    running = job;
    scanner.submit(
        () -> context.access().use(() -> run(job), 0), loop, result -> finished(result.get()));
  }

  /// Runs on the scan thread, and returns the number of scans that got a slice. It stops after an
  /// incomplete page, so that completed pages are returned without further delay.
  private int run(List<Scan> job) {
    long until = clock.monotonicNanos() + SLICE_NANOS;
    int count = 0;
    for (Scan scan : job) {
      count++;
      long slice = scan.request.keys() == null ? SLICE_NANOS : KEY_LIST_SLICE_NANOS;
      readSlice(scan, clock.monotonicNanos() + slice);
      if (scan.open != null || clock.monotonicNanos() - until > 0) {
        break;
      }
    }
    return count;
  }

  private void readSlice(Scan scan, long untilNanos) {
    if (scan.abandoned) {
      scan.close();
      return;
    }
    Request request = scan.request;
    if (scan.open == null) {
      List<Bytes> keys = request.keys();
      scan.open =
          keys == null
              ? new RocksScanResources(
                  context.database(),
                  request.range(),
                  request.snapshot(),
                  request.fillCache(),
                  clock)
              : new KeyListRead(
                  context.database(),
                  keys,
                  request.range().bytesMax(),
                  requireNonNull(request.snapshot()),
                  clock);
    }
    try {
      scan.page = scan.open.advance(untilNanos);
    } catch (RocksDBException e) {
      scan.failure = e;
    }
    if (scan.page != null || scan.failure != null) {
      scan.close();
    }
  }

  private void finished(int count) {
    // Scans that are added by the callbacks wait until the queue is in order again.
    List<Scan> job = running;
    job.subList(count, job.size()).reversed().forEach(waiting::addFirst);
    for (Scan scan : job.subList(0, count)) {
      if (context.tasks().isClosed()) {
        return;
      }
      if (scan.abandoned) {
        dropped++;
        scan.request.caller().dropped();
      } else if (scan.failure != null) {
        context.health().failed(scan.failure, "read");
      } else if (scan.page != null) {
        completed++;
        scan.request.answer().accept(scan.page);
      } else {
        reportSkipped(scan);
        waiting.add(scan);
      }
    }
    running = List.of();
    dispatch();
  }

  /// A view also skips entries that were written after it, which are not garbage.
  private void reportSkipped(Scan scan) {
    Span span = scan.open instanceof RocksScanResources open ? open.skipped() : null;
    if (span != null && scan.request.snapshot() == null) {
      reclaimer.skipped(span, RocksScanResources.SKIPPED_ENTRIES_MAX);
    }
  }

  StoreMetrics.ReadQueue metrics() {
    return new StoreMetrics.ReadQueue(waiting.size() + running.size(), completed, dropped);
  }

  /// Releases the iterators of incomplete pages. No job may be using native objects.
  void close() {
    running.forEach(Scan::close);
    waiting.forEach(Scan::close);
  }
}
