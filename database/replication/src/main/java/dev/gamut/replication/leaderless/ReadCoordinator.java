package dev.gamut.replication.leaderless;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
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
///
/// It queries the replicas with the lowest recent latency, and speculates for at most 10% of reads.
/// A replica that has delayed a read for 100 ms, or whose process has exited, is queried last until
/// it responds again. When a process exits, the reads that wait for it query all other nodes.
///
/// A read takes the frontier's base before it reads the item, and reads again if the item has
/// changed, so that its context never covers unseen writes.
final class ReadCoordinator {
  private static final RarePath FETCH_ITEM = new RarePath("leaderless.digest-mismatch");

  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final LeaderlessConfig config;
  private final ReplicaLatencyTracker latencies;
  private final Map<Long, PendingRead> pending = new LinkedHashMap<>();
  private final ReadRepair readRepair;

  /// A read in flight.
  private static final class PendingRead {
    final LeaderlessEvent.Get request;
    final long startNanos;
    final List<NodeId> queried = new ArrayList<>(3);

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

    PendingRead(LeaderlessEvent.Get request, long startNanos) {
      this.request = request;
      this.startNanos = startNanos;
    }
  }

  ReadCoordinator(LeaderlessState state) {
    this.state = state;
    this.replicaSet = state.start().replicaSet();
    this.config = state.start().config();
    this.readRepair = new ReadRepair(state);
    this.latencies =
        new ReplicaLatencyTracker(replicaSet.othersThatCount(), config.speculateNanosMin());
  }

  void start(LeaderlessEvent.Get get) {
    long id = state.nextId();
    PendingRead started = new PendingRead(get, state.nowNanos());
    started.queried.add(replicaSet.self());
    pending.put(id, started);
    int others =
        replicaSet.isJoint() ? replicaSet.count() : get.quorum() - (replicaSet.isReplica() ? 1 : 0);
    if (others > 0) {
      started.nextNanos = state.nowNanos() + latencies.speculativeRetryNanos();
      List<NodeId> queried = latencies.fastest(others, state.unresponsive());
      for (NodeId replica : queried) {
        query(id, started, replica);
      }
      if (queried.size() < others) {
        // The quorum needs a rebuilding replica.
        replicaSet.nearOthers().stream()
            .filter(node -> !queried.contains(node))
            .forEach(node -> query(id, started, node));
      }
      if (queried.size() < others || queried.stream().anyMatch(state.unresponsive()::isAway)) {
        useHandoffNode(id, started);
      }
      state.ensure(LeaderlessTimer.READS, Math.min(started.nextNanos, get.deadlineNanos()));
    }
    state.add(new LeaderlessEffect.ReadItem(get.encodedKey(), new LeaderlessContinuation.Read(id)));
  }

  boolean isBusy() {
    return !pending.isEmpty() || readRepair.isBusy();
  }

  /// Counts handoff nodes toward the read's quorum and queries them, if quorums are sloppy.
  private void useHandoffNode(long id, PendingRead read) {
    if (replicaSet.canHandOff()) {
      read.handoffNodes = true;
      for (NodeId fallback : replicaSet.handoffNodes()) {
        if (!read.queried.contains(fallback)) {
          query(id, read, fallback);
        }
      }
    }
  }

  private void query(long id, PendingRead read, NodeId replica) {
    read.queried.add(replica);
    state.send(replica, new LeaderlessMessage.DigestRequest(id, read.request.encodedKey()));
  }

  void ownRead(long id, Item item) {
    PendingRead read = pending.get(id);
    if (read == null) {
      return;
    }
    read.own = item;
    read.early.forEach((from, dots) -> compare(id, read, from, dots));
    read.early.clear();
    finishIfDone(id, read);
  }

  void receiveDots(NodeId from, long id, List<Dot> dots) {
    PendingRead read = pending.get(id);
    if (read == null) {
      return;
    }
    latencies.answered(from, state.nowNanos() - read.startNanos);
    if (read.own == null) {
      read.early.put(from, dots);
    } else {
      compare(id, read, from, dots);
      finishIfDone(id, read);
    }
  }

  private void compare(long id, PendingRead read, NodeId from, List<Dot> dots) {
    if (read.own == null || read.same.contains(from) || read.different.containsKey(from)) {
      return;
    }
    if (LeaderlessMessage.DigestResponse.of(read.own).equals(dots) && !FETCH_ITEM.isTaken()) {
      read.same.add(from);
    } else {
      state.send(from, new LeaderlessMessage.ItemRequest(id, read.request.encodedKey()));
    }
  }

  void receiveItem(NodeId from, long id, Item item) {
    PendingRead read = pending.get(id);
    if (read != null && !read.same.contains(from)) {
      read.different.put(from, item);
      finishIfDone(id, read);
    }
  }

  private void finishIfDone(long id, PendingRead read) {
    Item own = read.own;
    int quorum = Defect.SKIP_READ_QUORUM.isPlanted() ? 1 : read.request.quorum();
    List<NodeId> answered = responders(read);
    if (own == null || !replicaSet.isQuorum(answered, quorum, read.handoffNodes)) {
      return;
    }
    List<NodeId> counted = replicaSet.counted(answered, read.handoffNodes);
    pending.remove(id);
    Item merged = own;
    for (Item item : read.different.values()) {
      merged = merged.merge(item);
    }
    LeaderlessEffect.Read answer =
        new LeaderlessEffect.Read(
            read.request.call(),
            state.start().rules().settle(merged),
            List.copyOf(read.queried),
            counted);
    if (read.different.isEmpty()) {
      state.add(answer);
    } else {
      readRepair.begin(
          id, new ReadRepair.Found(read.request, own, read.same, read.different, merged, answer));
    }
  }

  private List<NodeId> responders(PendingRead read) {
    List<NodeId> answered = new ArrayList<>(read.queried.size());
    if (read.own != null) {
      answered.add(replicaSet.self());
    }
    answered.addAll(read.same);
    answered.addAll(read.different.keySet());
    return answered;
  }

  /// Queries the other replicas for each read that awaits a replica whose process has exited.
  void peerExited(NodeId peer) {
    for (Map.Entry<Long, PendingRead> each : List.copyOf(pending.entrySet())) {
      PendingRead read = each.getValue();
      if (read.queried.contains(peer) && !responders(read).contains(peer)) {
        queryAll(each.getKey(), read);
        useHandoffNode(each.getKey(), read);
        finishIfDone(each.getKey(), read);
      }
    }
  }

  /// Restarts all reads in a new epoch. A replica that counts only from this epoch on, because it
  /// joined or was rebuilt, may have responded with incomplete data, or have lost that data since.
  void reconfigure() {
    latencies.reconfigure(replicaSet.othersThatCount());
    List<LeaderlessEvent.Get> all = new ArrayList<>();
    pending.values().forEach(read -> all.add(read.request));
    pending.clear();
    all.addAll(readRepair.giveUp());
    all.forEach(get -> start(get));
  }

  void resendPending() {
    for (Map.Entry<Long, PendingRead> each : List.copyOf(pending.entrySet())) {
      PendingRead read = each.getValue();
      queryAll(each.getKey(), read);
      read.nextNanos = state.nowNanos() + config.resendNanos();
      finishIfDone(each.getKey(), read);
    }
    readRepair.askAgain();
    timerFired();
  }

  void timerFired() {
    long next = Long.MAX_VALUE;
    List<Long> late = new ArrayList<>();
    Iterator<Map.Entry<Long, PendingRead>> all = pending.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<Long, PendingRead> entry = all.next();
      PendingRead read = entry.getValue();
      if (state.nowNanos() >= read.request.deadlineNanos()) {
        all.remove();
        state.add(
            new LeaderlessEffect.ReadFailed(
                read.request.call(), List.copyOf(read.queried), List.copyOf(responders(read))));
        continue;
      }
      if (state.nowNanos() >= read.nextNanos) {
        speculate(entry.getKey(), read);
        late.add(entry.getKey());
      }
      next = Math.min(next, Math.min(read.nextNanos, read.request.deadlineNanos()));
    }
    // Handoff nodes that have just started to count may already have responded.
    for (Long id : late) {
      PendingRead read = pending.get(id);
      if (read != null) {
        finishIfDone(id, read);
      }
    }
    if (next != Long.MAX_VALUE) {
      state.ensure(LeaderlessTimer.READS, next);
    }
    readRepair.timerFired();
  }

  ReadRepair readRepair() {
    return readRepair;
  }

  /// Queries one more replica after a short delay, if the budget allows. After a longer delay,
  /// which indicates a failure, queries all of them.
  private void speculate(long id, PendingRead read) {
    long enough = replicaSet.canHandOff() ? config.standInNanos() : config.resendNanos();
    boolean isOverdue = state.nowNanos() - read.startNanos >= enough;
    for (NodeId replica : read.queried) {
      if (!replica.equals(replicaSet.self()) && !responders(read).contains(replica)) {
        latencies.unresponsive(replica, state.nowNanos() - read.startNanos);
        if (isOverdue) {
          state.unresponsive().unresponsive(replica);
        }
      }
    }
    if (isOverdue) {
      queryAll(id, read);
      useHandoffNode(id, read);
    } else {
      NodeId further = latencies.further(read.queried);
      if (further != null) {
        query(id, read, further);
      }
    }
    read.nextNanos =
        state.nowNanos()
            + (replicaSet.canHandOff() && !read.handoffNodes
                ? config.standInNanos()
                : config.resendNanos());
  }

  private void queryAll(long id, PendingRead read) {
    List<NodeId> answered = responders(read);
    for (NodeId replica : replicaSet.nearOthers()) {
      if (!read.queried.contains(replica)) {
        query(id, read, replica);
      } else if (!answered.contains(replica)) {
        state.send(replica, new LeaderlessMessage.DigestRequest(id, read.request.encodedKey()));
      }
    }
  }
}
