package dev.gamut.node.strategy.consensus;

import dev.gamut.protocol.raft.message.RaftMessage;

/// Tracks whether a follower's log has what its leader has committed. A lagging follower is of no
/// use to a majority, however promptly it answers heartbeats.
///
/// It measures in rounds (Raft §4.2.1). A round ends when the follower has the commit index that it
/// heard at the round's start. A short round shows that little is left, even under load.
final class FollowerLag {
  private static final long SHORT_ROUND_NANOS = 2_000_000_000L;

  /// A follower that trails by a constant time has caught up as far as it ever will.
  private static final int LONG_ROUNDS_MAX = 10;

  /// Without a leader for this long, there is nothing to catch up with.
  private static final long SILENCE_NANOS = 10_000_000_000L;

  private boolean hasHeardLeader;
  private long heardNanos;
  private boolean isInRound;
  private long target;
  private long roundStartNanos;
  private boolean wasRoundLong;
  private int longRounds;
  private boolean hasCaughtUp;

  /// Records a message of the current leader, after the follower has processed it.
  void heard(RaftMessage message, long ownCommit, long nowNanos) {
    hasHeardLeader = true;
    heardNanos = nowNanos;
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
      wasRoundLong = nowNanos - roundStartNanos > SHORT_ROUND_NANOS;
      hasCaughtUp = hasCaughtUp || !wasRoundLong || ++longRounds == LONG_ROUNDS_MAX;
    }
    isInRound = true;
    target = leaderCommit;
    roundStartNanos = nowNanos;
  }

  /// Returns whether the follower has a leader, and has not caught up since it started.
  boolean isStarting(long nowNanos) {
    return !hasCaughtUp && hasLeader(nowNanos);
  }

  /// Returns whether the follower trails its leader by more than a short round.
  boolean isBehind(long nowNanos) {
    return isInRound
        && hasLeader(nowNanos)
        && (wasRoundLong || heardNanos - roundStartNanos > SHORT_ROUND_NANOS);
  }

  private boolean hasLeader(long nowNanos) {
    return hasHeardLeader && nowNanos - heardNanos < SILENCE_NANOS;
  }
}
