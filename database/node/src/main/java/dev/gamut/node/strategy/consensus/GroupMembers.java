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
import dev.gamut.model.SiteTolerance;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.message.MemberLists;
import dev.gamut.replication.raft.message.Membership;
import dev.gamut.replication.raft.message.Membership.MemberRole;
import dev.gamut.replication.raft.message.RaftEffect.ChangeRefusal;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.Role;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Brings the members of a group under Raft to those that the catalog wants, while this replica
/// leads: one node at a time, learners first (Raft §4.2.1), and a voter leaves only once the one
/// that takes its place votes. Then it tells the catalog, which until then gives both a replica.
///
/// Where writes are acknowledged before they are committed, a replica that is not reached may be
/// all that has some. It stays until it has told, unless people have given it up for lost.
///
/// It looks at what is wanted and what is in the log each time anew. So it does not matter who led
/// before, or whether a move was given up in between.
final class GroupMembers {
  private static final Limit LOOK_NANOS =
      new Limit("consensus.membership-interval", ofMillis(50), ofMillis(10), ofMillis(300));

  /// A suggestion may be lost; it is made again until the catalog has gone on.
  private static final Limit SUGGEST_NANOS =
      new Limit("consensus.move-resend", ofMillis(500), ofMillis(50), ofMillis(200));

  /// So long a node that leaves the cluster stays in the catalog's group, to hear that it has left.
  private static final long FAREWELL_NANOS = 500_000_000L;

  /// So long a node that is to leave the cluster is kept from voting until it has.
  private static final long RELEASED_NANOS = 10_000_000_000L;

  private static final String HOLDS_MORE =
      "it may have acknowledged writes that no other replica has: start it, or declare it lost";

  private final ReplicaHost host;
  private final int votersMax;

  /// Whether writes are acknowledged before they are committed.
  private final boolean canLose;

  private final Consumer<RaftEvent> step;

  /// Lets another replica lead.
  private final Runnable resign;

  private PartitionDescriptor descriptor;
  private Loop.@Nullable Timer timer;
  private long suggestedNanos = Long.MIN_VALUE;
  private long notBeforeNanos = Long.MIN_VALUE;

  /// The last node that was to leave the cluster, and until when it gets no vote.
  private @Nullable NodeId released;

  private long releasedUntilNanos;

  /// Why the last change was refused, as far as people were told.
  private @Nullable String told;

  private boolean closed;

  GroupMembers(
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

  /// Those of whom the first so many vote.
  static Membership of(List<NodeId> replicas, int votersMax) {
    int voters = Math.min(votersMax, replicas.size());
    return new Membership(replicas.subList(0, voters), replicas.subList(voters, replicas.size()));
  }

  private Membership wanted(Membership now) {
    List<NodeId> replicas = new ArrayList<>(descriptor.replicas());
    Move move = descriptor.peers().move();
    if (move != null && (move.stage() == Move.Stage.JOINING || isTooLateToWithdraw(now))) {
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
      // The descriptor does not follow the catalog yet.
      return of(replicas, votersMax);
    }
    List<NodeId> voters = SiteTolerance.catalogVoters(catalog, members);
    return new Membership(
        voters, replicas.stream().filter(node -> !voters.contains(node)).toList());
  }

  /// Whether a move was given up only after the new replica had taken the place of one that is
  /// lost. That one cannot come back, so the new one stays.
  private boolean isTooLateToWithdraw(Membership now) {
    Move move = descriptor.peers().move();
    return move != null
        && move.stage() == Move.Stage.WITHDRAWING
        && move.lost()
        && now.isVoter(move.to())
        && !now.isVoter(move.from());
  }

  /// Takes the vote from a node that is to leave, see
  /// [dev.gamut.node.strategy.replica.Replica#release]. The last voter has nobody to leave it to.
  boolean release(NodeId leaving, Raft raft) {
    released = leaving;
    releasedUntilNanos = host.monotonicNanos() + RELEASED_NANOS;
    MemberLists lists = raft.members();
    boolean votes =
        lists.latest().members().isVoter(leaving) || lists.committed().members().isVoter(leaving);
    if (!votes || lists.latest().members().size() == 1) {
      return true;
    }
    proceed(raft);
    return false;
  }

  /// The catalog describes the partition anew.
  void reconfigure(PartitionDescriptor next, Raft raft) {
    descriptor = next;
    if (next.id().equals(PartitionId.CATALOG)) {
      notBeforeNanos = host.monotonicNanos() + FAREWELL_NANOS;
    }
    suggestedNanos = Long.MIN_VALUE;
    told = null;
    proceed(raft);
  }

  /// Takes the next step, if there is one, and sees to it that the one after it is taken. Whoever
  /// does not lead may come to.
  void proceed(Raft raft) {
    if (closed || (descriptor.peers().move() == null && isSettled(raft))) {
      return;
    }
    if (raft.role() == Role.LEADER) {
      host.ifCatalogIsNewest(() -> lead(raft));
    }
    if (timer == null) {
      timer =
          host.loop()
              .schedule(
                  host.monotonicNanos() + LOOK_NANOS.get(),
                  () -> {
                    timer = null;
                    proceed(raft);
                  });
    }
  }

  private boolean isSettled(Raft raft) {
    MemberLists lists = raft.members();
    return lists.pending() == null && next(lists.latest().members()) == null;
  }

  /// Only with the newest catalog: a leader that is cut off from that would take back what others
  /// have changed since.
  private void lead(Raft raft) {
    MemberLists lists = raft.members();
    boolean leads = !closed && raft.role() == Role.LEADER;
    boolean isPending = lists.pending() != null && !Defect.COMPLETE_MOVE_BEFORE_COMMIT.isPlanted();
    if (!leads || isPending || host.monotonicNanos() < notBeforeNanos) {
      return;
    }
    Membership now = lists.latest().members();
    RaftEvent.ChangeMember next = next(now);
    if (next == null) {
      suggest(isTooLateToWithdraw(now));
    } else if (next.node().equals(host.self())) {
      resign.run();
    } else if (next.role() != MemberRole.VOTER && mayHoldMore(next.node(), raft)) {
      tell(next.node(), HOLDS_MORE);
    } else if (!wouldRemainCrowded(now, next)) {
      step.accept(next);
    }
  }

  /// Three sites can have three or five catalog voters, but one of them has half of four. The
  /// fourth is therefore promoted only if the fifth can follow.
  private boolean wouldRemainCrowded(Membership now, RaftEvent.ChangeMember next) {
    if (!descriptor.id().equals(PartitionId.CATALOG) || next.role() != MemberRole.VOTER) {
      return false;
    }
    List<NodeId> wanted = wanted(now).voters();
    return wanted.containsAll(now.voters())
        && SiteTolerance.crowded(host.catalog(), now.voters()).isEmpty()
        && wanted.stream().anyMatch(node -> !now.isVoter(node) && host.isUnreachable(node));
  }

  /// Where the catalog has no replica any more, nobody is left to tell.
  private boolean mayHoldMore(NodeId node, Raft raft) {
    Move move = descriptor.peers().move();
    return canLose
        && descriptor.participants().contains(node)
        && raft.members().latest().members().isVoter(node)
        && !raft.hasJoined(node)
        && (move == null || !move.lost() || !move.from().equals(node));
  }

  /// The change that comes next; null when the members are those that are wanted.
  private RaftEvent.@Nullable ChangeMember next(Membership now) {
    Membership wanted = wanted(now);
    List<NodeId> all = new ArrayList<>(wanted.voters());
    all.addAll(wanted.learners());
    for (NodeId node : all) {
      if (!now.isMember(node)) {
        return new RaftEvent.ChangeMember(node, MemberRole.LEARNER);
      }
    }
    NodeId outgoing = now.outgoing();
    if (outgoing != null && !wanted.isVoter(outgoing)) {
      return new RaftEvent.ChangeMember(outgoing, wanted.roleOf(outgoing));
    }
    for (NodeId node : wanted.voters()) {
      if (!now.isVoter(node)) {
        return new RaftEvent.ChangeMember(node, MemberRole.VOTER, replaced(now, wanted));
      }
    }
    for (NodeId node : now.voters()) {
      if (!wanted.isVoter(node)) {
        return new RaftEvent.ChangeMember(node, wanted.roleOf(node));
      }
    }
    for (NodeId node : now.learners()) {
      if (!wanted.isMember(node)) {
        return new RaftEvent.ChangeMember(node, MemberRole.NONE);
      }
    }
    return null;
  }

  /// Returns the voter that a promotion replaces, or null. Release 0.5.0 has no joint
  /// configurations.
  private @Nullable NodeId replaced(Membership now, Membership wanted) {
    return host.clusterVersion().isAtLeast(ClusterVersion.V0_6)
        ? now.voters().stream().filter(node -> !wanted.isVoter(node)).findFirst().orElse(null)
        : null;
  }

  private void suggest(boolean back) {
    long now = host.monotonicNanos();
    boolean isDue =
        suggestedNanos == Long.MIN_VALUE || SUGGEST_NANOS.isReachedBy(now - suggestedNanos);
    if (descriptor.peers().move() != null && isDue) {
      suggestedNanos = now;
      host.suggest(new CatalogChange.AdvanceMove(descriptor.id(), descriptor.stage(), back));
    }
  }

  /// Most refusals pass within a moment. People are told of those that may need them.
  void refused(NodeId node, ChangeRefusal reason) {
    boolean needsPeople =
        reason == ChangeRefusal.NO_LIVE_MAJORITY || reason == ChangeRefusal.TOO_MANY;
    if (needsPeople) {
      tell(node, reason.text());
    }
  }

  private void tell(NodeId node, String reason) {
    if (!reason.equals(told)) {
      told = reason;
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
