package dev.gamut.protocol.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.Now;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.protocol.leaderless.message.LeaderlessEffect;
import dev.gamut.protocol.leaderless.message.LeaderlessEvent;
import dev.gamut.protocol.leaderless.message.LeaderlessTimer;
import dev.gamut.protocol.leaderless.message.MergeRules;
import dev.gamut.protocol.leaderless.state.LeaderlessConfig;
import dev.gamut.protocol.leaderless.state.ReplicaSet;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Two attempts of one write are looked up concurrently on distant replicas. If both were executed,
/// the abandoned one could follow the acknowledgment and replace a later write.
final class CrossingLookupsTest {
  private static final long MILLI = 1_000_000;
  private static final Bytes KEY = Bytes.utf8("k");
  private static final WriteName NAME = new WriteName(7, 1);

  /// Only neighbors in this list are connected.
  private final List<NodeId> nodes = new ArrayList<>(List.of(new NodeId(1), new NodeId(2)));

  private final ArrayDeque<Delivery> messages = new ArrayDeque<>();
  private final List<HomeReplica> replicas = new ArrayList<>();
  private Value value = Value.text("v");
  private long oneWayMillis = 200;
  private long millis = 1;
  private int executed;
  private int acknowledged;

  private record Delivery(long atMillis, Runnable deliver) {}

  @ParameterizedTest
  @CsvSource({
    "LAST_WRITER_WINS, false, 0",
    "LAST_WRITER_WINS, false, 1",
    "LAST_WRITER_WINS, true, 0",
    "SIBLINGS, true, 1"
  })
  void onlyOneAttemptIsExecuted(ConflictPolicy policy, boolean isDelete, int first) {
    value = isDelete ? Value.TOMBSTONE : value;
    start(policy);
    lookUp(first, 10_000);
    runFor(30);
    lookUp(1 - first, 10_000);
    runFor(1_500);
    assertEquals(1, executed);
    assertEquals(2, acknowledged);
  }

  @Test
  void anAttemptProceedsOnceItsRivalHasTimedOut() {
    start(ConflictPolicy.LAST_WRITER_WINS);
    lookUp(0, 300);
    lookUp(1, 10_000);
    runFor(1_000);
    assertEquals(1, acknowledged);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAttemptWaitsForAnEarlierLookupThatOnlyAThirdNodeKnows(boolean isDelete) {
    value = isDelete ? Value.TOMBSTONE : value;
    nodes.add(new NodeId(3));
    start(ConflictPolicy.LAST_WRITER_WINS);

    lookUp(0, 10_000);
    runFor(30);
    lookUp(2, 10_000);
    runFor(1_500);

    assertEquals(1, executed);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void lookupsCompleteWithARoundTripOfSeveralSeconds(boolean isDelete) {
    value = isDelete ? Value.TOMBSTONE : value;
    oneWayMillis = 1_500;
    start(ConflictPolicy.LAST_WRITER_WINS);
    lookUp(0, 60_000);
    runFor(30);
    lookUp(1, 60_000);
    runFor(15_000);
    assertEquals(1, executed);
    assertEquals(2, acknowledged);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFirstAttemptIsNotAcknowledgedWhileALookupThatMissedItIsValid(boolean isDelete) {
    value = isDelete ? Value.TOMBSTONE : value;
    nodes.add(new NodeId(3));
    start(ConflictPolicy.LAST_WRITER_WINS);
    lookUp(2, 10_000);
    runFor(210);
    // The others cannot tell whether the third node has failed or will execute its attempt.
    messages.clear();
    replicas.removeLast();
    var put = new LeaderlessEvent.Put(2, KEY, value, NAME, null, 2, Long.MAX_VALUE);
    replicas.getFirst().step(put, now());

    runFor(1_800);
    assertEquals(0, acknowledged);
    runFor(700);
    assertEquals(1, acknowledged);
  }

  private void start(ConflictPolicy policy) {
    for (NodeId id : nodes) {
      replicas.add(
          new HomeReplica(
              id,
              new ReplicaSet(id, nodes, List.of()),
              new MergeRules(policy, 64, true),
              LeaderlessConfig.defaults(),
              this::execute));
    }
    replicas.forEach(replica -> replica.writesMarkers = true);
    replicas.forEach(replica -> replica.start(now()));
    replicas.forEach(replica -> replica.core.setRoundTrip(() -> 2 * oneWayMillis * MILLI));
  }

  private void lookUp(int replica, long timeoutMillis) {
    long deadline = (millis + timeoutMillis) * MILLI;
    replicas
        .get(replica)
        .step(
            new LeaderlessEvent.LookUpRetry(
                1, KEY, value, NAME, 1, false, nodes.size() - 1, deadline),
            now());
  }

  private void execute(HomeReplica from, LeaderlessEffect effect) {
    if (effect instanceof LeaderlessEffect.Send(var to, var message)
        && to.value() <= replicas.size()
        && Math.abs(to.value() - from.id.value()) == 1) {
      HomeReplica receiver = replicas.get(nodes.indexOf(to));
      LeaderlessEvent event = new LeaderlessEvent.Received(from.id, message);
      messages.add(new Delivery(millis + oneWayMillis, () -> receiver.step(event, now())));
    } else if (effect instanceof LeaderlessEffect.NotFound) {
      executed++;
      from.step(new LeaderlessEvent.Put(2, KEY, value, NAME, null, 1, Long.MAX_VALUE), now());
    } else if (effect instanceof LeaderlessEffect.Written) {
      acknowledged++;
    }
  }

  private void runFor(long durationMillis) {
    for (long end = millis + durationMillis; millis < end; millis += 10) {
      while (!messages.isEmpty() && messages.getFirst().atMillis() <= millis) {
        messages.remove().deliver().run();
      }
      for (HomeReplica replica : replicas) {
        while (replica.unsyncedCount() > 0) {
          replica.sync(now());
        }
        replica.step(new LeaderlessEvent.TimerFired(LeaderlessTimer.RECALLS), now());
        replica.step(new LeaderlessEvent.TimerFired(LeaderlessTimer.WRITES), now());
      }
    }
  }

  private Now now() {
    return new Now(millis * MILLI, 10_000 + millis);
  }
}
