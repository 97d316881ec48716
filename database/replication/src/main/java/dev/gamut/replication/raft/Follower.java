package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntries;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntriesAccepted;
import dev.gamut.replication.raft.message.RaftMessage.AppendEntriesRejected;
import dev.gamut.replication.raft.message.RaftMessage.Heartbeat;
import dev.gamut.replication.raft.message.RaftMessage.HeartbeatResponse;
import java.util.List;

/// Appends the leader's entries to a follower's log, and responds to heartbeats (Raft §3.5). The
/// caller has checked that each message is from the leader of the current term.
final class Follower {
  private final RaftState state;
  private final CommittedEntries applier;
  private final ConflictingLogTail tail;

  /// The number and term of the last heartbeat round to which this follower responded.
  private long answeredRound;

  private long answeredTerm = -1;

  Follower(RaftState state, CommittedEntries applier, ConflictingLogTail tail) {
    this.state = state;
    this.applier = applier;
    this.tail = tail;
  }

  void append(NodeId from, AppendEntries message) {
    if (state.installing) {
      DefensiveBranch.APPEND_DURING_SNAPSHOT.taken();
      refuse(from, message, 0, 0);
      return;
    }
    long covered = Math.max(message.prevIndex(), state.log.baseIndex());
    if (message.prevIndex() >= state.log.baseIndex() && !matches(message)) {
      DefensiveBranch.LOG_MISMATCH.taken();
      refuseWithHint(from, message);
      return;
    }
    long skipped = covered - message.prevIndex();
    if (skipped < message.entries().size() && !take(message.entries(), (int) skipped)) {
      return;
    }
    long end = Math.max(message.prevIndex() + message.entries().size(), covered);
    state.verified = Math.max(state.verified, Math.min(end, state.log.lastIndex()));
    learnCommit(message.commit());
    learnClosedTime(message.closedTime(), message.commit());
    AppendEntriesAccepted response = new AppendEntriesAccepted(state.term, end, message.round());
    state.sendOncePersisted(from, response, Defect.ACK_BEFORE_PERSIST);
    applier.runOnceMuch();
  }

  /// Appends committed entries that directly follow the commit index.
  void appendCommitted(List<Entry> entries) {
    if (take(entries, 0)) {
      state.advanceCommit(entries.getLast().index());
      applier.run();
    }
  }

  void heartbeat(NodeId from, Heartbeat message) {
    state.firstRetained = message.firstRetained();
    state.removeExpiredLeasePromise();
    if (!state.installing) {
      learnCommit(message.commit());
      learnClosedTime(message.closedTime(), message.commit());
      applier.runOnceMuch();
    }
    if (wantsAnswer(message.round())) {
      answeredRound = message.round();
      answeredTerm = state.term;
      state.send(
          from,
          new HeartbeatResponse(state.term, message.round(), state.verified, verifiedAndDurable()));
    }
  }

  /// Promises a lease, unless this replica has lost state and so counts toward no majority.
  void promiseLease(NodeId from, RaftMessage.LeaseRequest request) {
    if (!state.behind) {
      state.extendLeasePromise();
      RaftMessage grant = new RaftMessage.LeaseGrant(state.term, request.startNanos());
      state.sendOncePersisted(from, grant, Defect.ACK_BEFORE_PERSIST);
    }
  }

  /// Returns whether a heartbeat needs a response, which only the first of each round does. A
  /// heartbeat that only announces a commit repeats the round number, so a second response would
  /// add nothing. If the first response was lost, the next round follows soon.
  private boolean wantsAnswer(long round) {
    return answeredTerm != state.term || answeredRound != round || Defect.REUSE_READ_ID.isPlanted();
  }

  private long verifiedAndDurable() {
    return Defect.ACK_BEFORE_PERSIST.isPlanted()
        ? state.verified
        : Math.min(state.verified, state.durability.durableIndex());
  }

  private boolean matches(AppendEntries message) {
    if (Defect.SKIP_LOG_MATCH_CHECK.isPlanted()) {
      return message.prevIndex() <= state.log.lastIndex();
    }
    return state.log.has(message.prevIndex(), message.prevTerm());
  }

  /// Appends those entries, from position `from` on, that are not in the log yet. Only a
  /// conflicting entry truncates the log: a delayed message with fewer entries must not (§3.5).
  ///
  /// @return false if conflicting entries must first be reported to the leader
  private boolean take(List<Entry> entries, int from) {
    int position = from;
    int size = entries.size();
    long last = state.log.lastIndex();
    while (position < size) {
      Entry entry = entries.get(position);
      if (entry.index() > last || state.log.termAt(entry.index()) != entry.term()) {
        break;
      }
      position++;
    }
    if (position == size) {
      return true;
    }
    if (!tail.mayGo(entries.get(position).index())) {
      return false;
    }
    truncateFrom(entries.get(position).index());
    for (int i = position; i < size; i++) {
      state.append(entries.get(i));
    }
    state.persist(position == 0 ? entries : entries.subList(position, size));
    return true;
  }

  private void truncateFrom(long index) {
    if (index > state.log.lastIndex()) {
      return;
    }
    Invariant.check(
        index > state.commit,
        "the leader of term %d contradicts entry %d, which is committed",
        state.term,
        index);
    DefensiveBranch.CONFLICTING_ENTRIES_TRUNCATED.taken();
    state.log.truncateFrom(index);
    state.durability.truncatedFrom(index);
    state.adoptMembers(state.members.truncateFrom(index));
  }

  private void learnCommit(long leaderCommit) {
    long known = Math.min(leaderCommit, state.verified);
    if (known > state.commit) {
      state.advanceCommit(known);
    }
  }

  private void learnClosedTime(HybridTime time, long commit) {
    state.closed.learn(state.term, time, commit, applier.applied());
  }

  /// Rejects entries whose predecessor is not in this log. The response includes a hint of where
  /// the logs may match, so that repair takes one message per term instead of one per entry (§3.5).
  ///
  ///     index     1 2 3 4 5 6
  ///     leader    1 1 1 4 4 4   sends entry 6: "entry 5, before it, is of term 4"
  ///     follower  1 1 1 2 2 2   refuses: "my entry 5 is of term 2"
  ///     leader                  skips its entries of terms above 2, and goes on behind entry 3
  ///
  /// Committed entries are the same on both sides, so the hint is never before them.
  private void refuseWithHint(NodeId from, AppendEntries message) {
    long hint = state.log.lastIndexUpToTerm(message.prevIndex(), message.prevTerm());
    hint = Math.max(hint, state.commit);
    refuse(from, message, hint, state.log.termAt(hint));
  }

  private void refuse(NodeId from, AppendEntries message, long hintIndex, long hintTerm) {
    state.send(
        from,
        new AppendEntriesRejected(
            state.term,
            message.prevIndex(),
            hintIndex,
            hintTerm,
            state.installing,
            message.round()));
  }
}
