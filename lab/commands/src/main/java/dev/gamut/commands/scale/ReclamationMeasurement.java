package dev.gamut.commands.scale;

import dev.gamut.base.Text;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.internal.TableState;
import java.io.IOException;
import java.time.Duration;

/// Fills a table of one partition, empties it by deletes or by expiry, and measures how soon the
/// idle nodes return the disk space and how long a scan then takes.
final class ReclamationMeasurement {
  private static final int RETURN_SECONDS_MAX = 120;
  private static final double FIRST_PAGE_MILLIS_MAX = 100;

  /// The share of the table's space that may remain.
  private static final double REMAINDER = 0.25;

  /// Below this size, growth of the store is indistinguishable from the effects of compaction.
  private static final long MEASURABLE_BYTES_MIN = 64L << 20;

  /// Values of this size must grow the store measurably, even with one replica, compression and a
  /// full memtable.
  private static final long MEASURABLE_VALUE_BYTES_MIN = 4 * MEASURABLE_BYTES_MIN;

  /// A node looks for deleted data only every five seconds, so it can be idle before it has freed
  /// the space of a dropped table or index.
  private static final Duration SETTLE_TIME = Duration.ofSeconds(12);

  private static final Duration REPLACED_TIMEOUT = Duration.ofMinutes(10);

  interface Sampler {
    long next() throws IOException, InterruptedException;
  }

  private final ScaleTestCluster testbed;
  private final StrategyKind strategy;
  private final int items;
  private long bytesBefore;
  private long bytesFull;
  private long lastWriteNanos;

  ReclamationMeasurement(ScaleTestCluster testbed, StrategyKind strategy, int items) {
    this.testbed = testbed;
    this.strategy = strategy;
    this.items = items;
  }

  void run() throws IOException, InterruptedException {
    awaitReplacedTablesDropped();
    String deleted = strategy.label() + "-deleted";
    Duration loading = fill(deleted, "never");
    ScaleTestWriter writer = testbed.writer(deleted);
    writer.delete(0, items);
    writer.check(testbed.report(), "reclaim deletes");
    measure(deleted);

    // No item may expire before the size of the full table is known.
    Duration ttl = loading.plus(loading.dividedBy(2)).plusSeconds(10);
    String expired = strategy.label() + "-expired";
    fill(expired, ttl.toSeconds() + "s");
    testbed.report().progress(expired + ": waiting for the last item to expire");
    Thread.sleep(ttl.minusNanos(System.nanoTime() - lastWriteNanos));
    measure(expired);
  }

  /// The old table of a leaderless or multi-leader conversion keeps its items for a minute.
  private void awaitReplacedTablesDropped() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + REPLACED_TIMEOUT.toNanos();
    while (testbed.gamut().catalog().tables().values().stream()
        .anyMatch(table -> TableState.of(table).isReplaced())) {
      if (System.nanoTime() - deadline >= 0) {
        throw new IOException("the old table of a conversion was not dropped; see gamut status");
      }
      Thread.sleep(1_000);
    }
  }

  /// Returns how long it took to load the table and measure its size.
  private Duration fill(String table, String ttl) throws IOException, InterruptedException {
    testbed.createTable(table, strategy, "--partitions", "1", "--ttl", ttl);
    bytesBefore = settled(this::storeBytesAfterPause);
    long began = System.nanoTime();
    ScaleTestWriter writer = testbed.writer(table);
    writer.put(0, items);
    lastWriteNanos = System.nanoTime();
    writer.check(testbed.report(), "reclaim fill");
    testbed.usage().awaitIdle();
    bytesFull = testbed.usage().storeBytes();
    return Duration.ofNanos(System.nanoTime() - began);
  }

  private long storeBytesAfterPause() throws IOException, InterruptedException {
    Thread.sleep(SETTLE_TIME);
    testbed.usage().awaitIdle();
    return testbed.usage().storeBytes();
  }

  /// Returns the first size that is not smaller than the one before it.
  static long settled(Sampler sizes) throws IOException, InterruptedException {
    long previous = sizes.next();
    long size = sizes.next();
    while (size < previous) {
      previous = size;
      size = sizes.next();
    }
    return size;
  }

  private void measure(String table) throws IOException, InterruptedException {
    ScaleTestReport report = testbed.report();
    long began = System.nanoTime();
    long growth = bytesFull - bytesBefore;
    if (growth < MEASURABLE_BYTES_MIN) {
      reportUnmeasured(report, table, items, growth);
    } else {
      report.progress(table + ": waiting for the disk space");
      double seconds = 0;
      while (testbed.usage().storeBytes() > bytesBefore + growth * REMAINDER
          && seconds < 2 * RETURN_SECONDS_MAX) {
        Thread.sleep(1_000);
        seconds = (System.nanoTime() - began) / 1e9;
      }
      report.require(table, "reclaim: space returned after", seconds, "s", RETURN_SECONDS_MAX);
      // The limit on the first page applies to a compacted table. Some of the table may remain
      // when its space counts as returned, so the nodes get the rest of the allowed time.
      report.progress(table + ": waiting for compaction to finish");
      Thread.sleep(Duration.ofSeconds(RETURN_SECONDS_MAX).minusNanos(System.nanoTime() - began));
    }
    testbed.usage().awaitIdle();
    // The first scan of a process also loads classes, so the second is measured.
    firstPageMillis(table);
    report.require(
        table, "reclaim: first page", firstPageMillis(table), "ms", FIRST_PAGE_MILLIS_MAX);
    testbed.gamut().dropTable(table);
  }

  /// Fails the run, unless the table is too small for its space to be measured.
  static void reportUnmeasured(ScaleTestReport report, String table, int items, long growthBytes) {
    long valueBytes = (long) items * ScaleTestDataset.VALUE_BYTES_MEAN;
    if (valueBytes < MEASURABLE_VALUE_BYTES_MIN) {
      report.progress(table + ": the table is too small to measure the return of its space");
    } else {
      report.error(
          Text.format(
              "%s: cannot measure the return of its space, because %,d MiB of values changed the"
                  + " size of the stores by only %,d MiB",
              table, valueBytes >> 20, growthBytes >> 20));
    }
  }

  private double firstPageMillis(String table) throws IOException {
    long began = System.nanoTime();
    if (testbed.gamut().table(table).scan().iterator().hasNext()) {
      throw new IOException(table + " should be empty, but has items");
    }
    return (System.nanoTime() - began) / 1e6;
  }
}
