package dev.gamut.rocksdb;

import static dev.gamut.base.Invariant.require;
import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
import org.rocksdb.HyperClockCache;

/// The cache of data blocks, indexes and filters that the stores of a node share, so that the
/// busiest loop can use most of it. Its native memory exists while at least one store is open.
/// Thread-safe.
public final class BlockCache {
  private final long capacityBytes;
  private @Nullable Cache cache;
  private int leases;

  public BlockCache(long capacityBytes) {
    require(capacityBytes >= 1 << 20, "block cache below 1 MiB: %d", capacityBytes);
    this.capacityBytes = capacityBytes;
  }

  /// One store's use of the cache; to be closed once, after the store.
  final class Lease implements AutoCloseable {
    final Cache cache = acquire();

    @Override
    public void close() {
      release();
    }
  }

  Lease lease() {
    return new Lease();
  }

  private synchronized Cache acquire() {
    if (cache == null) {
      cache = new HyperClockCache(capacityBytes, 0, -1, false);
    }
    leases++;
    return cache;
  }

  private synchronized void release() {
    leases--;
    if (leases == 0) {
      requireNonNull(cache).close();
      cache = null;
    }
  }
}
