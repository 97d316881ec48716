package dev.gamut.replication.raft;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.FollowerStatus.Stage;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntriesRejected;

/// The leader's record of one follower's progress. The stage determines what is sent to it:
///
/// - `PROBE`: the point of divergence is unknown. One message is sent at a time, until one is
///   accepted.
/// - `REPLICATE`: messages are sent without waiting, up to the limits on data in flight.
/// - `SNAPSHOT`: only snapshot chunks are sent, until the follower reports that it has what they
///   cover.
final class FollowerProgress {
  private static final RarePath EARLY_RESEND = new RarePath("raft.early-resend");

  final NodeId node;

  /// Whether the follower is a voter in the current membership.
  boolean voter;

  Stage stage = Stage.PROBE;

  /// The last index up to which the follower's log is durable and matches the leader's.
  long matchIndex;

  /// The latest heartbeat round that had started when [#matchIndex] last increased.
  private long matchedRound;

  /// The index of the next entry to send to the follower.
  long nextIndex;

  /// The entries that were sent in the `REPLICATE` stage and are not acknowledged yet.
  final InflightBytes inflight = new InflightBytes();

  /// Whether a `PROBE` message is in flight.
  boolean probing;

  /// The first index being read from the journal for this follower; 0 if none is.
  long loadingFrom;

  /// The commit index in the most recent heartbeat.
  long sentCommit;

  /// The first entry that the follower needs after its snapshot, see [LogRetention].
  long firstRetained = LogRetention.NONE;

  /// No snapshot starts before this time, because the last one failed or was deferred.
  long snapshotRetryNanos = Long.MIN_VALUE;

  /// The latest heartbeat round to which the follower has responded; used to confirm reads.
  long confirmedRound;

  /// The start of the latest lease that the follower has promised, by the leader's boot clock.
  long leaseStartNanos = LeaderLease.NONE;

  /// The start of the latest lease for which the follower may have forgotten its promise.
  long leaseRevokedNanos = LeaderLease.NONE;

  /// The last index sent, acknowledged or not, and when.
  private long sentIndex;

  private long sentNanos;

  /// The heartbeat round that tests whether entries sent to the follower were lost; -1 if there is
  /// none. Entries up to `markedIndex` were sent before this round. A response to this round or a
  /// later one that reports a lower index shows that some have not arrived.
  private long markedRound = -1;

  private long markedIndex;
  private long markedNanos;

  /// How many times entries sent to the follower were considered lost since it last made progress.
  private int losses;

  long contactNanos;

  /// Whether the follower counts toward majorities, which it does not while it recovers lost state.
  boolean counted = true;

  /// Whether the follower has reported the loss of its log in this term.
  boolean hasLostLog;

  /// Whether the leader detected the follower's latest loss. The follower then continues to vote.
  boolean isUnawareOfLoss;

  /// Whether the leader has appended a log adoption entry for the follower in this term.
  boolean joined;

  /// The index of the entry that records that the follower has adopted this term's log.
  long joinedIndex;

  /// The first heartbeat round whose responses let the follower count toward majorities again.
  /// Responses to earlier rounds may have been sent before it lost its state.
  private long countsFromRound;

  FollowerProgress(NodeId node, boolean voter, long nextIndex, long nowNanos) {
    this.node = node;
    this.voter = voter;
    this.nextIndex = nextIndex;
    sentIndex = nextIndex - 1;
    sentNanos = nowNanos;
    contactNanos = nowNanos;
  }

  /// Voids the follower's acknowledgements, because it has reported a loss of state.
  ///
  /// @param round the latest heartbeat round that has started
  void recovering(long round) {
    if (counted) {
      counted = false;
      hasLostLog = true;
      joined = false;
      matchIndex = 0;
      probeFrom(nextIndex);
    }
    isUnawareOfLoss = false;
    countsFromRound = round + 1;
  }

  /// Ignores a new member's acknowledgments until it responds to this heartbeat round or a later
  /// one. Earlier responses may date from a previous membership of that node, when it had another
  /// log.
  void countFrom(long round) {
    counted = false;
    countsFromRound = round;
  }

  /// Returns whether the follower's response to a heartbeat round counts toward majorities. After a
  /// loss of state, only responses to later rounds do, and the first of them marks the follower as
  /// recovered.
  boolean isCurrentResponse(long round) {
    counted |= round >= countsFromRound;
    return counted;
  }

  void probeFrom(long index) {
    enterStage(Stage.PROBE, index);
  }

  /// Sends nothing more until the follower responds to a heartbeat.
  void probeAfterResponse() {
    enterStage(Stage.PROBE, matchIndex + 1);
    probing = true;
  }

  void replicateFrom(long index) {
    enterStage(Stage.REPLICATE, index);
  }

  private void enterStage(Stage next, long index) {
    stage = next;
    nextIndex = index;
    inflight.clear();
    probing = false;
    sentIndex = index - 1;
    markedRound = -1;
  }

  void sent(long index, long nowNanos) {
    sentIndex = index;
    sentNanos = nowNanos;
  }

  /// Returns when entries were last sent.
  long sentNanos() {
    return sentNanos;
  }

  /// Records which entries were sent before the heartbeat of this round.
  void heartbeatSent(long round) {
    if (markedRound < 0) {
      markedRound = round;
      markedIndex = sentIndex;
      markedNanos = sentNanos;
    }
  }

  /// Returns whether a heartbeat response that reports only `receivedIndex` indicates lost entries.
  /// It does only after a delay that grows with each loss: heartbeats can overtake entries, and a
  /// slow link must not receive everything twice.
  boolean indicatesLoss(long round, long receivedIndex, long nowNanos, long patienceNanos) {
    if (markedRound < 0 || round < markedRound) {
      return false;
    }
    if (receivedIndex >= markedIndex) {
      markedRound = -1;
      return false;
    }
    if (nowNanos - markedNanos < patienceNanos << Math.min(losses, 5) && !EARLY_RESEND.isTaken()) {
      return false;
    }
    losses++;
    markedRound = -1;
    return true;
  }

  /// Returns whether a rejection proves that the follower no longer has entries that it has
  /// acknowledged. A rejection from an earlier round may only have been delayed.
  boolean hasLostEntries(AppendEntriesRejected rejection) {
    return counted
        && !rejection.needsSnapshot()
        && rejection.prevIndex() <= matchIndex
        && rejection.round() > matchedRound;
  }

  /// @param round the latest heartbeat round that has started
  void acknowledged(long index, long round) {
    if (index > matchIndex) {
      losses = 0;
      matchedRound = round;
    }
    matchIndex = Math.max(matchIndex, index);
    nextIndex = Math.max(nextIndex, matchIndex + 1);
    inflight.releaseUpTo(index);
  }

  boolean isFull(RaftConfig config) {
    return inflight.count() >= config.inflightMessagesMax()
        || inflight.bytes() >= config.inflightBytesMax();
  }
}
