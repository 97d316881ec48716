package dev.gamut.replication.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.replication.leaderless.message.Continuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Replicates the writes that this replica coordinates, from when they are locally durable until a
/// quorum has stored them or they time out. A replica that misses a write fetches it later.
///
/// Quorums are counted among the replicas of the local site. A write is sent once to each
/// responsive replica in another site. With sloppy quorums, handoff nodes also receive a write, and
/// count toward its quorum, if it has waited too long for replicas or too few are reachable.
///
/// Under load, an overdue write is usually still in a replica's queue, and a second copy would only
/// lengthen that queue. As in TCP (RFC 8985), a write therefore counts as lost when the replica has
/// acknowledged a later one. The newest writes have no later ones, and are retransmitted as probes.
final class WriteCoordinator {
  private static final Limit PROBE_WRITES = new Limit("leaderless.probe-writes", 32, 1, 2);

  private static final RarePath EARLY_RESEND = new RarePath("leaderless.write-resend");

  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final LeaderlessConfig config;
  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private final WriteDeduplication deduplication;
  private final Map<NodeId, Long> highestAcknowledgedIds = new HashMap<>();
  private long latestId;

  private static final class Pending {
    final Continuation.Write of;
    final Write write;
    final List<NodeId> stored = new ArrayList<>(3);

    /// Whether handoff nodes count toward the quorum.
    boolean handoffNodes;

    long resendNanos;

    /// The id of the latest write at the time this one was last sent.
    long latestIdWhenSent;

    Pending(Continuation.Write of, Write write) {
      this.of = of;
      this.write = write;
    }
  }

  WriteCoordinator(LeaderlessState state, WriteDeduplication deduplication) {
    this.state = state;
    this.replicaSet = state.start().replicaSet();
    this.config = state.start().config();
    this.deduplication = deduplication;
  }

  /// Starts to replicate a write that is durable and applied locally.
  void begin(Continuation.Write of, Write write) {
    long id = state.nextId();
    Pending begun = new Pending(of, write);
    latestId = id;
    begun.latestIdWhenSent = id;
    begun.stored.add(replicaSet.self());
    for (NodeId replica : replicaSet.others()) {
      if (!replicaSet.isFar(replica) || !state.unresponsive().isAway(replica)) {
        state.send(replica, new LeaderlessMessage.WriteRequest(id, write));
      }
    }
    if (replicaSet.canHandOff() && reachableReplicas() < of.quorum()) {
      useHandoffNode(id, begun);
    }
    if (isDone(begun)) {
      return;
    }
    boolean patient = begun.handoffNodes || !replicaSet.canHandOff();
    long waitNanos = patient ? config.resendNanos() : config.standInNanos();
    begun.resendNanos = state.nowNanos() + (EARLY_RESEND.isTaken() ? 1 : waitNanos);
    pending.put(id, begun);
    state.ensure(LeaderlessTimer.WRITES, Math.min(begun.resendNanos, of.deadlineNanos()));
  }

  int pendingWrites() {
    return pending.size();
  }

  private int reachableReplicas() {
    int present = replicaSet.isReplica() ? 1 : 0;
    for (NodeId replica : replicaSet.nearOthers()) {
      present += state.unresponsive().isAway(replica) ? 0 : 1;
    }
    return present;
  }

  /// Counts handoff nodes toward the write's quorum, and sends it to those that do not have it.
  private void useHandoffNode(long id, Pending one) {
    one.handoffNodes = true;
    for (NodeId fallback : replicaSet.handoffNodes()) {
      if (!one.stored.contains(fallback)) {
        state.send(fallback, new LeaderlessMessage.WriteRequest(id, one.write));
      }
    }
  }

  void stored(NodeId from, long id) {
    highestAcknowledgedIds.merge(from, id, Math::max);
    Pending one = pending.get(id);
    boolean again = one != null && one.stored.contains(from);
    DefensiveBranch.DUPLICATE_ACKNOWLEDGMENT_IGNORED.takenIf(again);
    if (one != null && !again) {
      one.stored.add(from);
      if (isDone(one)) {
        pending.remove(id);
      }
    }
  }

  private boolean isDone(Pending one) {
    if (!replicaSet.isQuorum(one.stored, one.of.quorum(), one.handoffNodes)
        || deduplication.lookups().leases.isHeld(one.write.sibling().name(), one.stored)) {
      return false;
    }
    List<NodeId> counted = replicaSet.counted(one.stored, one.handoffNodes);
    Version found = one.of.found();
    Version version = found.equals(Version.NONE) ? one.write.sibling().version() : found;
    state.add(new LeaderlessEffect.Written(one.of.call(), version, counted));
    return true;
  }

  /// Stops waiting for a replica whose process has exited, if handoff nodes may stand in for it.
  void ended(NodeId peer) {
    state.unresponsive().unresponsive(peer);
    for (Pending one : pending.values()) {
      if (replicaSet.canHandOff() && !one.handoffNodes && !one.stored.contains(peer)) {
        one.resendNanos = state.nowNanos();
      }
    }
    timerFired();
  }

  void askAgain() {
    pending.values().forEach(one -> one.resendNanos = state.nowNanos());
    checkPending(pending.size());
  }

  void timerFired() {
    checkPending(PROBE_WRITES.getInt());
  }

  /// @param probes how many of the newest writes are retransmitted even if they do not seem lost
  private void checkPending(int probes) {
    long next = Long.MAX_VALUE;
    int newer = pending.size();
    Iterator<Map.Entry<Long, Pending>> all = pending.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<Long, Pending> entry = all.next();
      Pending one = entry.getValue();
      newer--;
      if (state.nowNanos() >= one.of.deadlineNanos()) {
        all.remove();
        deduplication.doubt(one.write.encodedKey(), one.write.sibling());
        state.add(new LeaderlessEffect.WriteUnknown(one.of.call(), List.copyOf(one.stored)));
        continue;
      }
      if (state.nowNanos() >= one.resendNanos) {
        resend(entry.getKey(), one, newer < probes);
        if (isDone(one)) {
          all.remove();
          continue;
        }
      }
      next = Math.min(next, Math.min(one.resendNanos, one.of.deadlineNanos()));
    }
    if (next != Long.MAX_VALUE) {
      state.ensure(LeaderlessTimer.WRITES, next);
    }
  }

  private void resend(long id, Pending one, boolean isProbe) {
    one.resendNanos = state.nowNanos() + config.resendNanos();
    boolean isSent = isProbe || isLost(one);
    if (isSent) {
      one.latestIdWhenSent = latestId;
    }
    for (NodeId replica : replicaSet.nearOthers()) {
      if (!one.stored.contains(replica)) {
        state.unresponsive().unresponsive(replica);
        if (isSent) {
          state.send(replica, new LeaderlessMessage.WriteRequest(id, one.write));
        }
      }
    }
    if (replicaSet.canHandOff() && (isSent || !one.handoffNodes)) {
      useHandoffNode(id, one);
    }
  }

  private boolean isLost(Pending one) {
    return isSkipped(one, replicaSet.nearOthers())
        || (one.handoffNodes && isSkipped(one, replicaSet.handoffNodes()));
  }

  /// Returns whether one of the nodes has acknowledged a later write, but not this one.
  private boolean isSkipped(Pending one, List<NodeId> nodes) {
    for (NodeId node : nodes) {
      if (!one.stored.contains(node)
          && highestAcknowledgedIds.getOrDefault(node, Long.MIN_VALUE) > one.latestIdWhenSent) {
        return true;
      }
    }
    return false;
  }
}
