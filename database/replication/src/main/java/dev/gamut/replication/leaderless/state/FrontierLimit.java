package dev.gamut.replication.leaderless.state;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.Frontier;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.TransferredItem;
import java.util.List;

/// Chooses the log record for fetched or repaired items so that the frontier stays small.
///
/// The dots of arbitrary keys are scattered, so each would add a range to the frontier of a replica
/// that is far behind. Beyond [LeaderlessConfig#gapCountMax] gaps, such dots remain unlisted until
/// anti-entropy reaches them.
public final class FrontierLimit {
  /// The ranges per origin that a fetch can always add, so that it makes progress.
  private static final Limit FETCHED_RANGES_MIN = new Limit("leaderless.fetched-ranges", 16, 1, 2);

  private static final RarePath REACHED = new RarePath("leaderless.frontier-limit");

  private final LeaderlessInitialState start;
  private Frontier seen = Frontier.EMPTY;
  private boolean suspended;

  FrontierLimit(LeaderlessInitialState start) {
    this.start = start;
  }

  /// Sets the replica's current frontier.
  public void update(Frontier frontier) {
    seen = frontier;
  }

  /// Sets whether the dots of all merged items are added to the frontier regardless of the limit.
  public void suspend(boolean isSuspended) {
    suspended = isSuspended;
  }

  /// Returns the record that merges the result of a read repair.
  public LeaderlessLogRecord repair(TransferredItem item) {
    return merge(List.of(item), 0);
  }

  /// Returns the record that merges the response to a fetch.
  public LeaderlessLogRecord fetched(List<TransferredItem> items) {
    return merge(items, FETCHED_RANGES_MIN.getInt());
  }

  private LeaderlessLogRecord merge(List<TransferredItem> items, int newRangesMax) {
    // A replica that is leaving, or a handoff node, fetches nothing and could not list dots later.
    if (suspended
        || !start.replicaSet().isReplica()
        || (seen.gapCount() < start.config().gapCountMax() && !REACHED.isTaken())) {
      return new LeaderlessLogRecord.Merge(items);
    }
    Frontier dots = TransferredItem.dotsOf(items);
    Frontier listed = seen.extension(dots, newRangesMax);
    if (seen.join(listed).coversAll(dots)) {
      return new LeaderlessLogRecord.Merge(items);
    }
    DefensiveBranch.FRONTIER_LIMIT_REACHED.taken();
    return new LeaderlessLogRecord.PartialMerge(items, listed, null);
  }
}
