package dev.gamut.replication.leaderless.state;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Invariant;
import dev.gamut.replication.leaderless.merkle.ConsistencyCheckConfig;

/// Settings of the replicas of a leaderless partition. Every replica should have the same.
///
/// @param exchangeNanos how soon after a change a replica sends its frontier, and how long it waits
///   before it fetches a missing write. A shorter time repairs sooner, but sends more
/// @param idleExchangeNanos how often a replica sends its frontier when nothing changes
/// @param resendNanos when a write or a read that has not reached its quorum is sent again, to
///   every replica
/// @param standInNanos how long a write or a read of a table with sloppy quorums waits for replicas
///   before handoff nodes are asked and counted
/// @param speculateNanosMin the minimum delay before a read speculatively queries another replica
/// @param fetchBytesMax the size of the items in one fetch response; a single item may be larger
/// @param fetchTimeoutNanos how long a fetch waits for its response
/// @param aheadMillisMax the permitted clock skew: how far a timestamp may be ahead of a replica's
///   clock
/// @param siblingsMax values of one key beyond which writes that supersede none are refused
/// @param namesKeptNanos the minimum time for which operation IDs are remembered, if space permits
/// @param comparing the settings of the consistency check between replicas
public record LeaderlessConfig(
    long exchangeNanos,
    long idleExchangeNanos,
    long resendNanos,
    long standInNanos,
    long speculateNanosMin,
    int fetchBytesMax,
    long fetchTimeoutNanos,
    long aheadMillisMax,
    int siblingsMax,
    long namesKeptNanos,
    ConsistencyCheckConfig comparing) {
  private static final long MILLISECOND = 1_000_000;

  /// The maximum size of a transfer response, which can have several pages.
  private static final Limit WINDOW_BYTES_MAX =
      new Limit("leaderless.window-bytes", 1 << 20, 2_000, 8_000);

  /// How long operation IDs are remembered by default, which is longer than clients retry a call.
  public static final long NAMES_KEPT_NANOS = 30_000 * MILLISECOND;

  public LeaderlessConfig {
    Invariant.require(
        0 < exchangeNanos && exchangeNanos <= idleExchangeNanos,
        "exchanges every %d ns, idle ones every %d ns",
        exchangeNanos,
        idleExchangeNanos);
    Invariant.require(
        0 < speculateNanosMin && speculateNanosMin <= resendNanos,
        "a further replica after %d ns, every one after %d ns",
        speculateNanosMin,
        resendNanos);
    Invariant.require(
        0 < standInNanos && standInNanos <= resendNanos,
        "fallbacks after %d ns, everybody again after %d ns",
        standInNanos,
        resendNanos);
    Invariant.require(fetchBytesMax > 0, "%d bytes a fetch", fetchBytesMax);
    Invariant.require(fetchTimeoutNanos > 0, "a fetch of %d ns", fetchTimeoutNanos);
    Invariant.require(aheadMillisMax >= 0, "%d ms ahead", aheadMillisMax);
    Invariant.require(siblingsMax > 0, "%d siblings", siblingsMax);
  }

  /// Returns the settings for replicas in one region.
  public static LeaderlessConfig defaults() {
    return new LeaderlessConfig(
        500 * MILLISECOND,
        5_000 * MILLISECOND,
        100 * MILLISECOND,
        50 * MILLISECOND,
        5 * MILLISECOND,
        256 << 10,
        2_000 * MILLISECOND,
        500,
        64,
        NAMES_KEPT_NANOS,
        ConsistencyCheckConfig.defaults());
  }

  /// Returns these settings with another fetch size, retention of operation IDs and consistency
  /// check.
  public LeaderlessConfig with(
      int fetchBytesMax, long namesKeptNanos, ConsistencyCheckConfig comparing) {
    return new LeaderlessConfig(
        exchangeNanos,
        idleExchangeNanos,
        resendNanos,
        standInNanos,
        speculateNanosMin,
        fetchBytesMax,
        fetchTimeoutNanos,
        aheadMillisMax,
        siblingsMax,
        namesKeptNanos,
        comparing);
  }

  /// Returns the page size for a transfer whose receiver requests `bytesMax`.
  public int page(int bytesMax) {
    return Math.clamp(bytesMax, 1, fetchBytesMax);
  }

  /// Returns the size of a transfer response for a receiver that has room for `bytesMax`.
  public int window(int bytesMax) {
    return Math.clamp(bytesMax, 1, Math.max(fetchBytesMax, WINDOW_BYTES_MAX.getInt()));
  }

  /// Returns the number of gaps in a frontier beyond which merged items leave their dots unlisted.
  /// It is proportional to the page size because every page pays for storing the frontier.
  public int gapCountMax() {
    return 2 + fetchBytesMax / 1_024;
  }

  /// Returns the time of the next frontier exchange. Exchanges are aligned to the node's clock, so
  /// that the updates of all its partitions are sent in one frame per peer.
  public long nextExchange(long nowNanos) {
    return nowNanos - Math.floorMod(nowNanos, exchangeNanos) + exchangeNanos;
  }
}
