package dev.gamut.replication.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.DefensiveBranch;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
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
///
/// By default, a write is overdue after 100 ms, and the 32 newest are probes. A site that has been
/// unresponsive for ten seconds is sent no writes.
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
    final LeaderlessContinuation.Write request;
    final Write write;
    final List<NodeId> stored = new ArrayList<>(3);

    /// Whether handoff nodes count toward the quorum.
    boolean handoffNodes;

    long resendNanos;

    /// The id of the latest write at the time this one was last sent.
    long latestIdWhenSent;

    Pending(LeaderlessContinuation.Write request, Write write) {
      this.request = request;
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
  void start(LeaderlessContinuation.Write request, Write write) {
    long id = state.nextId();
    Pending started = new Pending(request, write);
    latestId = id;
    started.latestIdWhenSent = id;
    started.stored.add(replicaSet.self());
    for (NodeId replica : replicaSet.others()) {
      if (!replicaSet.isFar(replica) || !state.unresponsive().isAway(replica)) {
        state.send(replica, new LeaderlessMessage.WriteRequest(id, write));
      }
    }
    if (replicaSet.canHandOff() && reachableReplicas() < request.quorum()) {
      useHandoffNode(id, started);
    }
    if (isDone(started)) {
      return;
    }
    boolean patient = started.handoffNodes || !replicaSet.canHandOff();
    long waitNanos = patient ? config.resendNanos() : config.standInNanos();
    started.resendNanos = state.nowNanos() + (EARLY_RESEND.isTaken() ? 1 : waitNanos);
    pending.put(id, started);
    state.ensure(LeaderlessTimer.WRITES, Math.min(started.resendNanos, request.deadlineNanos()));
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
  private void useHandoffNode(long id, Pending pendingWrite) {
    pendingWrite.handoffNodes = true;
    for (NodeId fallback : replicaSet.handoffNodes()) {
      if (!pendingWrite.stored.contains(fallback)) {
        state.send(fallback, new LeaderlessMessage.WriteRequest(id, pendingWrite.write));
      }
    }
  }

  void stored(NodeId from, long id) {
    highestAcknowledgedIds.merge(from, id, Math::max);
    Pending pendingWrite = pending.get(id);
    boolean again = pendingWrite != null && pendingWrite.stored.contains(from);
    DefensiveBranch.DUPLICATE_ACKNOWLEDGMENT_IGNORED.takenIf(again);
    if (pendingWrite != null && !again) {
      pendingWrite.stored.add(from);
      if (isDone(pendingWrite)) {
        pending.remove(id);
      }
    }
  }

  private boolean isDone(Pending pendingWrite) {
    if (!replicaSet.isQuorum(
            pendingWrite.stored, pendingWrite.request.quorum(), pendingWrite.handoffNodes)
        || deduplication
            .lookups()
            .leases
            .isHeld(pendingWrite.write.sibling().name(), pendingWrite.stored)) {
      return false;
    }
    List<NodeId> counted = replicaSet.counted(pendingWrite.stored, pendingWrite.handoffNodes);
    Version found = pendingWrite.request.found();
    Version version = found.equals(Version.NONE) ? pendingWrite.write.sibling().version() : found;
    state.add(new LeaderlessEffect.Written(pendingWrite.request.call(), version, counted));
    return true;
  }

  /// Stops waiting for a replica whose process has exited, if handoff nodes may stand in for it.
  void peerExited(NodeId peer) {
    state.unresponsive().unresponsive(peer);
    for (Pending pendingWrite : pending.values()) {
      if (replicaSet.canHandOff()
          && !pendingWrite.handoffNodes
          && !pendingWrite.stored.contains(peer)) {
        pendingWrite.resendNanos = state.nowNanos();
      }
    }
    timerFired();
  }

  void resendPending() {
    pending.values().forEach(pendingWrite -> pendingWrite.resendNanos = state.nowNanos());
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
      Pending pendingWrite = entry.getValue();
      newer--;
      if (state.nowNanos() >= pendingWrite.request.deadlineNanos()) {
        all.remove();
        deduplication.doubt(pendingWrite.write.encodedKey(), pendingWrite.write.sibling());
        state.add(
            new LeaderlessEffect.WriteUnknown(
                pendingWrite.request.call(), List.copyOf(pendingWrite.stored)));
        continue;
      }
      if (state.nowNanos() >= pendingWrite.resendNanos) {
        resend(entry.getKey(), pendingWrite, newer < probes);
        if (isDone(pendingWrite)) {
          all.remove();
          continue;
        }
      }
      next =
          Math.min(next, Math.min(pendingWrite.resendNanos, pendingWrite.request.deadlineNanos()));
    }
    if (next != Long.MAX_VALUE) {
      state.ensure(LeaderlessTimer.WRITES, next);
    }
  }

  private void resend(long id, Pending pendingWrite, boolean isProbe) {
    pendingWrite.resendNanos = state.nowNanos() + config.resendNanos();
    boolean isSent = isProbe || isLost(pendingWrite);
    if (isSent) {
      pendingWrite.latestIdWhenSent = latestId;
    }
    for (NodeId replica : replicaSet.nearOthers()) {
      if (!pendingWrite.stored.contains(replica)) {
        state.unresponsive().unresponsive(replica);
        if (isSent) {
          state.send(replica, new LeaderlessMessage.WriteRequest(id, pendingWrite.write));
        }
      }
    }
    if (replicaSet.canHandOff() && (isSent || !pendingWrite.handoffNodes)) {
      useHandoffNode(id, pendingWrite);
    }
  }

  private boolean isLost(Pending pendingWrite) {
    return isSkipped(pendingWrite, replicaSet.nearOthers())
        || (pendingWrite.handoffNodes && isSkipped(pendingWrite, replicaSet.handoffNodes()));
  }

  /// Returns whether one of the nodes has acknowledged a later write, but not this one.
  private boolean isSkipped(Pending pendingWrite, List<NodeId> nodes) {
    for (NodeId node : nodes) {
      if (!pendingWrite.stored.contains(node)
          && highestAcknowledgedIds.getOrDefault(node, Long.MIN_VALUE)
              > pendingWrite.latestIdWhenSent) {
        return true;
      }
    }
    return false;
  }
}
