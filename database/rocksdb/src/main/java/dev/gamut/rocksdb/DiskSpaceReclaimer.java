package dev.gamut.rocksdb;

import dev.gamut.base.LogLine;
import dev.gamut.io.Clock;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import dev.gamut.rocksdb.RocksDeletedSpans.Region;
import dev.gamut.storage.Store.Batch;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns the disk space of deleted keys. RocksDB writes a tombstone for a delete, and removes the
/// data only when a compaction reaches it, which never happens where little else is written.
///
/// While there are [RocksDeletedSpans] to examine, a round runs every five seconds on a thread of
/// its own. It drops the files of [DeletedRanges], and compacts the spans that [ReclaimRound]
/// selects.
///
/// See `docs/internals/decisions/0011-rocksdb.md`.
final class DiskSpaceReclaimer {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceReclaimer.class);
  private static final long ROUND_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// A store is idle if it had at most this many deletes between two rounds.
  private static final long IDLE_DELETES_MAX = 50;

  /// An idle store may compact its due regions at any cost, but must then pause. The pause doubles
  /// each time, unless the store has not needed such a round for a while.
  private static final long PAUSE_NANOS_MIN = TimeUnit.SECONDS.toNanos(30);

  private static final long PAUSE_NANOS_MAX = TimeUnit.HOURS.toNanos(1);
  private static final long PAUSE_RESET_NANOS = TimeUnit.MINUTES.toNanos(10);

  /// Skipping a tombstone takes about as long as compacting this many bytes.
  private static final long BYTES_PER_SKIPPED_ENTRY = 50;

  /// @param remaining the regions that were not reclaimed
  /// @param settled those of them that need no attention until they change
  private record Result(List<Region> remaining, Set<Region> settled, boolean usedExtraBytes) {}

  private final Path path;
  private final StoreContext context;
  private final RocksDB database;
  private final RocksStore store;
  private final Clock clock;
  private final RocksDeletedSpansFile file;
  private final RocksDeletedSpans deletions;
  private final ReentrantLock compactionGate = new ReentrantLock();
  private final DeletedRanges ranges;
  private final CompactRangeOptions compaction =
      new CompactRangeOptions()
          .setExclusiveManualCompaction(false)
          .setAllowWriteStall(true)
          // Otherwise a file of tombstones can be moved to the last level as it is.
          .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized);
  private final AtomicLong compactions = new AtomicLong();
  private final AtomicLong reclaimedBytes = new AtomicLong();

  /// RocksDB's sequence number of the last deletion.
  private volatile long deletedAt;

  /// Whether a round is scheduled or running. Changed on the loop, as are the remaining fields.
  private volatile boolean scheduled;

  private Set<Region> settled = Set.of();
  private long rounds;
  private long skippedEntries;
  private long unlimitedFromNanos;
  private long pauseNanos;

  DiskSpaceReclaimer(Path path, StoreContext context, RocksStore store, Clock clock) {
    this.path = path;
    this.context = context;
    this.database = context.database();
    this.store = store;
    this.clock = clock;
    file = new RocksDeletedSpansFile(path);
    deletions = new RocksDeletedSpans(file.load());
    ranges = new DeletedRanges(database, compactionGate);
    unlimitedFromNanos = clock.monotonicNanos();
    if (!deletions.all().isEmpty()) {
      context.tasks().later(this::schedule);
    }
  }

  /// Called before a batch is written, on the thread that writes it.
  void writing(Batch batch) {
    ranges.writing(batch);
  }

  /// Called after a batch is written, on the thread that wrote it.
  void written(Batch batch, long sequence) {
    boolean deletes = deletions.record(batch);
    if (deletes) {
      // First, so that a round which sees a range also sees its sequence number.
      deletedAt = sequence;
    }
    ranges.written(batch);
    if (deletes && !scheduled) {
      context.tasks().later(this::schedule);
    }
  }

  /// Called on the loop when a scan has skipped `entries` in a span without finding a live key. The
  /// time that scans waste justifies a compaction that the space alone would not.
  void skipped(Span span, long entries) {
    deletions.recordEmptied(span);
    skippedEntries += entries;
    schedule();
  }

  /// Returns the lock that is held while files are dropped, when no compaction may begin.
  ReentrantLock compactionGate() {
    return compactionGate;
  }

  /// Called on RocksDB's thread before a flush. Until then the journal preserves the deletes.
  void beforeFlush() {
    file.save(deletions);
  }

  private void schedule() {
    if (!scheduled && !settled.containsAll(deletions.all())) {
      scheduled = true;
      context.tasks().scheduleIn(ROUND_INTERVAL_NANOS, () -> store.onWritable(this::begin));
    }
  }

  private void begin() {
    List<Span> untouched = ranges.untouched();
    if (store.hasViewBefore(deletedAt)) {
      scheduleNext();
    } else if (store.pressure() > 0) {
      // The compactions that writes are waiting for take precedence. Dropping files only helps
      // them, and on a full disk they cannot run without the space.
      runInBackground(
          () -> {
            dropFiles(untouched);
            context.tasks().later(this::scheduleNext);
          });
    } else {
      beginRound(untouched);
    }
  }

  private void beginRound(List<Span> untouched) {
    RocksDeletedSpans.Round round = deletions.beginRound();
    boolean isIdle = round.deletes() <= IDLE_DELETES_MAX;
    boolean isUnlimited = isIdle && clock.monotonicNanos() - unlimitedFromNanos >= 0;
    long extraBytes = isUnlimited ? Long.MAX_VALUE : skippedEntries * BYTES_PER_SKIPPED_ENTRY;
    Set<Region> known = settled;
    runInBackground(
        () -> {
          dropFiles(untouched);
          Result result = run(round.regions(), known, isIdle, extraBytes);
          deletions.endRound(result.remaining());
          if (result.remaining().size() < round.regions().size()) {
            file.save(deletions);
          }
          context.tasks().later(() -> ended(result, isUnlimited));
        });
  }

  private void runInBackground(Runnable job) {
    Thread.ofPlatform().name("reclaimer").daemon(true).start(() -> context.access().run(job));
  }

  private void dropFiles(List<Span> untouched) {
    try {
      reclaimedBytes.addAndGet(ranges.dropFiles(untouched));
    } catch (RocksDBException e) {
      logFailure(e);
    }
  }

  private Result run(List<Region> regions, Set<Region> known, boolean isIdle, long extraBytes) {
    try {
      ReclaimRound.Budget budget =
          new ReclaimRound.Budget(isIdle, extraBytes, path.toFile().getUsableSpace());
      CompactionGainEstimate garbage =
          new CompactionGainEstimate(database, SstFile.list(database), clock);
      ReclaimRound round = new ReclaimRound(regions, known, garbage, budget);
      for (ReclaimRound.Target target : round.targets) {
        compact(target.span(), garbage);
      }
      List<Region> remaining = new ArrayList<>(round.deferred);
      remaining.addAll(round.settled);
      return new Result(remaining, Set.copyOf(round.settled), round.usesExtraBytes);
    } catch (RocksDBException e) {
      logFailure(e);
      return new Result(regions, known, true);
    }
  }

  private void logFailure(RocksDBException e) {
    if (!compaction.canceled()) {
      // The Java binding has no code for RocksDB's CompactionTooLarge.
      String reason =
          RocksErrors.has(e, Status.Code.Undefined)
              ? "the disk has too little free space for the compaction"
              : e.getMessage();
      LOG.warn(LogLine.of("deleted-ranges-kept", "reason", reason));
    }
  }

  private void compact(Span span, CompactionGainEstimate garbage) throws RocksDBException {
    long before = garbage.totalBytes(span);
    byte[] from = span.from().toByteArray();
    database.compactRange(
        database.getDefaultColumnFamily(), from, span.to().toByteArray(), compaction);
    reclaimedBytes.addAndGet(Math.max(0, before - garbage.totalBytes(span)));
    compactions.incrementAndGet();
  }

  private void ended(Result result, boolean wasUnlimited) {
    rounds++;
    settled = result.settled();
    if (result.usedExtraBytes()) {
      skippedEntries = 0;
      if (wasUnlimited) {
        pause();
      }
    }
    scheduleNext();
  }

  private void scheduleNext() {
    scheduled = false;
    schedule();
  }

  private void pause() {
    long now = clock.monotonicNanos();
    boolean isRepeated = now - unlimitedFromNanos < PAUSE_RESET_NANOS;
    pauseNanos = Math.clamp(isRepeated ? 2 * pauseNanos : 0, PAUSE_NANOS_MIN, PAUSE_NANOS_MAX);
    unlimitedFromNanos = now + pauseNanos;
  }

  /// Returns whether no round is scheduled or running.
  boolean isSettled() {
    return !scheduled;
  }

  long rounds() {
    return rounds;
  }

  StoreMetrics.Reclaimed metrics() {
    return new StoreMetrics.Reclaimed(compactions.get(), reclaimedBytes.get());
  }

  /// Ends a running compaction early, so that the store can close.
  void cancel() {
    compaction.setCanceled(true);
  }

  /// No round may be using native objects.
  void close() {
    compaction.close();
  }
}
