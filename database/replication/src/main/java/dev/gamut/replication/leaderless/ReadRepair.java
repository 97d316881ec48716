package dev.gamut.replication.leaderless;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.message.Continuation;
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

/// Repairs replicas after a read whose answers differ: whoever lacks part of what was found gets
/// it. Nobody waits for that but an *atomic* read. That is answered once so many replicas hold what
/// it found that every later quorum has one of them, and so no later read finds less: the second
/// phase of Attiya, Bar-Noy and Dolev (1995).
///
/// A replica holds what was found if it shows the same siblings: whoever has a write in its item or
/// below its frontier has all that the write superseded. What a replica shows it has applied, and
/// so it is durable there.
final class ReadRepair {
  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final LeaderlessConfig config;
  private final HybridClock clock;
  private final Map<Long, Pending> pending = new LinkedHashMap<>();

  /// The result of a read's answers.
  ///
  /// @param merged all of it, with what loses under last-writer-wins
  /// @param same replicas that showed what this replica holds
  /// @param answer of the read, with what callers are shown
  record Found(
      LeaderlessEvent.Get of,
      Item own,
      List<NodeId> same,
      Map<NodeId, Item> different,
      Item merged,
      LeaderlessEffect.Read answer) {
    /// What loses goes along: who has held it alone would take it for superseded by somebody who
    /// had seen it.
    private TransferredItem transferred() {
      Item item = Defect.REPAIR_WITH_WINNER_ALONE.isPlanted() ? answer.item() : merged;
      return TransferredItem.of(of.encodedKey(), item);
    }

    private boolean isAllOfIt(Item item) {
      return item.siblings().equals(answer.item().siblings());
    }

    /// Those that answered, by whether they hold all that was found.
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

  /// An atomic read whose finding is not on enough replicas yet.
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

  /// Answers the read, now or later, and repairs. What is stamped too far ahead stays where it is
  /// until its time has come: if too few hold it, an atomic read cannot be answered.
  ///
  /// @param id of the read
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

  /// A handoff node is not to have everything.
  ///
  /// @param id of the read that waits for it; 0 if none does
  private void hand(NodeId node, long id, TransferredItem transferred) {
    if (!replicaSet.isReplica(node)) {
      return;
    }
    if (node.equals(replicaSet.self())) {
      Continuation purpose =
          id == 0 ? new Continuation.Housekeeping() : new Continuation.WrittenBack(id);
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

  /// Lets go of the atomic reads that wait; returns them.
  List<LeaderlessEvent.Get> giveUp() {
    List<LeaderlessEvent.Get> all = new ArrayList<>();
    pending.values().forEach(one -> all.add(one.found.of()));
    pending.clear();
    return all;
  }

  /// Another replica has entered this epoch: what was on its way to it is dropped.
  void askAgain() {
    pending.values().forEach(one -> one.resendNanos = state.nowNanos());
  }

  /// A replica has merged what it was handed, durably.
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
        // Of the replicas that count now.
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

  /// To every replica that may lack it: whichever of them comes first will do. This one's own log
  /// loses nothing.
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
