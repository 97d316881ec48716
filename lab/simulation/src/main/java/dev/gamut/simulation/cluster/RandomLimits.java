package dev.gamut.simulation.cluster;

import dev.gamut.base.RandomSource;
import dev.gamut.node.statemachine.ConflictLedger;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.simulation.workload.RunParameters;

/// Limits of a run's nodes, drawn by its seed, as FoundationDB does with its knobs: what a server
/// hardly ever reaches is reached in some runs. Each is usual in most of them, since a limit that
/// is always reached hides what lies behind it. All nodes of a run have the same.
///
/// @param entriesKept of a group's log, for followers that were away briefly
/// @param snapshotChunkBytes of a snapshot in one message
/// @param flushBytes of journal after which the store is flushed
record RandomLimits(
    ReplicaLimits replicas, long entriesKept, int snapshotChunkBytes, long flushBytes) {
  private static final long SALT = 0x11317L;
  private static final int ONE_IN = 4;
  private static final long SECOND = 1_000_000_000;

  /// As small as they are where none is drawn.
  static final RandomLimits USUAL = new RandomLimits(ReplicaLimits.DEFAULT, 20, 1 << 10, 4 << 10);

  /// Returns the limits of a run. Runs with the timeouts of a server draw none.
  static RandomLimits of(long seed, RunParameters shape) {
    return shape.serverTimes() ? USUAL : of(seed);
  }

  static RandomLimits of(long seed) {
    RandomSource entropy = RandomSource.seeded(seed ^ SALT);
    ReplicaLimits usual = ReplicaLimits.DEFAULT;
    ReplicaLimits replicas =
        new ReplicaLimits(
            (int) draw(entropy, 8, 100, usual.unfinishedWrites()),
            (int) draw(entropy, 1, 2, usual.fencedLocks()),
            bounds(entropy, usual.conflicts()),
            bounds(entropy, usual.losses()),
            draw(RandomSource.seeded(~seed ^ SALT), 4 << 10, 64 << 10, usual.changesBytes()),
            draw(RandomSource.seeded(seed ^ ~SALT), 50, 300, usual.transactionBytes()),
            draw(RandomSource.seeded(seed + SALT), 10, 100, usual.replacedBytes()),
            (int) draw(entropy, 1, 5, usual.pageCount()),
            draw(
                RandomSource.seeded(~seed - SALT), SECOND / 2, 5 * SECOND, usual.namesKeptNanos()));
    return new RandomLimits(
        replicas,
        draw(entropy, 0, 100, USUAL.entriesKept()),
        (int) draw(entropy, 100, 6 << 10, USUAL.snapshotChunkBytes()),
        draw(entropy, 1 << 10, 32 << 10, USUAL.flushBytes()));
  }

  private static long draw(RandomSource entropy, long min, long max, long usual) {
    boolean isDrawn = entropy.below(ONE_IN) == 0;
    long drawn = entropy.between(min, max);
    return isDrawn ? drawn : usual;
  }

  private static ConflictLedger.Bounds bounds(RandomSource entropy, ConflictLedger.Bounds usual) {
    return new ConflictLedger.Bounds(
        usual.windowMillis(), draw(entropy, 200, 4 << 10, usual.filterBytes()));
  }
}
