package dev.gamut.replication.leaderless.merkle;

import dev.gamut.base.Invariant;

/// How often and how fast the replicas of a leaderless partition are compared.
///
/// @param everyNanos the pause between checks, each of which is with the next peer. A shorter one
///   detects differences sooner, at a cost of half a kibibyte per partition and check
/// @param lookNanos the interval between hash comparisons; should exceed a write's replication time
/// @param pageNanos the interval between pages of keys; a shorter one is faster but adds load
/// @param pageBytesMax the size of the items read for a page, and about the size of the response
/// @param rebuildNanos how often the Merkle tree is rebuilt from the store
public record ConsistencyCheckConfig(
    long everyNanos, long lookNanos, long pageNanos, int pageBytesMax, long rebuildNanos) {
  private static final long MILLISECOND = 1_000_000;

  public ConsistencyCheckConfig {
    Invariant.require(
        0 < lookNanos && lookNanos <= everyNanos,
        "compared every %d ns, with looks every %d ns",
        everyNanos,
        lookNanos);
    Invariant.require(pageNanos > 0, "a page every %d ns", pageNanos);
    Invariant.require(pageBytesMax > 0, "pages of %d bytes", pageBytesMax);
    Invariant.require(rebuildNanos > 0, "hashes made anew every %d ns", rebuildNanos);
  }

  /// Returns the settings for replicas in one region.
  public static ConsistencyCheckConfig defaults() {
    return new ConsistencyCheckConfig(
        10_000 * MILLISECOND,
        1_000 * MILLISECOND,
        20 * MILLISECOND,
        256 << 10,
        6 * 3_600_000 * MILLISECOND);
  }
}
