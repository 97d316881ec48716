package dev.gamut.spark;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.client.Snapshot;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.spark.SparkContext;

/// A snapshot that the driver keeps open for a DataFrame. Thread-safe.
///
/// Spark does not tell a source when a DataFrame is no longer needed, and may recompute it at any
/// time. A snapshot therefore stays open until it has been idle for some time while no job runs.
/// Each job that reads it restarts that time, because one query can run many jobs with pauses in
/// between, as `toLocalIterator` does.
final class SparkSnapshotLease {
  /// A partition allows 100 open snapshots, for all of its clients together.
  private static final int OPEN_MAX = 32;

  /// The status tracker lists a job only some time after it has been scheduled.
  private static final long TRACKER_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final Set<SparkSnapshotLease> OPEN = ConcurrentHashMap.newKeySet();

  /// Spark Connect repeats the `load` of a DataFrame, which must not get another snapshot.
  private static final Set<Name> RELEASED = ConcurrentHashMap.newKeySet();

  private static final ScheduledExecutorService TIMER =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("gamut-snapshots").factory());

  static {
    var unused =
        TIMER.scheduleWithFixedDelay(
            () -> OPEN.forEach(SparkSnapshotLease::closeIfIdle), 1, 1, TimeUnit.SECONDS);
    Runtime.getRuntime().addShutdownHook(new Thread(SparkSnapshotLease::closeAll));
  }

  private final SourceOptions options;
  private final SparkContext spark = SparkContext.getOrCreate();
  private final Snapshot snapshot;
  private volatile long usedNanos = System.nanoTime();
  private volatile long scheduledNanos = usedNanos;

  /// The running jobs that may read this snapshot. Only the timer uses this field.
  private final Set<Integer> jobs = new HashSet<>();

  private record Name(String application, UUID cluster, String text) {
    Name(SparkContext spark, SourceOptions options) {
      this(spark.applicationId(), options.cluster(), options.snapshotName());
    }
  }

  private SparkSnapshotLease(SourceOptions options) {
    this.options = options;
    snapshot = options.client().snapshot(options.snapshotTables().toArray(String[]::new));
  }

  /// Takes a snapshot, or returns the open one with the same name.
  static synchronized SparkSnapshotLease of(SourceOptions options) {
    for (SparkSnapshotLease open :
        options.snapshotName().isEmpty() ? Set.<SparkSnapshotLease>of() : OPEN) {
      if (open.options.snapshotName().equals(options.snapshotName())) {
        Invariant.require(
            open.options.connection().equals(options.connection()),
            "snapshot %s was taken with other connection options; use the same ones",
            options.snapshotName());
        if (!open.options.cluster().equals(options.cluster())) {
          // The cluster was rebuilt at the same addresses.
          continue;
        }
        Invariant.require(
            open.snapshot.tables().contains(options.table()),
            "snapshot %s has only the tables %s; list %s in snapshotTables when you first load it",
            options.snapshotName(),
            open.snapshot.tables(),
            options.table());
        return open;
      }
    }
    Invariant.require(
        !RELEASED.contains(new Name(SparkContext.getOrCreate(), options)),
        "snapshot %s was released, because it was idle or %d others were used since; use a new"
            + " name, or raise snapshotIdleSeconds",
        options.snapshotName(),
        OPEN_MAX);
    if (OPEN.size() >= OPEN_MAX) {
      OPEN.stream()
          .min(Comparator.comparingLong(each -> each.usedNanos))
          .ifPresent(SparkSnapshotLease::close);
    }
    SparkSnapshotLease taken = new SparkSnapshotLease(options);
    OPEN.add(taken);
    return taken;
  }

  Snapshot use() {
    usedNanos = System.nanoTime();
    if (!OPEN.contains(this)) {
      throw new IllegalStateException(
          Text.format(
              "the snapshot of table %s was released, because it was idle for %d seconds or %d"
                  + " others were used since; call load() again%s, or raise snapshotIdleSeconds",
              options.table(),
              options.snapshotIdleSeconds(),
              OPEN_MAX,
              options.snapshotName().isEmpty() ? "" : " with a new snapshot name"));
    }
    return snapshot;
  }

  /// Keeps the snapshot in use until the job that is being scheduled has ended.
  void renewForJob() {
    scheduledNanos = System.nanoTime();
    usedNanos = scheduledNanos;
  }

  private void closeIfIdle() {
    if (spark.isStopped()) {
      close();
      return;
    }
    List<Integer> active = IntStream.of(spark.statusTracker().getActiveJobIds()).boxed().toList();
    long nowNanos = System.nanoTime();
    if (nowNanos - scheduledNanos < TRACKER_DELAY_NANOS) {
      jobs.addAll(active);
    }
    jobs.retainAll(active);
    if (!jobs.isEmpty()) {
      usedNanos = nowNanos;
    }
    if (active.isEmpty()
        && nowNanos - usedNanos > TimeUnit.SECONDS.toNanos(options.snapshotIdleSeconds())) {
      close();
    }
  }

  private void close() {
    if (!options.snapshotName().isEmpty()) {
      RELEASED.add(new Name(spark, options));
    }
    OPEN.remove(this);
    snapshot.close();
  }

  private static void closeAll() {
    OPEN.forEach(SparkSnapshotLease::close);
  }
}
