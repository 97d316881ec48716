package dev.gamut.replication.paxos;

import dev.gamut.base.Invariant;

/// Settings for the removal of acceptors' states for keys that are no longer in use.
///
/// @param quietNanos the age after which a promised ballot is rejected, and its state may be
///   dropped. A lower value frees space sooner, but a key's next operation then needs two round
///   trips
/// @param lapNanos the pause between scans of all states, which run only while states exist
/// @param pageCount the number of states read at a time
public record GarbageCollectionConfig(long quietNanos, long lapNanos, int pageCount) {
  private static final long SECOND = 1_000_000_000;

  public GarbageCollectionConfig {
    Invariant.require(
        0 < lapNanos && lapNanos <= quietNanos,
        "a lap every %d ns, to find what is quiet for %d ns",
        lapNanos,
        quietNanos);
    Invariant.require(pageCount > 0, "pages of %d", pageCount);
  }

  /// Returns the settings for a production server.
  public static GarbageCollectionConfig defaults() {
    return new GarbageCollectionConfig(60 * SECOND, 5 * SECOND, 4_096);
  }
}
