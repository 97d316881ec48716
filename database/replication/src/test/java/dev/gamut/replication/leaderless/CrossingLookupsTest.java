package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Value;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Two attempts of one write are looked up concurrently on distant replicas. If both were executed,
/// the abandoned one could follow the acknowledgment and replace a later write.
final class CrossingLookupsTest extends LookupFixture {
  private final ArrayDeque<Delivery> messages = new ArrayDeque<>();
  private Value value = Value.text("v");
  private long oneWayMillis = 200;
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
    startChain(policy, 2);
    lookUp(first, 10_000);
    runFor(30);
    lookUp(1 - first, 10_000);
    runFor(1_500);
    assertEquals(1, executed);
    assertEquals(2, acknowledged);
  }

  @Test
  void anAttemptProceedsOnceItsRivalHasTimedOut() {
    startChain(ConflictPolicy.LAST_WRITER_WINS, 2);
    lookUp(0, 300);
    lookUp(1, 10_000);
    runFor(1_000);
    assertEquals(1, executed);
    // The rival may still be running, so the acknowledgment waits until it has the write.
    runFor(400);
    assertEquals(1, acknowledged);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAttemptWaitsForAnEarlierLookupThatOnlyAThirdNodeKnows(boolean isDelete) {
    value = isDelete ? Value.TOMBSTONE : value;
    startChain(ConflictPolicy.LAST_WRITER_WINS, 3);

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
    startChain(ConflictPolicy.LAST_WRITER_WINS, 2);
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
    startChain(ConflictPolicy.LAST_WRITER_WINS, 3);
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

  /// Starts replicas of which only neighbors are connected.
  private void startChain(ConflictPolicy policy, int count) {
    start(policy, count);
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

  @Override
  void execute(HomeReplica from, LeaderlessEffect effect) {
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

  @Override
  void deliverMessages() {
    while (!messages.isEmpty() && messages.getFirst().atMillis() <= millis) {
      messages.remove().deliver().run();
    }
  }
}
