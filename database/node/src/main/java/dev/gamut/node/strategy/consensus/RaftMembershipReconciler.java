package dev.gamut.node.strategy.consensus;

import static java.time.Duration.ofMillis;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.Defect;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.Loop;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.internal.SiteFailureTolerance;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import dev.gamut.replication.raft.message.RaftEffect.ChangeRefusal;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftMemberLists;
import dev.gamut.replication.raft.message.RaftRole;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reconciles the membership of a Raft group with the catalog while this replica is the leader. It
/// changes one node at a time and adds nodes as learners (Raft §4.2.1). A voter is removed only
/// after its replacement has become a voter. The leader then advances the replica move in the
/// catalog, which until then assigns a replica to both the source and the destination node.
///
/// If writes are acknowledged before they are committed, an unreachable replica may have the only
/// copy of some. It remains a voter until it has reported its log, or is declared lost.
///
/// Each step compares the target membership with the log from scratch, so leader changes and
/// canceled moves need no special handling.
///
/// If the remaining members would have no responsive majority, the change waits and the node logs
/// `member-change-waits`. A node stops when it learns that it has left the cluster, so the catalog
/// leader demotes it before accepting its removal. It stays in the group for another 500 ms to
/// learn of that.
final class RaftMembershipReconciler {
  private static final Limit CHECK_INTERVAL_NANOS =
      new Limit("consensus.membership-interval", ofMillis(50), ofMillis(10), ofMillis(300));

  /// The interval at which the leader repeats its request that the catalog advance a replica move.
  /// The request may be lost, so it is resent until the catalog changes.
  private static final Limit RESEND_NANOS =
      new Limit("consensus.move-resend", ofMillis(500), ofMillis(50), ofMillis(200));

  /// How long a departing node stays in the catalog's group, so that it learns of its removal.
  private static final long DEPARTURE_GRACE_NANOS = 500_000_000L;

  /// How long a node that is about to leave the cluster is kept from being a voter again after it
  /// has been demoted. The node stops when it leaves, so no quorum may depend on it.
  private static final long RELEASED_NANOS = 10_000_000_000L;

  private static final String UNREPORTED_WRITES =
      "it may have acknowledged writes that no other replica has: start it, or declare it lost";

  private final ReplicaHost host;
  private final int votersMax;

  /// Whether a failover can lose writes, because they are acknowledged before they are committed.
  private final boolean canLose;

  private final Consumer<RaftEvent> step;

  /// Transfers leadership to another replica.
  private final Runnable resign;

  private PartitionDescriptor descriptor;
  private Loop.@Nullable Timer timer;
  private long suggestedNanos = Long.MIN_VALUE;
  private long notBeforeNanos = Long.MIN_VALUE;

  /// The node that is about to leave the cluster, and was therefore last demoted to a learner
  /// ([#release]); null if there is none. It is kept from becoming a voter again until
  /// `releasedUntilNanos`, because no quorum may depend on it when it stops.
  private @Nullable NodeId released;

  private long releasedUntilNanos;

  /// The reason that was last logged for a blocked membership change, so that it is not logged
  /// repeatedly.
  private @Nullable String reportedReason;

  private boolean closed;

  RaftMembershipReconciler(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      StrategySettings settings,
      Consumer<RaftEvent> step,
      Runnable resign) {
    this.host = host;
    this.descriptor = descriptor;
    this.votersMax = settings.votersMax();
    this.canLose = settings.raft().reportsTails();
    this.step = step;
    this.resign = resign;
  }

  /// Returns a membership in which the first `votersMax` replicas vote and the rest are learners.
  static Membership of(List<NodeId> replicas, int votersMax) {
    int voters = Math.min(votersMax, replicas.size());
    return new Membership(replicas.subList(0, voters), replicas.subList(voters, replicas.size()));
  }

  private Membership targetMembership(Membership current) {
    List<NodeId> replicas = new ArrayList<>(descriptor.replicas());
    Move move = descriptor.peers().move();
    if (move != null && (move.stage() == Move.Stage.JOINING || isTooLateToWithdraw(current))) {
      replicas.set(replicas.indexOf(move.from()), move.to());
    } else if (move != null && move.stage() == Move.Stage.ADDING) {
      replicas.add(move.to());
    }
    NodeId leaving = host.monotonicNanos() < releasedUntilNanos ? released : null;
    return leaving != null && replicas.size() > 1 && replicas.remove(leaving)
        ? assignRoles(replicas).with(leaving, MemberRole.LEARNER)
        : assignRoles(replicas);
  }

  private Membership assignRoles(List<NodeId> replicas) {
    if (!descriptor.id().equals(PartitionId.CATALOG)) {
      return of(replicas, votersMax);
    }
    Catalog catalog = host.catalog();
    List<Member> members =
        catalog.members().stream()
            .filter(member -> replicas.contains(member.id()) && member.state() != Member.State.LOST)
            .toList();
    if (members.size() < replicas.size()) {
      // The descriptor does not reflect the catalog yet.
      return of(replicas, votersMax);
    }
    List<NodeId> voters = SiteFailureTolerance.catalogVoters(catalog, members);
    return new Membership(
        voters, replicas.stream().filter(node -> !voters.contains(node)).toList());
  }

  /// Returns whether a replica move was canceled too late to be undone: the source is lost, and the
  /// destination has already replaced it as a voter. The source cannot return, so the destination
  /// stays.
  private boolean isTooLateToWithdraw(Membership current) {
    Move move = descriptor.peers().move();
    return move != null
        && move.stage() == Move.Stage.WITHDRAWING
        && move.lost()
        && current.isVoter(move.to())
        && !current.isVoter(move.from());
  }

  /// Starts to demote a node that is leaving the cluster to a learner. Returns true once the node
  /// no longer votes, or if it is the only member. See
  /// [dev.gamut.node.strategy.replica.Replica#release].
  boolean release(NodeId leaving, Raft raft) {
    released = leaving;
    releasedUntilNanos = host.monotonicNanos() + RELEASED_NANOS;
    RaftMemberLists lists = raft.members();
    boolean votes =
        lists.latest().members().isVoter(leaving) || lists.committed().members().isVoter(leaving);
    if (!votes || lists.latest().members().size() == 1) {
      return true;
    }
    reconcile(raft);
    return false;
  }

  /// Switches to a new descriptor of the partition from the catalog, whose replicas become the
  /// target membership of the Raft group.
  void reconfigure(PartitionDescriptor next, Raft raft) {
    descriptor = next;
    if (next.id().equals(PartitionId.CATALOG)) {
      notBeforeNanos = host.monotonicNanos() + DEPARTURE_GRACE_NANOS;
    }
    suggestedNanos = Long.MIN_VALUE;
    reportedReason = null;
    reconcile(raft);
  }

  /// Makes the next membership change, if any, and schedules another check. Followers schedule it
  /// too, because they may become the leader.
  void reconcile(Raft raft) {
    if (closed || (descriptor.peers().move() == null && isSettled(raft))) {
      return;
    }
    if (raft.role() == RaftRole.LEADER) {
      host.ifCatalogIsNewest(() -> reconcileAsLeader(raft));
    }
    if (timer == null) {
      timer =
          host.loop()
              .schedule(
                  host.monotonicNanos() + CHECK_INTERVAL_NANOS.get(),
                  () -> {
                    timer = null;
                    reconcile(raft);
                  });
    }
  }

  private boolean isSettled(Raft raft) {
    RaftMemberLists lists = raft.members();
    return lists.pending() == null && nextChange(lists.latest().members()) == null;
  }

  /// Makes the next membership change or, if none is left, asks the catalog to advance the replica
  /// move. Requires the latest catalog: with a stale one, the leader would revert changes that
  /// others have made since.
  private void reconcileAsLeader(Raft raft) {
    RaftMemberLists lists = raft.members();
    boolean leads = !closed && raft.role() == RaftRole.LEADER;
    boolean isPending = lists.pending() != null && !Defect.COMPLETE_MOVE_BEFORE_COMMIT.isPlanted();
    if (!leads || isPending || host.monotonicNanos() < notBeforeNanos) {
      return;
    }
    Membership current = lists.latest().members();
    RaftEvent.ChangeMember next = nextChange(current);
    if (next == null) {
      advanceMove(isTooLateToWithdraw(current));
    } else if (next.node().equals(host.self())) {
      resign.run();
    } else if (next.role() != MemberRole.VOTER && mayHaveUnreportedWrites(next.node(), raft)) {
      reportBlocked(next.node(), UNREPORTED_WRITES);
    } else if (!wouldRemainCrowded(current, next)) {
      step.accept(next);
    }
  }

  /// Returns whether the promotion of a catalog replica to a voter must wait, because it could
  /// leave one site with half of the voters. Losing that site would then lose the majority. With
  /// three sites this happens with four voters, but not with three or five, so the fourth is
  /// promoted only if the fifth is reachable too.
  private boolean wouldRemainCrowded(Membership current, RaftEvent.ChangeMember next) {
    if (!descriptor.id().equals(PartitionId.CATALOG) || next.role() != MemberRole.VOTER) {
      return false;
    }
    List<NodeId> target = targetMembership(current).voters();
    return target.containsAll(current.voters())
        && SiteFailureTolerance.crowded(host.catalog(), current.voters()).isEmpty()
        && target.stream().anyMatch(node -> !current.isVoter(node) && host.isUnreachable(node));
  }

  /// Returns whether a voter may have the only copy of acknowledged writes, because it has not yet
  /// reported its uncommitted entries to this leader. A node that is lost, or to which the catalog
  /// no longer assigns a replica, cannot report any and does not count.
  private boolean mayHaveUnreportedWrites(NodeId node, Raft raft) {
    Move move = descriptor.peers().move();
    return canLose
        && descriptor.participants().contains(node)
        && raft.members().latest().members().isVoter(node)
        && !raft.hasJoined(node)
        && (move == null || !move.lost() || !move.from().equals(node));
  }

  /// Returns the next membership change, or null if the membership matches the target.
  private RaftEvent.@Nullable ChangeMember nextChange(Membership current) {
    Membership target = targetMembership(current);
    List<NodeId> all = new ArrayList<>(target.voters());
    all.addAll(target.learners());
    for (NodeId node : all) {
      if (!current.isMember(node)) {
        return new RaftEvent.ChangeMember(node, MemberRole.LEARNER);
      }
    }
    NodeId outgoing = current.outgoing();
    if (outgoing != null && !target.isVoter(outgoing)) {
      return new RaftEvent.ChangeMember(outgoing, target.roleOf(outgoing));
    }
    for (NodeId node : target.voters()) {
      if (!current.isVoter(node)) {
        return new RaftEvent.ChangeMember(node, MemberRole.VOTER, replaced(current, target));
      }
    }
    for (NodeId node : current.voters()) {
      if (!target.isVoter(node)) {
        return new RaftEvent.ChangeMember(node, target.roleOf(node));
      }
    }
    for (NodeId node : current.learners()) {
      if (!target.isMember(node)) {
        return new RaftEvent.ChangeMember(node, MemberRole.NONE);
      }
    }
    return null;
  }

  /// Returns the voter to demote in the same membership change that promotes a learner, or null if
  /// there is none. Always null before cluster version 0.6, because release 0.5.0 cannot swap two
  /// voters in one change.
  private @Nullable NodeId replaced(Membership current, Membership target) {
    return host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        ? current.voters().stream().filter(node -> !target.isVoter(node)).findFirst().orElse(null)
        : null;
  }

  private void advanceMove(boolean revert) {
    long now = host.monotonicNanos();
    boolean isDue =
        suggestedNanos == Long.MIN_VALUE || RESEND_NANOS.isReachedBy(now - suggestedNanos);
    if (descriptor.peers().move() != null && isDue) {
      suggestedNanos = now;
      host.suggest(new CatalogChange.AdvanceMove(descriptor.id(), descriptor.stage(), revert));
    }
  }

  /// Logs a membership change that Raft has rejected, if an operator may have to intervene. Most
  /// rejections are transient, and are not logged.
  void refused(NodeId node, ChangeRefusal reason) {
    boolean needsOperator =
        reason == ChangeRefusal.NO_LIVE_MAJORITY || reason == ChangeRefusal.TOO_MANY;
    if (needsOperator) {
      reportBlocked(node, reason.text());
    }
  }

  private void reportBlocked(NodeId node, String reason) {
    if (!reason.equals(reportedReason)) {
      reportedReason = reason;
      host.event(
          LogLine.of(
              "member-change-waits", "partition", descriptor.id(), "node", node, "reason", reason));
    }
  }

  void close() {
    closed = true;
    if (timer != null) {
      timer.cancel();
    }
  }
}
