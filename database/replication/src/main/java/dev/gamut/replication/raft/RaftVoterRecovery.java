package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.Quorum;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.RecoveryResponse;
import dev.gamut.replication.raft.message.RaftRole;
import dev.gamut.replication.raft.message.RaftTimer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Restores the right to vote of a replica that has lost durable state, and responds to other
/// replicas that are recovering (Viewstamped Replication Revisited, §4.3, adapted to Raft).
///
/// The replica may have forgotten a vote, and a leader may rely on entries that it has lost. It
/// therefore queries all other voters, and takes part again when both conditions hold:
///
/// - The responders intersect every majority that can have included the replica, and none is in a
///   later term. One of them then knows of every election or commit that relied, or may still rely,
///   on the replica.
/// - The leader has responded and has committed an entry of its own term, and the local log
///   contains everything that the leader had committed when it responded.
///
/// Until then, its responses to a leader are wrapped in [RaftMessage.NonVotingResponse]. When the
/// term changes, it discards the responses so far and queries the voters again.
///
/// The voters may have changed since the loss, so each response carries the latest committed
/// membership.
///
/// An empty replica cannot distinguish a new group from a lost log. If every other voter is empty
/// too, the group is new. Another voter may determine that first and start an election, so an empty
/// replica that receives a query immediately queries the sender, while that is still empty.
///
/// A replica's first wrapped response invalidates its earlier acknowledgments, which the leader
/// identifies by their round.
public final class RaftVoterRecovery {
  private final RaftState state;
  private final RoleTransitions roles;
  private final Leader leading;

  /// The nonce of the current recovery request, and the term and membership in which it was sent.
  private long nonce;

  private long askedTerm = -1;
  private @Nullable Quorum asked;

  /// The voters that responded to the current request and are not recovering themselves, and those
  /// that responded that they are empty, as one bit per `Quorum` slot.
  private long answers;

  private long blanks;

  /// The random IDs (nonces) of all recovery requests that this process has sent, by which it
  /// recognizes responses to them. `everBlank` has the nodes that have responded that they are
  /// empty, and `askedBack` those that were queried in return for their own request.
  private final Set<Long> nonces = new HashSet<>();

  private final Set<NodeId> everBlank = new HashSet<>();
  private final Set<NodeId> askedBack = new HashSet<>();

  /// When each voter last responded that it is recovering too.
  private final Map<NodeId, Long> recoveringAtNanos = new TreeMap<>();

  /// The commit index in the leader's response; 0 until the leader has reported one.
  private long leaderCommit;

  private long pauseNanos;

  /// If this replica started empty and all other voters are empty too, the Raft group is new and
  /// nothing was lost. This is the sequence number of the journal write that records that finding,
  /// or 0 until then. Recovery ends once that write is durable.
  private long newGroupSequence;

  RaftVoterRecovery(RaftState state, RoleTransitions roles, Leader leading) {
    this.state = state;
    this.roles = roles;
    this.leading = leading;
  }

  /// Completes recovery if its conditions hold. Called after every step of a recovering replica.
  void proceed() {
    if (askedTerm != state.term || asked != state.quorum) {
      askAnew();
    }
    if (newGroupSequence == 0 && holdsNothing() && answeredBlank()) {
      state.persistHardState();
      newGroupSequence = state.durability.emittedSequence();
    }
    if (isRecovered()) {
      // This term's vote may have been lost. Voting for the leader prevents a second vote.
      if (state.vote == null && state.leader != null) {
        state.voteFor(state.leader);
      }
      finish();
    }
  }

  /// Ends recovery in a new group once the record that it is new is durable, so that a restart
  /// cannot forget it.
  void persisted() {
    boolean durable = state.durability.persistedSequence() >= newGroupSequence;
    if (newGroupSequence > 0 && durable && state.behind && holdsNothing()) {
      finish();
      state.electionIn(0, state.config.heartbeatNanos());
    }
  }

  /// Returns whether this replica started empty, and every other voter has since reported being
  /// empty. The replica has then lost nothing, whatever it has received since.
  boolean isNewGroup() {
    return state.blank && state.quorum.areOtherVoters(everBlank::contains);
  }

  /// Returns whether the group has a history, but this replica and so many others are recovering
  /// that the rest cannot elect a leader. Unless one still leads, none of them can recover.
  boolean hasLostMajority() {
    if (!state.behind || answers == 0 || state.quorum.self() < 0) {
      return false;
    }
    long recovering = 1L << state.quorum.self();
    for (int slot = 0; slot < state.quorum.size(); slot++) {
      Long at = recoveringAtNanos.get(state.quorum.node(slot));
      if (at != null && state.nowNanos() - at <= 2 * state.config.electionTimeoutMaxNanos()) {
        recovering |= 1L << slot;
      }
    }
    return !state.quorum.reached(~recovering);
  }

  private void finish() {
    state.persistIfDirty();
    state.behind = false;
    state.effects.add(new RaftEffect.CaughtUp());
    state.electionAfterTimeout();
  }

  /// Returns whether this replica has none of the group's history: it has no log or snapshot, and
  /// it either started empty or is still in term 0.
  private boolean holdsNothing() {
    return (state.blank || state.term == 0) && !state.installing && state.log.lastIndex() == 0;
  }

  private boolean answeredBlank() {
    return state.quorum.areOtherVoters(voter -> (blanks & 1L << state.quorum.slotOf(voter)) != 0);
  }

  private boolean isRecovered() {
    boolean heard = state.quorum.meetsEveryMajority(answers);
    return !state.installing && heard && leaderCommit > 0 && state.verified >= leaderCommit;
  }

  // Sending recovery requests.

  void timerFired() {
    ask();
  }

  private void askAnew() {
    askedTerm = state.term;
    asked = state.quorum;
    nonce = state.entropy.nextLong();
    nonces.add(nonce);
    answers = 0;
    blanks = 0;
    leaderCommit = 0;
    pauseNanos = state.config.heartbeatNanos() / 8;
    ask();
  }

  /// Sends the recovery request to the voters that have not responded, with exponential backoff
  /// because some may be down for a long time.
  private void ask() {
    for (int slot = 0; slot < state.quorum.size(); slot++) {
      boolean isLeader = state.quorum.node(slot).equals(state.leader);
      boolean answered = (answers & 1L << slot) != 0 && !(isLeader && leaderCommit == 0);
      if (state.quorum.mayCount(slot) && slot != state.quorum.self() && !answered) {
        state.send(state.quorum.node(slot), new RaftMessage.Recovery(state.term, nonce));
      }
    }
    state.ensure(RaftTimer.ELECTION, state.nowNanos() + pauseNanos);
    pauseNanos = Math.min(pauseNanos * 2, state.config.electionTimeoutMaxNanos());
  }

  /// Asks the leader whether it has recorded the possible loss of a replica that continues to vote.
  /// The leader reports a commit index only once it has.
  void reportLoss(NodeId leader) {
    if (state.reportsLoss() && !state.behind) {
      if (nonces.isEmpty()) {
        nonce = state.entropy.nextLong();
        nonces.add(nonce);
      }
      state.send(leader, new RaftMessage.Recovery(state.term, nonce));
    }
  }

  void answered(NodeId from, RecoveryResponse response) {
    if (response.commit() > 0 && nonces.contains(response.nonce())) {
      state.hasUnrecordedLoss = false;
    }
    if (state.behind) {
      state.adoptMembers(state.members.learn(response.members()));
    }
    int slot = state.quorum.slotOf(from);
    if (response.blank() && nonces.contains(response.nonce())) {
      everBlank.add(from);
    }
    if (response.term() > state.term) {
      roles.follow(response.term(), response.leads() ? from : null);
      return;
    }
    if (!state.behind || response.nonce() != nonce || !state.quorum.mayCount(slot)) {
      return;
    }
    if (!response.behind()) {
      answers |= 1L << slot;
    }
    if (response.blank()) {
      blanks |= 1L << slot;
    }
    if (response.behind()) {
      recoveringAtNanos.put(from, state.nowNanos());
    } else {
      recoveringAtNanos.remove(from);
    }
    if (response.leads() && response.term() == state.term) {
      leaderCommit = response.commit();
    }
  }

  // Responding to recovery requests.

  void asked(NodeId from, RaftMessage.Recovery question) {
    askBack(from);
    boolean leads = state.role == RaftRole.LEADER;
    if (leads) {
      leading.recovering(from);
    }
    RecoveryResponse answer =
        new RecoveryResponse(
            state.term,
            question.nonce(),
            state.behind,
            holdsNothing(),
            leads,
            leads ? leading.recoveryCommitIndex(from) : 0,
            state.members.told());
    state.sendOncePersisted(from, answer, Defect.VOTE_BEFORE_PERSIST);
  }

  private void askBack(NodeId from) {
    if (state.behind
        && state.blank
        && state.quorum.isVoter(state.quorum.slotOf(from))
        && !everBlank.contains(from)
        && askedBack.add(from)) {
      state.send(from, new RaftMessage.Recovery(state.term, nonce));
    }
  }
}
