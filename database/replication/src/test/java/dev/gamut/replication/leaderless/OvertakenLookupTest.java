package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.NodeId;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// A retry whose lookup missed the first attempt must not replace the client's next write.
final class OvertakenLookupTest extends LookupFixture {
  private static final Value OLD = Value.text("old");
  private static final Value NEW = Value.text("new");
  private static final long NEXT_CALL = 9;

  private final List<Message> messages = new ArrayList<>();
  private final Set<Long> acknowledged = new HashSet<>();
  private Predicate<Message> isDelayed = _ -> false;
  private long retriedMillis;
  private int firstCoordinator = 1;

  private record Message(int from, int to, LeaderlessEvent.Received event) {}

  @Test
  void theFirstAttemptIsAcknowledged() {
    missFirstAttempt(3);
    assertNextWriteWins(2);
  }

  @Test
  void theReplicaThatRespondedGrantsManyMoreLeases() {
    missFirstAttempt(3);
    for (int i = 1; i <= 10_000; i++) {
      var request = new LeaderlessMessage.RetryLookupRequest(-i, KEY, new WriteName(9, i), 1);
      node(2).step(new LeaderlessEvent.Received(node(3).id, request), now());
    }
    messages.removeIf(it -> lookupId(it) < 0);
    assertNextWriteWins(2);
  }

  @Test
  void aThirdAttemptFindsTheWrite() {
    missFirstAttempt(3);
    lookUp(1, 3);
    assertNextWriteWins(2);
  }

  @Test
  void theReplicaThatRespondedRestarts() {
    missFirstAttempt(3);
    node(2).crash();
    node(2).restart(now());
    assertNextWriteWins(2);
  }

  @Test
  void theLookupOutlastsItsFirstResponse() {
    missFirstAttempt(5);
    assertNextWriteWins(4);
  }

  @Test
  void aThirdAttemptReachesTheReplicaThatResponded() {
    missFirstAttempt(3);
    lookUp(2, 3);
    assertNextWriteWins(2);
  }

  @Test
  void aThirdAttemptFollowsARestart() {
    missFirstAttempt(3);
    node(2).crash();
    node(2).restart(now());
    lookUp(1, 3);
    assertNextWriteWins(2);
  }

  @Test
  void theReplicaThatRespondedCoordinatesTheFirstAttempt() {
    firstCoordinator = 2;
    missFirstAttempt(3);
    assertNextWriteWins(2);
  }

  @Test
  void aThirdAttemptReachesTheNodeThatHoldsTheLease() {
    missFirstAttempt(3);
    lookUp(3, 3);
    // The responses to the later lookup overtake those to the earlier one.
    long laterId = lookupId(messages.getLast());
    isDelayed = it -> Math.max(it.from, it.to) == 3 && lookupId(it) != laterId;
    assertNextWriteWins(2);
  }

  @Test
  void theReplicaThatRespondedIsRebuilt() {
    missFirstAttempt(5);
    replicas.set(1, newReplica(node(2).id, ConflictPolicy.LAST_WRITER_WINS));
    node(2).start(now());
    enterEpoch(List.of(node(2).id));
    enterEpoch(List.of());
    assertNextWriteWins(4);
  }

  @Test
  void aLookupThatYieldedMissesTheWriteOfItsRival() {
    start(ConflictPolicy.LAST_WRITER_WINS, 3);
    runFor(100);
    isDelayed = it -> it.from + it.to == 5 || (it.to == 3 && lookupId(it) == 0);
    retriedMillis = millis;
    lookUp(3, 2);
    lookUp(1, 1);
    runFor(30);
    // Node 3 stops yielding when node 1 is silent, and still has its negative response.
    isDelayed = it -> Math.max(it.from, it.to) == 3;
    runFor(50);
    assertNextWriteWins(4, 1_000);
  }

  @Test
  void aSilentRivalHasNotFinishedItsLookup() {
    start(ConflictPolicy.LAST_WRITER_WINS, 3);
    runFor(100);
    retriedMillis = millis;
    lookUp(1, 1);
    long id = lookupId(messages.getLast());
    isDelayed = it -> lookupId(it) == id && (it.to == 2 || (isResponse(it) && it.to == 1));
    lookUp(3, 2);
    runFor(30);
    isDelayed = it -> it.from + it.to == 4 || (it.from + it.to == 3 && lookupId(it) != 0);
    assertNextWriteWins(1);
  }

  private static boolean isResponse(Message message) {
    return message.event.message() instanceof LeaderlessMessage.RetryLookupResponse;
  }

  private void enterEpoch(List<NodeId> rebuilding) {
    messages.clear();
    var members = new ReplicaSet.Members(nodes, List.of(), null, null, false, null, rebuilding);
    for (HomeReplica replica : replicas) {
      List<LeaderlessEffect> effects = new ArrayList<>();
      replica.core.reconfigure(members, now(), effects);
      effects.forEach(effect -> execute(replica, effect));
    }
  }

  private static long lookupId(Message message) {
    return switch (message.event.message()) {
      case LeaderlessMessage.RetryLookupRequest request -> request.id();
      case LeaderlessMessage.RetryLookupResponse response -> response.id();
      case LeaderlessMessage.ItemRequest request -> request.id();
      case LeaderlessMessage.ItemResponse response -> response.id();
      default -> 0;
    };
  }

  /// The last node looks the write up, and node 2 responds before the first attempt runs.
  private void missFirstAttempt(int count) {
    start(ConflictPolicy.LAST_WRITER_WINS, count);
    runFor(100);
    isDelayed = it -> !(it.from == count && it.to == 2) && !(it.from == 2 && it.to == 5);
    retriedMillis = millis;
    lookUp(count, 2);
    runFor(30);
    isDelayed = it -> Math.max(it.from, it.to) > quorum();
    put(node(firstCoordinator), 1, OLD, NAME, 0);
    runFor(50);
  }

  private void assertNextWriteWins(int respondsLate) {
    assertNextWriteWins(respondsLate, 300);
  }

  private void assertNextWriteWins(int respondsLate, long delayMillis) {
    while (acknowledged.isEmpty() && millis < 5_000) {
      runFor(10);
    }
    assertTrue(millis < 5_000);
    put(node(1), NEXT_CALL, NEW, new WriteName(7, 2), 0);
    runFor(100);
    assertTrue(acknowledged.contains(NEXT_CALL));
    // A write to another key advances the clock of the retry's coordinator.
    var other =
        new LeaderlessEvent.Put(8, Bytes.utf8("x"), NEW, new WriteName(8, 1), null, 1, 1L << 60);
    replicas.getLast().step(other, now());
    isDelayed = it -> Math.min(it.from, it.to) < respondsLate;
    runFor(delayMillis);
    isDelayed = _ -> false;
    runFor(3_000);
    for (HomeReplica replica : replicas) {
      assertEquals(
          List.of(NEW), replica.filled(KEY).siblings().stream().map(Item.Sibling::value).toList());
    }
  }

  private void lookUp(int id, long call) {
    var event =
        new LeaderlessEvent.LookUpRetry(call, KEY, OLD, NAME, 1, false, quorum(), 10_000 * MILLI);
    node(id).step(event, now());
  }

  private void put(HomeReplica at, long call, Value value, WriteName name, long waitedMillis) {
    at.step(
        new LeaderlessEvent.Put(
            call,
            KEY,
            value,
            name,
            null,
            quorum(),
            Long.MAX_VALUE,
            Frontier.EMPTY,
            Item.NOTHING,
            waitedMillis > 0,
            waitedMillis * MILLI),
        now());
  }

  @Override
  void execute(HomeReplica from, LeaderlessEffect effect) {
    if (effect instanceof LeaderlessEffect.Send(var to, var message)) {
      var event = new LeaderlessEvent.Received(from.id, message);
      messages.add(new Message(from.id.value(), to.value(), event));
    } else if (effect instanceof LeaderlessEffect.NotFound(long call)) {
      put(from, call, OLD, NAME, millis - retriedMillis);
    } else if (effect instanceof LeaderlessEffect.Written written) {
      acknowledged.add(written.call());
    }
  }

  @Override
  void deliverMessages() {
    List<Message> due = messages.stream().filter(isDelayed.negate()).toList();
    messages.removeIf(isDelayed.negate());
    due.forEach(it -> node(it.to).step(it.event, now()));
  }

  private HomeReplica node(int id) {
    return replicas.get(id - 1);
  }

  private int quorum() {
    return replicas.size() / 2 + 1;
  }
}
