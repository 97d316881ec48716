package dev.gamut.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Priority;
import dev.gamut.model.TableId;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ReceivedWriteNumbersTest {
  private static final TableId TABLE = new TableId(1);
  private static final HybridTime EXPIRES = HybridTime.ofMillis(1_000_000);
  private static final Result APPLIED = new Result.Written(new Outcome.Applied(Version.NONE));

  private final ReceivedWriteNumbers received = new ReceivedWriteNumbers();

  @Test
  void aWriteIsReportedUntilItsOutcomeIsKnownHoweverManyClientsFollow() {
    NodeCall inFlight = write(1);
    write(2).answer(new Result.Written(new Outcome.Unknown(Outcome.Cause.TIMED_OUT)), null);
    for (int client = 3; client < 20_000; client++) {
      write(client).answer(APPLIED, null);
    }
    assertTrue(usedBy(1).contains(1));
    assertTrue(usedBy(2).contains(1));
    assertFalse(usedBy(MigratedWriteOutcomes.EVICTED_IDS).contains(EXPIRES.millis()));

    inFlight.answer(APPLIED, null);
    assertFalse(usedBy(1).contains(1));
  }

  @Test
  void ifTooManyWritesAreInDoubtTheOldestIdsAreReportedAsEvicted() {
    for (int client = 1; client < 20_000; client++) {
      write(client);
    }
    assertFalse(usedBy(1).contains(1));
    assertTrue(usedBy(MigratedWriteOutcomes.EVICTED_IDS).contains(EXPIRES.millis()));
  }

  @Test
  void theNumbersOfConcurrentWritesAreReportedExactly() {
    RandomSource random = RandomSource.seeded(1);
    Set<Long> sent = new HashSet<>();
    for (long base = 1; base < 3_000; base++) {
      long sequence = base + random.below(8);
      if (random.chance(0.5)) {
        write(1, sequence);
        sent.add(sequence);
      }
    }
    List<SequenceWindow> windows = new ArrayList<>();
    received.listPending(TABLE, (_, pending) -> windows.add(pending));
    windows.add(usedBy(1));
    assertEquals(2, windows.size());
    for (SequenceWindow window : windows) {
      for (long sequence = 1; sequence < 3_100; sequence++) {
        assertEquals(sent.contains(sequence), window.contains(sequence), "number " + sequence);
      }
    }
  }

  private NodeCall write(long client) {
    return write(client, 1);
  }

  private NodeCall write(long client, long sequence) {
    OperationId id = new OperationId(client, sequence, 1, EXPIRES);
    Envelope envelope = Envelope.own(Priority.INTERACTIVE, 1, new PartitionId(1), 1, id, false);
    Operation delete = new Operation.Delete(Bytes.EMPTY, new Condition.Always());
    return received.record(new InternalCall(new Request(envelope, delete), 1, (_, _) -> {}), TABLE);
  }

  private SequenceWindow usedBy(long client) {
    Map<Long, SequenceWindow> all = new HashMap<>();
    received.list(TABLE, (id, used) -> all.merge(id, used, SequenceWindow::union));
    return all.getOrDefault(client, SequenceWindow.EMPTY);
  }
}
