package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import dev.gamut.replication.raft.message.Quorum;
import dev.gamut.replication.raft.message.RaftEffect.ChangeRefusal;
import org.jspecify.annotations.Nullable;

/// Decides whether a leader may make a membership change (Raft §4). Only one node changes at a
/// time, so that majorities of the old and the new membership always intersect, and only if a
/// majority of the voters is responsive both before and after the change.
final class RaftMembershipRules {
  private final RaftState state;
  private final FollowerProgressTable followers;
  private final LeadershipTransfer transfer;
  private final RaftReplicationBacklog backlog;

  RaftMembershipRules(
      RaftState state,
      FollowerProgressTable followers,
      LeadershipTransfer transfer,
      RaftReplicationBacklog backlog) {
    this.state = state;
    this.followers = followers;
    this.transfer = transfer;
    this.backlog = backlog;
  }

  /// Returns the reason why a node's role cannot be changed now, or null if it can.
  @Nullable ChangeRefusal refusal(NodeId node, MemberRole role) {
    Membership present = state.members.latest().members();
    if (transfer.isUnderWay()) {
      return ChangeRefusal.TRANSFERRING;
    }
    boolean hasCommittedOwn = state.commit >= state.ownFirstIndex;
    if (!hasCommittedOwn && !Defect.CHANGE_MEMBERS_BEFORE_OWN_COMMIT.isPlanted()) {
      DefensiveBranch.RECONFIGURATION_BEFORE_OWN_COMMIT.taken();
      return ChangeRefusal.OWN_TERM_UNCOMMITTED;
    }
    if (state.members.pending() != null) {
      return ChangeRefusal.CHANGE_PENDING;
    }
    if (node.equals(state.self)) {
      return ChangeRefusal.IS_LEADER;
    }
    if (role == MemberRole.VOTER || present.isVoter(node)) {
      return refusalOfVoters(node, role, present);
    }
    boolean isFull = role == MemberRole.LEARNER && present.size() == Quorum.MEMBERS_MAX;
    return isFull ? ChangeRefusal.TOO_MANY : null;
  }

  private @Nullable ChangeRefusal refusalOfVoters(
      NodeId node, MemberRole role, Membership present) {
    if (role == MemberRole.VOTER) {
      FollowerProgress learner = followers.of(node);
      if (learner == null) {
        return ChangeRefusal.NO_LEARNER;
      }
      if (!hasNearlyAll(learner) && !Defect.PROMOTE_EARLY.isPlanted()) {
        DefensiveBranch.LAGGING_LEARNER_NOT_PROMOTED.taken();
        return ChangeRefusal.LEARNER_BEHIND;
      }
    }
    if (state.quorum.needsAll() && present.voters().stream().anyMatch(this::isRecovering)) {
      return ChangeRefusal.VOTER_RECOVERING;
    }
    boolean goesOn = hasLiveMajority(present) && hasLiveMajority(present.toward(node, role, null));
    DefensiveBranch.RECONFIGURATION_WITHOUT_MAJORITY.takenIf(!goesOn);
    return goesOn ? null : ChangeRefusal.NO_LIVE_MAJORITY;
  }

  /// Returns whether a learner is current enough to become a voter: it lags by less than an
  /// election timeout (§4.2.1), and has stored the latest membership entry.
  private boolean hasNearlyAll(FollowerProgress learner) {
    return isLive(learner)
        && learner.matchIndex >= state.members.latest().index()
        && backlog.nanosBehind(learner.matchIndex, state.nowNanos())
            < state.config.electionTimeoutMinNanos() + state.roundTripNanos;
  }

  private boolean hasLiveMajority(Membership members) {
    return members.isQuorum(this::isLive);
  }

  private boolean isLive(NodeId node) {
    FollowerProgress follower = followers.of(node);
    return follower == null ? node.equals(state.self) : isLive(follower);
  }

  /// Returns whether a follower is responsive and has acknowledged an entry of this term. Before
  /// that acknowledgment, a new leader cannot know whether the follower is recovering lost state.
  private boolean isLive(FollowerProgress follower) {
    long silence = state.nowNanos() - follower.contactNanos;
    return follower.counted
        && follower.stage != FollowerStatus.Stage.SNAPSHOT
        && follower.matchIndex >= state.ownFirstIndex
        && silence < state.config.electionTimeoutMinNanos();
  }

  private boolean isRecovering(NodeId node) {
    FollowerProgress follower = followers.of(node);
    return follower != null && !follower.counted;
  }
}
