package dev.gamut.redis.cluster;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.model.Table;
import dev.gamut.redis.RedisHost;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// Serves reads of a [Forwarder] from its table when no executor responds in time.
abstract sealed class RedisFallbackReads permits DelayedReads, DetachedReads {
  static final long RETRY_NANOS = 500_000_000;
  private static final Limit DELAY_NANOS =
      new Limit("redis.fallback-delay-nanos", 2_000_000_000L, 0, 50_000_000);
  private static final int DELAY_ROUND_TRIPS = 4;

  final RedisService service;
  final RedisHost host;
  final String table;
  final Forwarder forwarder;

  /// A view of the forwarder's unfinished jobs, in order.
  final Collection<SubmittedRedisJob> tickets;

  RedisFallbackReads(
      RedisService service,
      String table,
      Forwarder forwarder,
      Collection<SubmittedRedisJob> tickets) {
    this.service = service;
    this.host = service.host;
    this.table = table;
    this.forwarder = forwarder;
    this.tickets = tickets;
  }

  /// Returns the table, or null if it cannot be read without an executor.
  final @Nullable Table readableTable() {
    Table current = host.catalog().table(table);
    return current != null && current.isCut() && service.restriction(table) == null
        ? current
        : null;
  }

  /// Returns how long a read waits for an executor.
  final long executorWaitNanos() {
    return host.withRoundTrips(DELAY_NANOS.get(), DELAY_ROUND_TRIPS);
  }
}
