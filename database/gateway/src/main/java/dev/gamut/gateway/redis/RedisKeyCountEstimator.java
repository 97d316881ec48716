package dev.gamut.gateway.redis;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.SliceScan.Slice;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Table;
import dev.gamut.model.Token;
import dev.gamut.redis.data.RedisInternalKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Estimates the number of keys in each database from a bounded sample, for `INFO keyspace`.
///
/// A small table is counted exactly. A larger hash-partitioned table is extrapolated from the share
/// of the hash space that the sample covers. For a larger range-partitioned table the result is a
/// lower bound. Clients send `INFO` when they connect, so the estimates of large tables are cached.
final class RedisKeyCountEstimator {
  private static final int SAMPLE_COUNT = 1_000;
  private static final int PAGE_COUNT_MAX = 16;
  private static final long TIMEOUT_NANOS = 1_000_000_000;
  private static final long CACHED_NANOS = 10_000_000_000L;

  private final RedisTableAccess tables;
  private final Map<String, Cached> cache = new HashMap<>();

  /// @param expires the number of keys that have a TTL
  record Estimate(long keys, long expires) {}

  private record Cached(Estimate estimate, long untilNanos) {}

  RedisKeyCountEstimator(RedisTableAccess tables) {
    this.tables = tables;
  }

  /// @param done receives null if the table is unavailable or the user may not read it
  void estimate(RedisSession session, Table table, Consumer<@Nullable Estimate> done) {
    Cached cached = cache.get(table.name());
    if (!session.mayRead(table.name())) {
      done.accept(null);
    } else if (cached != null && cached.untilNanos - System.nanoTime() > 0) {
      done.accept(cached.estimate);
    } else {
      new Sample(session, table, done).read(PageRequest.first(SAMPLE_COUNT));
    }
  }

  private final class Sample {
    private final RedisSession session;
    private final Table table;
    private final Consumer<@Nullable Estimate> done;
    private int pages;
    private long keys;
    private long expires;
    private long lastHash;

    Sample(RedisSession session, Table table, Consumer<@Nullable Estimate> done) {
      this.session = session;
      this.table = table;
      this.done = done;
    }

    void read(PageRequest page) {
      ReadTerms terms =
          new ReadTerms(Level.OF_TABLE, false, tables.withRoundTrips(TIMEOUT_NANOS, 4));
      tables.ask(
          session.principal(),
          new SliceScan(
              new Call.Scan(table.name(), new ScanRange.All(), page, terms), Slice.ALL, true),
          reply -> {
            if (!(reply instanceof Reply.Page read)) {
              done.accept(null);
              return;
            }
            add(read.rows());
            Bytes resume = RedisInternalKeys.resume(table, new ScanRange.All(), read);
            if (resume == null) {
              done.accept(new Estimate(keys, expires));
            } else if (keys >= SAMPLE_COUNT || ++pages == PAGE_COUNT_MAX) {
              extrapolate();
            } else {
              read(page.after(resume));
            }
          });
    }

    private void add(List<Reply.Row> rows) {
      for (Reply.Row row : rows) {
        lastHash = Token.of(row.key().partitionKey());
        if (row.key().sortKey().isEmpty()) {
          keys++;
          expires += row.item().deadlineMillis() == Long.MAX_VALUE ? 0 : 1;
        }
      }
    }

    private void extrapolate() {
      boolean isHashed = table.spec().partitionBy() == PartitionBy.HASH;
      double factor = isHashed ? 0x1p63 / ((double) (lastHash >>> 1) + 1) : 1;
      Estimate estimate =
          new Estimate(Math.round((double) keys * factor), Math.round((double) expires * factor));
      cache.put(table.name(), new Cached(estimate, System.nanoTime() + CACHED_NANOS));
      done.accept(estimate);
    }
  }
}
