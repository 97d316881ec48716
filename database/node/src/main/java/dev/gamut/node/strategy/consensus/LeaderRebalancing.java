package dev.gamut.node.strategy.consensus;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.admission.StorePressure;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.FollowerStatus;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftRole;
import dev.gamut.wire.NodeStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Decides when a Raft leader transfers its leadership. Leadership returns to the preferred replica
/// (the partition's first) once that replica is reachable and up to date, and no snapshot is being
/// sent. A leader whose store is about to stall, or whose disk is full, transfers leadership to a
/// replica that can accept writes. A full disk causes a transfer only if a quorum has free space.
///
/// If the table has a home site, the replicas in that site are preferred instead
/// ([HomeLeadership]), also as successors. While none of them is fit, leadership stays where it is.
///
/// A target that fails to become leader may be able to reach only this leader, and constant retries
/// would keep deposing a healthy leader. Each failed attempt therefore doubles the backoff.
final class LeaderRebalancing {
  private static final long CONTACT_NANOS_MAX = 500_000_000L;

  /// A follower that has not responded for this long is not counted when the leader checks whether
  /// a majority of the voters has free disk space.
  private static final long SILENCE_NANOS = 2_000_000_000L;

  private static final Limit LAG_MAX = new Limit("consensus.transfer-lag", 1_000, 10, 30);
  private static final int CAMPAIGNS = 8;
  private static final long CAMPAIGN_INTERVAL_NANOS_MIN = 10_000_000L;
  private static final long SAMPLE_NANOS_MIN = 100_000_000L;
  private static final long BACKOFF_NANOS_MIN = 1_000_000_000L;

  /// How long a leader that has taken over from the preferred replica waits before it returns
  /// leadership to that replica, which may have resigned because its node is about to stop.
  private static final long RESIGNING_NANOS = 2_000_000_000L;

  /// The initial delay before a leader that is handing over its leadership tries another follower,
  /// after the previous one failed to take over.
  private static final long RESIGN_BACKOFF_NANOS_MIN = 250_000_000L;

  /// How long an operator's choice of leader remains valid if it does not take effect.
  private static final long CHOICE_NANOS = 10_000_000_000L;

  private static final long BACKOFF_NANOS_MAX = 64 * BACKOFF_NANOS_MIN;

  private final ReplicaHost host;
  private final NodeId self;
  private final StorePressure pressure;
  private final HomeLeadership home;
  private PartitionDescriptor descriptor;
  private NodeId preferred;
  private @Nullable NodeId chosen;
  private long chosenNanos;
  private long backoffNanos = BACKOFF_NANOS_MIN;
  private long notBeforeNanos = Long.MIN_VALUE;
  private @Nullable NodeId lastLeader;

  /// The follower to which this leader last tried to hand over leadership when resigning, and the
  /// term of that attempt.
  private @Nullable NodeId successor;

  private long successorTerm;
  private long resignBackoffNanos = RESIGN_BACKOFF_NANOS_MIN;
  private long resignNotBeforeNanos = Long.MIN_VALUE;

  /// The number of transfers to the home site since one succeeded. Retries rotate among its nodes.
  private int homeAttempts;

  /// The entries that this leader appends during one round trip, by which even a follower that
  /// keeps up trails it. Estimated from the growth of the log since the previous sample.
  private long entriesInFlight;

  private long sampledIndex;
  private long sampledNanos;

  LeaderRebalancing(ReplicaHost host, PartitionDescriptor descriptor) {
    this.host = host;
    this.self = host.self();
    this.pressure = host.backpressure().pressure();
    this.descriptor = descriptor;
    this.preferred = descriptor.replicas().getFirst();
    this.home = new HomeLeadership(self);
    followHomeSite();
  }

  /// Updates the preferred leader after the replica set has changed.
  void reconfigure(PartitionDescriptor descriptor) {
    this.descriptor = descriptor;
    preferred = descriptor.replicas().getFirst();
    followHomeSite();
  }

  private void followHomeSite() {
    if (home.update(host.homeSite(), descriptor)) {
      chosen = null;
      resetBackoff();
    }
  }

  private void resetBackoff() {
    backoffNanos = BACKOFF_NANOS_MIN;
    notBeforeNanos = Long.MIN_VALUE;
    homeAttempts = 0;
  }

  /// Returns whether this replica should lead when all replicas are fit.
  boolean isFirstChoice() {
    return home.applies() ? home.rank(self) == 0 : preferred.equals(self);
  }

  /// Returns whether a node is the best leader, or a better one than this replica.
  private boolean isPreferred(@Nullable NodeId node) {
    return (node != null && home.applies())
        ? home.rank(node) < Math.max(1, home.rank(self))
        : preferred.equals(node);
  }

  /// Campaigns before the other followers if a failed peer was the leader, and this is the next
  /// replica in the home site. Call this after Raft has processed the failure.
  ///
  /// Distant followers notice the failure later, and reject pre-votes until then. The pre-vote is
  /// therefore repeated, so that one arrives before their own election timers expire.
  void peerFailed(NodeId peer, Raft raft, Consumer<RaftEvent> step) {
    if (!peer.equals(lastLeader) || raft.leader() != null || !home.isNextAfter(peer)) {
      return;
    }
    long term = raft.term();
    Runnable campaign =
        () -> {
          if (raft.term() == term && raft.leader() == null && raft.role() != RaftRole.CANDIDATE) {
            step.accept(new RaftEvent.Campaign());
          }
        };
    long intervalNanos = host.withRoundTrips(0, 1) / 3 + CAMPAIGN_INTERVAL_NANOS_MIN;
    for (int i = 0; i < CAMPAIGNS; i++) {
      host.loop().schedule(host.monotonicNanos() + i * intervalNanos, campaign);
    }
  }

  /// Reports whether this replica leads outside the home site by an operator's choice.
  void addFigures(Map<String, Long> figures) {
    if (home.isAway() && self.equals(chosen) && self.equals(lastLeader)) {
      figures.put(NodeStatus.chosenLeaderFigure(descriptor.id()), 1L);
    }
  }

  /// Records an operator's choice of leader, which overrides the preferred replica and the home
  /// site. It ends when the chosen replica loses leadership to another, or the home site changes.
  /// It cannot be permanent, because nodes forget it on restart, and would then disagree about who
  /// should lead.
  void choose(NodeId leader, long nowNanos) {
    followHomeSite();
    if (!leader.equals(chosen)) {
      resetBackoff();
    }
    chosen = leader;
    chosenNanos = nowNanos;
  }

  /// Returns the operator's choice of leader while it is valid, and otherwise null.
  private @Nullable NodeId choice(long nowNanos) {
    NodeId choice = chosen;
    boolean isDue = choice != null && nowNanos - chosenNanos < CHOICE_NANOS;
    return choice != null && (isDue || choice.equals(lastLeader)) ? choice : null;
  }

  /// Records a leader change; `leader` is null if no leader is known.
  void leaderChanged(@Nullable NodeId leader, long nowNanos) {
    if (leader != null
        && !leader.equals(chosen)
        && lastLeader != null
        && lastLeader.equals(chosen)) {
      chosen = null;
    }
    if (self.equals(leader) && isPreferred(lastLeader)) {
      // If the preferred replica is moving off its node, this leader needs several round trips to
      // demote it, and must not return leadership to it before then.
      notBeforeNanos = Math.max(notBeforeNanos, nowNanos + host.withRoundTrips(RESIGNING_NANOS, 8));
    }
    if (leader != null && !leader.equals(lastLeader)) {
      home.leaderChanged(lastLeader, leader, nowNanos);
    }
    lastLeader = leader == null ? lastLeader : leader;
    if (leader != null && !self.equals(leader)) {
      resignBackoffNanos = RESIGN_BACKOFF_NANOS_MIN;
      resignNotBeforeNanos = Long.MIN_VALUE;
      successor = leader.equals(successor) ? null : successor;
    }
    // Reset the backoff once the preferred replica leads, unless an operator has chosen another
    // leader: the transfer to that one has then failed.
    NodeId choice = choice(nowNanos);
    if (isPreferred(leader) && (choice == null || choice.equals(leader))) {
      resetBackoff();
    }
  }

  /// Starts a leadership transfer if one is due.
  void runMaintenance(Raft raft, long nowNanos, Consumer<RaftEvent> step) {
    followHomeSite();
    sampleLog(raft, nowNanos);
    if (pressure.isLagging() || (pressure.isReadOnly(self) && !needsFullDisk(raft, nowNanos))) {
      resign(raft, nowNanos, pressure::isKeepingUp, step);
      return;
    }
    NodeId target = dueTarget(raft, nowNanos);
    if (target != null) {
      step.accept(new RaftEvent.TransferLeadership(target));
    }
  }

  private void sampleLog(Raft raft, long nowNanos) {
    long elapsedNanos = nowNanos - sampledNanos;
    if (sampledIndex == 0 || elapsedNanos >= SAMPLE_NANOS_MIN) {
      double roundTrips = (double) host.withRoundTrips(0, 1) / Math.max(1, elapsedNanos);
      long appended = sampledIndex == 0 ? 0 : Math.max(0, raft.lastIndex() - sampledIndex);
      entriesInFlight = (long) (appended * roundTrips);
      sampledIndex = raft.role() == RaftRole.LEADER ? raft.lastIndex() : 0;
      sampledNanos = nowNanos;
    }
  }

  /// Returns whether this replica is the leader, and can reach a majority only by counting a voter
  /// that is read-only because its disk is full.
  boolean needsFullDisk(Raft raft, long nowNanos) {
    if (!pressure.isAnyReadOnly() || raft.role() != RaftRole.LEADER) {
      return false;
    }
    List<NodeId> voters = raft.members().latest().members().voters();
    long withSpace =
        Stream.concat(
                Stream.of(self),
                raft.followers().stream()
                    .filter(follower -> nowNanos - follower.lastContactNanos() < SILENCE_NANOS)
                    .map(FollowerStatus::node))
            .filter(node -> voters.contains(node) && !pressure.isReadOnly(node))
            .count();
    return withSpace <= voters.size() / 2 && voters.stream().anyMatch(pressure::isReadOnly);
  }

  /// Transfers leadership because this node is about to stop or leave. Call this repeatedly: the
  /// transfer takes a round trip, and the target may have to catch up first. A target from an
  /// earlier term has failed to win its election, so the next follower is tried after a backoff.
  ///
  /// @return whether this replica is still the leader and has an eligible successor
  boolean resign(Raft raft, long nowNanos, Consumer<RaftEvent> step) {
    return resign(raft, nowNanos, node -> !pressure.isStopping(node), step);
  }

  @CanIgnoreReturnValue
  private boolean resign(
      Raft raft, long nowNanos, Predicate<NodeId> isEligible, Consumer<RaftEvent> step) {
    if (raft.role() != RaftRole.LEADER) {
      return false;
    }
    List<NodeId> ready =
        raft.followers().stream()
            .filter(follower -> follower.voter() && isReady(raft, follower, nowNanos))
            .map(FollowerStatus::node)
            .filter(isEligible)
            .sorted(Comparator.comparingInt(home::rank))
            .toList();
    if (ready.isEmpty()) {
      return false;
    }
    int successorIndex = successor == null ? -1 : ready.indexOf(successor);
    boolean isInProgress = successorIndex >= 0 && raft.term() == successorTerm;
    if (!isInProgress) {
      if (nowNanos < resignNotBeforeNanos) {
        return true;
      }
      successorIndex = (successorIndex + 1) % ready.size();
      successor = ready.get(successorIndex);
      successorTerm = raft.term();
      resignNotBeforeNanos = nowNanos + resignBackoffNanos;
      resignBackoffNanos = Math.min(2 * resignBackoffNanos, BACKOFF_NANOS_MAX);
    }
    step.accept(new RaftEvent.TransferLeadership(ready.get(successorIndex)));
    return raft.role() == RaftRole.LEADER;
  }

  private @Nullable NodeId dueTarget(Raft raft, long nowNanos) {
    if (raft.role() != RaftRole.LEADER) {
      return null;
    }
    Predicate<NodeId> isFit = node -> isFit(raft, node, nowNanos);
    NodeId choice = choice(nowNanos);
    List<NodeId> targets =
        choice == null && home.applies()
            ? home.targets(isFit, nowNanos)
            : Stream.of(choice == null ? preferred : choice).filter(isFit).toList();
    if (targets.isEmpty()
        || nowNanos < notBeforeNanos
        || (choice == null && isSendingSnapshot(raft))) {
      return null;
    }
    notBeforeNanos = nowNanos + backoffNanos;
    backoffNanos = Math.min(2 * backoffNanos, BACKOFF_NANOS_MAX);
    return targets.get(Math.floorMod(homeAttempts++, targets.size()));
  }

  /// Returns whether another replica could take over now.
  private boolean isFit(Raft raft, NodeId node, long nowNanos) {
    return !node.equals(self)
        && pressure.isKeepingUp(node)
        && raft.followers().stream()
            .anyMatch(
                each -> each.node().equals(node) && each.voter() && isReady(raft, each, nowNanos));
  }

  private static boolean isSendingSnapshot(Raft raft) {
    return raft.followers().stream()
        .anyMatch(each -> each.stage() == FollowerStatus.Stage.SNAPSHOT);
  }

  private boolean isReady(Raft raft, FollowerStatus follower, long nowNanos) {
    return nowNanos - follower.lastContactNanos() < CONTACT_NANOS_MAX
        && follower.stage() == FollowerStatus.Stage.REPLICATE
        && !LAG_MAX.isReachedBy(raft.lastIndex() - follower.matchIndex() - entriesInFlight);
  }
}
