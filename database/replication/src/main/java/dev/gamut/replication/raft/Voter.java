package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.replication.raft.message.RaftMessage.Electorate;
import dev.gamut.replication.raft.message.RaftMessage.PreVote;
import dev.gamut.replication.raft.message.RaftMessage.PreVoteResponse;
import dev.gamut.replication.raft.message.RaftMessage.RequestVote;
import dev.gamut.replication.raft.message.RaftMessage.RequestVoteResponse;
import dev.gamut.replication.raft.message.RaftRole;

/// Decides whether to grant a candidate's pre-vote and vote requests (Raft §3.4, §3.6.1, §4.2.3,
/// §9.6).
final class Voter {
  private final RaftState state;
  private final RoleTransitions roles;

  /// The last term for which this replica postponed its own campaign in favor of another candidate.
  private long deferredTerm;

  Voter(RaftState state, RoleTransitions roles) {
    this.state = state;
    this.roles = roles;
  }

  /// Responds whether this replica would vote for the sender, without changing durable state.
  void preVote(NodeId from, PreVote request) {
    boolean granted =
        request.term() > state.term
            && !state.isLeaderFresh()
            && state.promisedNanos() == 0
            && canVoteFor(from, request.electorate())
            && covers(from, request.lastIndex(), request.lastTerm());
    long term = granted ? request.term() : state.term;
    state.send(from, new PreVoteResponse(term, granted));
    if (granted && state.roundTripNanos > 0) {
      deferTo(from, request);
    }
  }

  /// Postpones this replica's own campaign in favor of another candidate, to avoid a split vote.
  /// Distant replicas would otherwise both pass the pre-vote, because their random timeouts differ
  /// by less than a round trip. If their logs are equal, the lower node ID proceeds. A replica
  /// defers only once per term, because the other may never win.
  private void deferTo(NodeId candidate, PreVote request) {
    boolean hasPrecedence =
        state.role == RaftRole.PRE_CANDIDATE
            && request.lastIndex() == state.log.lastIndex()
            && request.lastTerm() == state.log.lastTerm()
            && state.self.compareTo(candidate) < 0;
    if (hasPrecedence || state.role == RaftRole.LEADER || request.term() <= deferredTerm) {
      return;
    }
    deferredTerm = request.term();
    if (state.role == RaftRole.PRE_CANDIDATE) {
      roles.follow(state.term, null);
    }
    state.electionAfterTimeout();
  }

  void vote(NodeId from, RequestVote request) {
    if (state.promisedNanos() > 0 && !request.transfer()) {
      return;
    }
    if (request.term() > state.term) {
      if (state.isLeaderFresh() && !request.transfer()) {
        DefensiveBranch.VOTE_IGNORED_WITH_LIVE_LEADER.taken();
        // A replica with a live leader ignores the request, including its term (§4.2.3).
        return;
      }
      roles.follow(request.term(), null);
    }
    boolean granted = request.term() == state.term && mayVoteFor(from, request);
    if (granted) {
      grant(from);
    }
    RequestVoteResponse response = new RequestVoteResponse(state.term, granted);
    state.sendOncePersisted(from, response, Defect.VOTE_BEFORE_PERSIST);
  }

  private boolean mayVoteFor(NodeId candidate, RequestVote request) {
    boolean free =
        candidate.equals(state.vote)
            || (state.vote == null && state.leader == null)
            || Defect.VOTE_TWICE.isPlanted();
    DefensiveBranch.SECOND_VOTE_DENIED.takenIf(!free);
    return free
        && canVoteFor(candidate, request.electorate())
        && covers(candidate, request.lastIndex(), request.lastTerm());
  }

  /// Returns whether a candidate's log is at least as up to date as this voter's, or as the log
  /// that this voter discarded for a snapshot (§3.6.1).
  private boolean covers(NodeId candidate, long lastIndex, long lastTerm) {
    if (state.behind) {
      return true;
    }
    SnapshotPoint givenUp = state.discardedLogEnd;
    SnapshotPoint end = givenUp == null ? endOfVoter(candidate) : givenUp;
    return end.isCoveredBy(lastIndex, lastTerm);
  }

  /// Returns the log position that a candidate must have reached to get this replica's vote. That
  /// is the end of this replica's log, with two exceptions if the log has an uncommitted entry that
  /// removes this replica as a voter:
  ///
  /// - That entry and all later ones are not required. The other voters commit them, so a candidate
  ///   that lacks them can win only if too few of those have them. Requiring them could leave no
  ///   candidate that can win.
  /// - If the candidate is the only other voter, only the entries known to be committed are
  ///   required. Nothing was committed without it, so any entry that it lacks is uncommitted: it
  ///   sent that entry before it was durable.
  private SnapshotPoint endOfVoter(NodeId candidate) {
    RaftMemberLists.Listed next = state.members.pending();
    if (next == null
        || next.members().isVoter(state.self)
        || !state.members.committed().members().isVoter(state.self)
        || next.index() <= state.log.baseIndex()) {
      return state.log.end();
    }
    Membership committed = state.members.committed().members();
    boolean isOnlyOtherVoter = committed.voters().size() == 2 && committed.isVoter(candidate);
    long last = isOnlyOtherVoter ? Math.max(state.commit, state.log.baseIndex()) : next.index() - 1;
    return new SnapshotPoint(last, state.log.termAt(last), HybridTime.ZERO);
  }

  private void grant(NodeId candidate) {
    state.voteFor(candidate);
    if (state.role == RaftRole.PRE_CANDIDATE) {
      roles.follow(state.term, null);
    }
    if (state.role == RaftRole.FOLLOWER) {
      state.electionAfterTimeout();
    }
  }

  private boolean canVoteFor(NodeId candidate, Electorate electorate) {
    return !state.behind || needsAll(candidate, electorate);
  }

  /// Returns whether a candidate needs the votes of all voters to be elected, as in a group of two.
  /// No entry can then be committed without the candidate, so if its log is intact, even a replica
  /// that has lost its own log may safely vote for it.
  ///
  /// After a membership change, the local member list may be outdated, so the result relies on what
  /// the candidate's request states (`electorate`).
  private boolean needsAll(NodeId candidate, Electorate electorate) {
    return switch (electorate) {
      case ALL -> true;
      case MAJORITY -> false;
      case UNCHANGED ->
          !state.members.haveChanged()
              && state.quorum.needsAll()
              && state.quorum.isVoter(state.quorum.slotOf(candidate));
    };
  }
}
