package dev.gamut.replication.leaderless;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.LeaderlessTimer;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.replication.leaderless.state.LeaderlessConfig;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import dev.gamut.replication.leaderless.state.ReplicaSet.Members;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// A replica that joins after a tombstone was collected does not resurrect the deleted value.
final class CollectedDeleteTest {
  private static final NodeId A = new NodeId(1);
  private static final NodeId C = new NodeId(2);
  private static final NodeId JOINER = new NodeId(3);
  private static final NodeId HANDOFF = new NodeId(4);
  private static final Bytes KEY = Bytes.utf8("k");

  private final Map<NodeId, HomeReplica> nodes = new TreeMap<>();
  private final Queue<Sent> network = new ArrayDeque<>();
  private final List<Sent> sent = new ArrayList<>();
  private Predicate<Sent> isLost = _ -> false;
  private List<NodeId> handoffNodes = List.of();
  private long millis = 1;

  private record Sent(NodeId from, NodeId to, LeaderlessMessage message) {}

  @Test
  void aRetransmittedWriteIsAcknowledgedButNotStored() {
    Write write = putAndDelete();
    join();
    network.add(new Sent(A, JOINER, new LeaderlessMessage.WriteRequest(7, write)));
    assertJoinerHas(0);
    assertTrue(sent.contains(new Sent(JOINER, A, new LeaderlessMessage.WriteResponse(7))));
  }

  @Test
  void aDelayedRepairIsNotStored() {
    TransferredItem item = TransferredItem.of(KEY, putAndDelete().item());
    join();
    network.add(new Sent(A, JOINER, new LeaderlessMessage.Repair(7, item)));
    assertJoinerHas(0);
  }

  @Test
  void aHintIsNotFetched() {
    handoffNodes = List.of(HANDOFF);
    // The handoff node retains its hint until it hears from every replica.
    isLost = each -> each.from().equals(C) && each.to().equals(HANDOFF);
    putAndDelete();
    assertEquals(1, node(HANDOFF).filled(KEY).live().size());
    isLost = each -> each.to().equals(JOINER) && !each.from().equals(HANDOFF);
    join();
    run();
    isLost = _ -> false;
    assertJoinerHas(0);
  }

  @Test
  void anOlderWriteThatWasNotDeletedIsStoredBeforeTheFullSync() {
    Write write = put();
    isLost =
        each ->
            each.message() instanceof LeaderlessMessage.Fetch
                || each.message() instanceof LeaderlessMessage.FullSyncRequest;
    join();
    network.add(new Sent(A, JOINER, new LeaderlessMessage.WriteRequest(7, write)));
    assertJoinerHas(1);
  }

  private void assertJoinerHas(int valueCount) {
    run();
    assertTrue(node(JOINER).core.antiEntropy().isCaughtUp());
    assertEquals(valueCount, node(JOINER).filled(KEY).live().size());
  }

  private Write put() {
    Members members = new Members(List.of(A, C), handoffNodes, null, null, false, null);
    members.replicaSet().forEach(id -> start(id, members));
    handoffNodes.forEach(id -> start(id, members));
    run();
    write(handoffNodes.isEmpty() ? A : HANDOFF, KEY, Value.text("deleted"));
    return sent.stream()
        .map(Sent::message)
        .filter(LeaderlessMessage.WriteRequest.class::isInstance)
        .map(message -> ((LeaderlessMessage.WriteRequest) message).write())
        .findFirst()
        .orElseThrow();
  }

  private Write putAndDelete() {
    Write write = put();
    write(A, KEY, Value.TOMBSTONE);
    // A later write removes the tombstone from the dot logs.
    write(A, Bytes.utf8("other"), Value.text("kept"));
    assertFalse(node(A).items.containsKey(KEY) || node(C).items.containsKey(KEY));
    return write;
  }

  private void write(NodeId coordinator, Bytes key, Value value) {
    var put = new LeaderlessEvent.Put(millis, key, value, WriteName.NONE, null, 1, Long.MAX_VALUE);
    node(coordinator).step(put, now());
    run();
  }

  private void join() {
    Members joining = new Members(List.of(A, C), handoffNodes, JOINER, A, false, null);
    nodes.values().forEach(node -> node.core.reconfigure(joining, now(), new ArrayList<>()));
    start(JOINER, joining);
  }

  private void start(NodeId id, Members members) {
    var rules = new MergeRules(ConflictPolicy.LAST_WRITER_WINS, 64, !id.equals(HANDOFF));
    var config = LeaderlessConfig.defaults();
    nodes.put(id, new HomeReplica(id, new ReplicaSet(id, members), rules, config, this::send));
    node(id).start(now());
  }

  private void send(HomeReplica from, LeaderlessEffect effect) {
    if (effect instanceof LeaderlessEffect.Send(NodeId to, LeaderlessMessage message)) {
      network.add(new Sent(from.id, to, message));
    }
  }

  private void run() {
    for (long end = millis + 30_000; millis < end; millis += 50) {
      for (Sent next = network.poll(); next != null; next = network.poll()) {
        sent.add(next);
        if (!isLost.test(next)) {
          node(next.to()).step(new LeaderlessEvent.Received(next.from(), next.message()), now());
        }
      }
      for (HomeReplica node : nodes.values()) {
        while (node.unsyncedCount() > 0) {
          node.sync(now());
        }
        node.step(new LeaderlessEvent.TimerFired(LeaderlessTimer.EXCHANGE), now());
      }
    }
  }

  private HomeReplica node(NodeId id) {
    return requireNonNull(nodes.get(id));
  }

  private Now now() {
    return new Now(millis * 1_000_000, 10_000 + millis);
  }
}
