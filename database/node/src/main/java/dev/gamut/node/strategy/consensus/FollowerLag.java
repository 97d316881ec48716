package dev.gamut.node.strategy.consensus;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.replication.raft.message.RaftMessage;

/// Tracks whether a follower's log contains what its leader has committed. A lagging follower
/// cannot contribute to a majority, however promptly it responds to heartbeats.
///
/// Progress is measured in rounds (Raft §4.2.1). A round ends when the follower reaches the commit
/// index that it received at the start of the round. A short round shows that little remains, even
/// under load.
final class FollowerLag {
  private static final Limit SHORT_ROUND_NANOS =
      new Limit("consensus.short-round", ofSeconds(2), ofMillis(50), ofSeconds(1));

  /// The number of slow catch-up rounds after which a follower counts as caught up anyway, because
  /// a follower that trails its leader by a constant time never gets closer. A round ends when the
  /// follower reaches the commit index that the leader had sent at its start.
  private static final Limit LONG_ROUNDS_MAX = new Limit("consensus.long-rounds", 10, 1, 3);

  /// After this long without a message from a leader, a follower no longer counts as lagging,
  /// because it has no leader to catch up with.
  private static final Limit SILENCE_NANOS =
      new Limit("consensus.leader-silence", ofSeconds(10), ofSeconds(1), ofSeconds(3));

  private boolean hasLeaderContact;
  private long lastContactNanos;
  private boolean isInRound;
  private long target;
  private long roundStartNanos;
  private boolean wasRoundLong;
  private int longRounds;
  private boolean hasCaughtUp;

  /// Records a message of the current leader, after the follower has processed it.
  void received(RaftMessage message, long ownCommit, long nowNanos) {
    hasLeaderContact = true;
    lastContactNanos = nowNanos;
    if (message instanceof RaftMessage.AppendEntries append) {
      advance(append.commit(), ownCommit, nowNanos);
    } else if (message instanceof RaftMessage.Heartbeat heartbeat) {
      advance(heartbeat.commit(), ownCommit, nowNanos);
    }
  }

  private void advance(long leaderCommit, long ownCommit, long nowNanos) {
    if (ownCommit >= leaderCommit) {
      isInRound = false;
      wasRoundLong = false;
      hasCaughtUp = true;
      return;
    }
    if (isInRound) {
      if (ownCommit < target) {
        return;
      }
      wasRoundLong = SHORT_ROUND_NANOS.isExceededBy(nowNanos - roundStartNanos);
      hasCaughtUp = hasCaughtUp || !wasRoundLong || ++longRounds == LONG_ROUNDS_MAX.getInt();
    }
    isInRound = true;
    target = leaderCommit;
    roundStartNanos = nowNanos;
  }

  /// Returns whether the follower has a leader, and has not caught up since it started.
  boolean isStarting(long nowNanos) {
    return !hasCaughtUp && hasLeader(nowNanos);
  }

  /// Returns whether the follower is lagging: it has a leader, and needs more than
  /// `SHORT_ROUND_NANOS` to reach the commit index that the leader has sent.
  boolean isBehind(long nowNanos) {
    return isInRound
        && hasLeader(nowNanos)
        && (wasRoundLong || SHORT_ROUND_NANOS.isExceededBy(lastContactNanos - roundStartNanos));
  }

  private boolean hasLeader(long nowNanos) {
    return hasLeaderContact && !SILENCE_NANOS.isReachedBy(nowNanos - lastContactNanos);
  }
}
