package dev.gamut.replication.raft;

import dev.gamut.replication.raft.message.RaftMessage.Heartbeat;
import dev.gamut.replication.raft.message.RaftTimer;

/// Schedules and sends a leader's heartbeats. Periodic heartbeats start a round that confirms
/// leadership, and additional ones announce a new commit index to idle followers.
///
/// - Periodic heartbeats are sent at multiples of the interval on a clock that all leaders of a
///   node share, so those for one peer coalesce into one frame.
/// - A heartbeat carries the full commit index. Each follower caps it at the prefix of its log that
///   it knows to match in this term.
/// - The response reports both the durable and the received log position. A lost acknowledgment
///   therefore cannot stall a full pipeline, and a lost message is detected within two heartbeats
///   without per-message timers.
/// - A commit notification goes only to followers that have been sent no entry for
///   `commitNoticeNanos`. It starts no round and usually gets no response, because followers
///   respond once per round.
final class Heartbeats {
  private static final long NEVER = Long.MAX_VALUE;

  private final RaftState state;
  private final FollowerProgressTable followers;
  private final ReadIndex readIndex;
  private long beatDueNanos;
  private long noticeDueNanos;

  Heartbeats(RaftState state, FollowerProgressTable followers, ReadIndex readIndex) {
    this.state = state;
    this.followers = followers;
    this.readIndex = readIndex;
  }

  void begin() {
    beatDueNanos = state.config.nextBeat(state.nowNanos());
    noticeDueNanos = NEVER;
    state.ensure(RaftTimer.HEARTBEAT, beatDueNanos);
  }

  /// Schedules a heartbeat that announces a new commit index, in case no entries carry it first.
  void committed() {
    if (noticeDueNanos == NEVER && followers.hasOthers()) {
      noticeDueNanos = state.nowNanos() + state.config.commitNoticeNanos();
      state.ensure(RaftTimer.HEARTBEAT, noticeDueNanos);
    }
  }

  /// Handles the heartbeat timer.
  ///
  /// @param beat starts a new heartbeat round, which is sent to all followers
  void timerFired(Runnable beat) {
    long now = state.nowNanos();
    if (now >= beatDueNanos) {
      beatDueNanos = state.config.nextBeat(now);
      noticeDueNanos = NEVER;
      beat.run();
    } else if (now >= noticeDueNanos) {
      giveNotice(now);
    }
    long due = Math.min(beatDueNanos, noticeDueNanos);
    state.ensure(RaftTimer.HEARTBEAT, due);
  }

  /// Sends the new commit index to the followers that were sent no entries recently. The others
  /// learn the commit index from the messages that carry entries.
  private void giveNotice(long now) {
    noticeDueNanos = NEVER;
    followers.forEach(
        follower -> {
          long due = follower.sentNanos() + state.config.commitNoticeNanos();
          if (follower.sentCommit < state.commit && due <= now) {
            send(follower);
          } else if (follower.sentCommit < state.commit) {
            noticeDueNanos = Math.min(noticeDueNanos, due);
          }
        });
  }

  void send(FollowerProgress follower) {
    follower.sentCommit = state.commit;
    follower.heartbeatSent(readIndex.latest());
    state.send(
        follower.node,
        new Heartbeat(
            state.term,
            state.commit,
            readIndex.latest(),
            readIndex.closedTime(),
            state.firstRetained));
  }
}
