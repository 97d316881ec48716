package dev.gamut.replication.leaderless;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.message.Continuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Executes the quorum reads that this replica coordinates. It reads its own item, and requests
/// only the dots from other replicas. It fetches the item from those whose dots differ. If a
/// replica is slow, it queries another one speculatively, within a small budget.
///
/// Quorums are counted among replicas. With sloppy quorums, handoff nodes are also queried, and
/// count, if a read has waited too long for replicas or too few are reachable.
final class ReadCoordinator {
  private static final RarePath FETCH_ITEM = new RarePath("leaderless.digest-mismatch");

  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final LeaderlessConfig config;
  private final LatencyTracker latencies;
  private final Map<Long, PendingRead> pending = new LinkedHashMap<>();
  private final ReadRepair repairing;

  /// A read in flight.
  private static final class PendingRead {
    final LeaderlessEvent.Get of;
    final long begunNanos;
    final List<NodeId> asked = new ArrayList<>(3);

    /// The dots that arrived before the local item was read, and have not been compared yet.
    final Map<NodeId, List<Dot>> early = new TreeMap<>();

    /// The nodes whose dots equal those of the local item.
    final List<NodeId> same = new ArrayList<>(3);

    /// The items of the nodes whose dots differ.
    final Map<NodeId, Item> different = new TreeMap<>();

    @Nullable Item own;

    /// Whether handoff nodes count toward the quorum.
    boolean handoffNodes;

    /// When to query another replica; [Long#MAX_VALUE] if no response is awaited.
    long nextNanos = Long.MAX_VALUE;

    PendingRead(LeaderlessEvent.Get of, long begunNanos) {
      this.of = of;
      this.begunNanos = begunNanos;
    }
  }

  ReadCoordinator(LeaderlessState state) {
    this.state = state;
    this.replicaSet = state.start().replicaSet();
    this.config = state.start().config();
    this.repairing = new ReadRepair(state);
    this.latencies = new LatencyTracker(replicaSet.othersThatCount(), config.speculateNanosMin());
  }

  void begin(LeaderlessEvent.Get get) {
    long id = state.nextId();
    PendingRead begun = new PendingRead(get, state.nowNanos());
    begun.asked.add(replicaSet.self());
    pending.put(id, begun);
    int others =
        replicaSet.isJoint() ? replicaSet.count() : get.quorum() - (replicaSet.isReplica() ? 1 : 0);
    if (others > 0) {
      begun.nextNanos = state.nowNanos() + latencies.speculativeRetryNanos();
      List<NodeId> asked = latencies.fastest(others, state.unresponsive());
      for (NodeId replica : asked) {
        ask(id, begun, replica);
      }
      if (asked.size() < others) {
        // The quorum needs a rebuilding replica.
        replicaSet.nearOthers().stream()
            .filter(node -> !asked.contains(node))
            .forEach(node -> ask(id, begun, node));
      }
      if (asked.size() < others || asked.stream().anyMatch(state.unresponsive()::isAway)) {
        useHandoffNode(id, begun);
      }
      state.ensure(LeaderlessTimer.READS, Math.min(begun.nextNanos, get.deadlineNanos()));
    }
    state.add(new LeaderlessEffect.ReadItem(get.encodedKey(), new Continuation.Read(id)));
  }

  boolean isBusy() {
    return !pending.isEmpty() || repairing.isBusy();
  }

  /// Counts handoff nodes toward the read's quorum and queries them, if quorums are sloppy.
  private void useHandoffNode(long id, PendingRead one) {
    if (replicaSet.canHandOff()) {
      one.handoffNodes = true;
      for (NodeId fallback : replicaSet.handoffNodes()) {
        if (!one.asked.contains(fallback)) {
          ask(id, one, fallback);
        }
      }
    }
  }

  private void ask(long id, PendingRead one, NodeId replica) {
    one.asked.add(replica);
    state.send(replica, new LeaderlessMessage.DigestRequest(id, one.of.encodedKey()));
  }

  void ownRead(long id, Item item) {
    PendingRead one = pending.get(id);
    if (one == null) {
      return;
    }
    one.own = item;
    one.early.forEach((from, dots) -> compare(id, one, from, dots));
    one.early.clear();
    finishIfDone(id, one);
  }

  void dotsAre(NodeId from, long id, List<Dot> dots) {
    PendingRead one = pending.get(id);
    if (one == null) {
      return;
    }
    latencies.answered(from, state.nowNanos() - one.begunNanos);
    if (one.own == null) {
      one.early.put(from, dots);
    } else {
      compare(id, one, from, dots);
      finishIfDone(id, one);
    }
  }

  private void compare(long id, PendingRead one, NodeId from, List<Dot> dots) {
    if (one.own == null || one.same.contains(from) || one.different.containsKey(from)) {
      return;
    }
    if (LeaderlessMessage.DigestResponse.of(one.own).equals(dots) && !FETCH_ITEM.isTaken()) {
      one.same.add(from);
    } else {
      state.send(from, new LeaderlessMessage.ItemRequest(id, one.of.encodedKey()));
    }
  }

  void itemIs(NodeId from, long id, Item item) {
    PendingRead one = pending.get(id);
    if (one != null && !one.same.contains(from)) {
      one.different.put(from, item);
      finishIfDone(id, one);
    }
  }

  private void finishIfDone(long id, PendingRead one) {
    Item own = one.own;
    int quorum = Defect.SKIP_READ_QUORUM.isPlanted() ? 1 : one.of.quorum();
    List<NodeId> answered = answered(one);
    if (own == null || !replicaSet.isQuorum(answered, quorum, one.handoffNodes)) {
      return;
    }
    List<NodeId> counted = replicaSet.counted(answered, one.handoffNodes);
    pending.remove(id);
    Item merged = own;
    for (Item item : one.different.values()) {
      merged = merged.merge(item);
    }
    LeaderlessEffect.Read answer =
        new LeaderlessEffect.Read(
            one.of.call(), state.start().rules().settle(merged), List.copyOf(one.asked), counted);
    if (one.different.isEmpty()) {
      state.add(answer);
    } else {
      repairing.begin(
          id, new ReadRepair.Found(one.of, own, one.same, one.different, merged, answer));
    }
  }

  private List<NodeId> answered(PendingRead one) {
    List<NodeId> answered = new ArrayList<>(one.asked.size());
    if (one.own != null) {
      answered.add(replicaSet.self());
    }
    answered.addAll(one.same);
    answered.addAll(one.different.keySet());
    return answered;
  }

  /// Queries the other replicas for each read that awaits a replica whose process has exited.
  void ended(NodeId peer) {
    for (Map.Entry<Long, PendingRead> each : List.copyOf(pending.entrySet())) {
      PendingRead one = each.getValue();
      if (one.asked.contains(peer) && !answered(one).contains(peer)) {
        askEverybody(each.getKey(), one);
        useHandoffNode(each.getKey(), one);
        finishIfDone(each.getKey(), one);
      }
    }
  }

  /// Restarts all reads in a new epoch. A replica that counts only from this epoch on, because it
  /// joined or was rebuilt, may have responded with incomplete data, or have lost that data since.
  void reconfigure() {
    latencies.reconfigure(replicaSet.othersThatCount());
    List<LeaderlessEvent.Get> all = new ArrayList<>();
    pending.values().forEach(one -> all.add(one.of));
    pending.clear();
    all.addAll(repairing.giveUp());
    all.forEach(get -> begin(get));
  }

  void askAgain() {
    for (Map.Entry<Long, PendingRead> each : List.copyOf(pending.entrySet())) {
      PendingRead one = each.getValue();
      askEverybody(each.getKey(), one);
      one.nextNanos = state.nowNanos() + config.resendNanos();
      finishIfDone(each.getKey(), one);
    }
    repairing.askAgain();
    timerFired();
  }

  void timerFired() {
    long next = Long.MAX_VALUE;
    List<Long> late = new ArrayList<>();
    Iterator<Map.Entry<Long, PendingRead>> all = pending.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<Long, PendingRead> entry = all.next();
      PendingRead one = entry.getValue();
      if (state.nowNanos() >= one.of.deadlineNanos()) {
        all.remove();
        state.add(
            new LeaderlessEffect.ReadFailed(
                one.of.call(), List.copyOf(one.asked), List.copyOf(answered(one))));
        continue;
      }
      if (state.nowNanos() >= one.nextNanos) {
        speculate(entry.getKey(), one);
        late.add(entry.getKey());
      }
      next = Math.min(next, Math.min(one.nextNanos, one.of.deadlineNanos()));
    }
    // Handoff nodes that have just started to count may already have responded.
    for (Long id : late) {
      PendingRead one = pending.get(id);
      if (one != null) {
        finishIfDone(id, one);
      }
    }
    if (next != Long.MAX_VALUE) {
      state.ensure(LeaderlessTimer.READS, next);
    }
    repairing.timerFired();
  }

  ReadRepair repairing() {
    return repairing;
  }

  /// Queries one more replica after a short delay, if the budget allows. After a longer delay,
  /// which indicates a failure, queries all of them.
  private void speculate(long id, PendingRead one) {
    long enough = replicaSet.canHandOff() ? config.standInNanos() : config.resendNanos();
    boolean wrong = state.nowNanos() - one.begunNanos >= enough;
    for (NodeId replica : one.asked) {
      if (!replica.equals(replicaSet.self()) && !answered(one).contains(replica)) {
        latencies.unresponsive(replica, state.nowNanos() - one.begunNanos);
        if (wrong) {
          state.unresponsive().unresponsive(replica);
        }
      }
    }
    if (wrong) {
      askEverybody(id, one);
      useHandoffNode(id, one);
    } else {
      NodeId further = latencies.further(one.asked);
      if (further != null) {
        ask(id, one, further);
      }
    }
    one.nextNanos =
        state.nowNanos()
            + (replicaSet.canHandOff() && !one.handoffNodes
                ? config.standInNanos()
                : config.resendNanos());
  }

  private void askEverybody(long id, PendingRead one) {
    List<NodeId> answered = answered(one);
    for (NodeId replica : replicaSet.nearOthers()) {
      if (!one.asked.contains(replica)) {
        ask(id, one, replica);
      } else if (!answered.contains(replica)) {
        state.send(replica, new LeaderlessMessage.DigestRequest(id, one.of.encodedKey()));
      }
    }
  }
}
