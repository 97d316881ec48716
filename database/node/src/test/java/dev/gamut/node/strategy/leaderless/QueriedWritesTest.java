package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.model.Priority;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import java.time.Duration;
import org.junit.jupiter.api.Test;

final class QueriedWritesTest {
  private final QueriedWrites queried = new QueriedWrites();

  private static OperationId id(long sequence) {
    return new OperationId(WriteName.OWN_CLIENT_MIN, sequence, 1, HybridTime.ofMillis(1_000_000));
  }

  private void query(long sequence) {
    queried.add(WriteName.of(id(sequence)), 0);
  }

  private boolean isMarked(long sequence, int seconds) {
    Envelope envelope =
        Envelope.own(Priority.INTERACTIVE, 1, new PartitionId(1), 1, id(sequence), false);
    Operation put = new Operation.Put(Bytes.utf8("k"), new Condition.Always(), Value.text("v"));
    NodeCall first = new InternalCall(new Request(envelope, put), Long.MAX_VALUE, (_, _) -> {});
    NodeCall call = queried.markIfOvertaken(first, Duration.ofSeconds(seconds).toNanos());
    return call.request().envelope().attempts().ageNanos() > 0;
  }

  @Test
  void onlyOneAttemptOfAQueriedWriteIsMarked() {
    query(1);
    assertFalse(isMarked(2, 0));
    assertTrue(isMarked(1, 0));

    query(1);
    assertFalse(isMarked(1, 0));
  }

  @Test
  void aQueryExpiresAfterTenSeconds() {
    query(1);
    query(2);
    assertTrue(isMarked(1, 9));
    assertFalse(isMarked(2, 10));
  }

  @Test
  void theOldestQueryIsEvictedAtTheSizeLimit() {
    for (long sequence = 1; sequence <= 1_025; sequence++) {
      query(sequence);
    }
    assertFalse(isMarked(1, 0));
    assertTrue(isMarked(2, 0));
    assertTrue(isMarked(1_025, 0));
  }
}
