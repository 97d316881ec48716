package dev.gamut.replication.leaderless;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.state.HybridClock;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Sends the merged result of a read to the replicas whose responses were outdated. Only an
/// *atomic* read waits for this repair. It completes once enough replicas store the result to
/// intersect every later quorum, so that no later read returns older data. This is the second phase
/// of Attiya, Bar-Noy and Dolev (1995).
///
/// A replica counts as storing the result if it returned the same siblings, because a replica whose
/// item or frontier includes a write also reflects everything that the write superseded. Replicas
/// return only applied data, which is durable.
///
/// An atomic read queries max(R, N + 1 − W, W) replicas, and skips the write-back if they agree.
/// Otherwise it sends the result to the stale replicas, after `resendNanos` to all replicas, and
/// waits until any W have it.
final class ReadRepair {
  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final LeaderlessConfig config;
  private final HybridClock clock;
  private final Map<Long, Pending> pending = new LinkedHashMap<>();

  /// The responses to a read, and their merge.
  ///
  /// @param merged the merge of all responses, including values that lose under last-writer-wins
  /// @param same the replicas whose siblings equal those of the local item
  /// @param answer the read's result, after conflict resolution
  record Found(
      LeaderlessEvent.Get of,
      Item own,
      List<NodeId> same,
      Map<NodeId, Item> different,
      Item merged,
      LeaderlessEffect.Read answer) {
    /// Returns the item to send as a repair. It includes the losing values. Otherwise a replica
    /// that has only such a value would assume that a writer had seen and superseded it.
    private TransferredItem transferred() {
      Item item = Defect.REPAIR_WITH_WINNER_ALONE.isPlanted() ? answer.item() : merged;
      return TransferredItem.of(of.encodedKey(), item);
    }

    private boolean isAllOfIt(Item item) {
      return item.siblings().equals(answer.item().siblings());
    }

    /// Returns the responders that have the complete result if `holding` is true, or else the
    /// others.
    private List<NodeId> answered(NodeId self, boolean holding) {
      List<NodeId> nodes = new ArrayList<>(4);
      if (isAllOfIt(own) == holding) {
        nodes.add(self);
        nodes.addAll(same);
      }
      different.forEach(
          (node, item) -> {
            if (isAllOfIt(item) == holding) {
              nodes.add(node);
            }
          });
      return nodes;
    }
  }

  /// An atomic read that waits until enough replicas store its result.
  private static final class Pending {
    final Found found;
    final TransferredItem transferred;
    final List<NodeId> asked;
    final List<NodeId> holding;
    long resendNanos;

    Pending(Found found, TransferredItem transferred, List<NodeId> holding) {
      this.found = found;
      this.transferred = transferred;
      this.asked = new ArrayList<>(found.answer().asked());
      this.holding = holding;
    }
  }

  ReadRepair(LeaderlessState state) {
    this.state = state;
    this.replicaSet = state.start().replicaSet();
    this.config = state.start().config();
    this.clock = state.clock();
  }

  /// Starts the repair, and completes the read unless it must wait for the repair. An item whose
  /// timestamp is rejected as too far in the future is not copied, so an atomic read fails if too
  /// few replicas have it.
  ///
  /// @param id the ID of the read
  void begin(long id, Found found) {
    Pending one = new Pending(found, found.transferred(), found.answered(replicaSet.self(), true));
    boolean waits = !isDone(one) && !Defect.ANSWER_BEFORE_WRITE_BACK.isPlanted();
    if (!waits) {
      state.add(found.answer());
    }
    boolean believed = !clock.believed(List.of(one.transferred), state.now()).isEmpty();
    if (believed) {
      List<NodeId> lacking = found.answered(replicaSet.self(), false);
      lacking.forEach(node -> hand(node, waits ? id : 0, one.transferred));
    } else if (waits) {
      long ahead = clock.aheadMillis(one.transferred.item().time(), state.now());
      state.add(
          new LeaderlessEffect.NotWrittenBack(found.of().call(), List.copyOf(one.holding), ahead));
      return;
    }
    if (waits) {
      one.resendNanos = state.nowNanos() + config.resendNanos();
      pending.put(id, one);
      state.ensure(LeaderlessTimer.READS, Math.min(one.resendNanos, found.of().deadlineNanos()));
    }
  }

  /// Sends a repair to a replica, or logs it locally. Handoff nodes are skipped, because they do
  /// not store the entire partition.
  ///
  /// @param id the ID of the read that waits for the repair; 0 if none does
  private void hand(NodeId node, long id, TransferredItem transferred) {
    if (!replicaSet.isReplica(node)) {
      return;
    }
    if (node.equals(replicaSet.self())) {
      LeaderlessContinuation purpose =
          id == 0
              ? new LeaderlessContinuation.Housekeeping()
              : new LeaderlessContinuation.WrittenBack(id);
      state.add(new LeaderlessEffect.Log(state.frontierLimit().repair(transferred), purpose));
    } else {
      state.send(node, new LeaderlessMessage.Repair(id, transferred));
    }
  }

  private boolean isDone(Pending one) {
    return replicaSet.isQuorum(one.holding, one.found.of().durable(), false);
  }

  void storedHere(long id) {
    stored(replicaSet.self(), id);
  }

  boolean isBusy() {
    return !pending.isEmpty();
  }

  /// Removes the atomic reads that wait for a repair, and returns them so that they can be
  /// restarted.
  List<LeaderlessEvent.Get> giveUp() {
    List<LeaderlessEvent.Get> all = new ArrayList<>();
    pending.values().forEach(one -> all.add(one.found.of()));
    pending.clear();
    return all;
  }

  /// Makes all pending repairs due for resending, because a replica that has just entered this
  /// catalog epoch dropped the earlier messages.
  void askAgain() {
    pending.values().forEach(one -> one.resendNanos = state.nowNanos());
  }

  /// Records that a replica has durably merged a repair, and completes the read if that is enough.
  void stored(NodeId from, long id) {
    Pending one = pending.get(id);
    if (one == null || one.holding.contains(from)) {
      return;
    }
    one.holding.add(from);
    if (isDone(one)) {
      pending.remove(id);
      state.add(answer(one));
    }
  }

  private static LeaderlessEffect answer(Pending one) {
    LeaderlessEffect.Read answer = one.found.answer();
    List<NodeId> answered = new ArrayList<>(answer.answered());
    one.holding.stream().filter(node -> !answered.contains(node)).forEach(answered::add);
    return new LeaderlessEffect.Read(
        answer.call(), answer.item(), List.copyOf(one.asked), List.copyOf(answered));
  }

  void timerFired() {
    Iterator<Map.Entry<Long, Pending>> all = pending.entrySet().iterator();
    while (all.hasNext()) {
      Map.Entry<Long, Pending> entry = all.next();
      Pending one = entry.getValue();
      long deadline = one.found.of().deadlineNanos();
      if (state.nowNanos() >= deadline) {
        all.remove();
        state.add(
            new LeaderlessEffect.NotWrittenBack(
                one.found.of().call(), List.copyOf(one.holding), 0));
        continue;
      }
      if (isDone(one)) {
        // A reconfiguration can change which replicas count, and so complete the quorum.
        all.remove();
        state.add(answer(one));
        continue;
      }
      if (state.nowNanos() >= one.resendNanos) {
        resend(entry.getKey(), one);
        one.resendNanos = state.nowNanos() + config.resendNanos();
      }
      state.ensure(LeaderlessTimer.READS, Math.min(one.resendNanos, deadline));
    }
  }

  /// Sends the repair to every other replica in this site that may lack it, because any of them can
  /// complete the quorum. The local log write cannot be lost, so it is not repeated.
  private void resend(long id, Pending one) {
    for (NodeId replica : replicaSet.nearOthers()) {
      if (!one.holding.contains(replica)) {
        hand(replica, id, one.transferred);
        if (!one.asked.contains(replica)) {
          one.asked.add(replica);
        }
      }
    }
  }
}
