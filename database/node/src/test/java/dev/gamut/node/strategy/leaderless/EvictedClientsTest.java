package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.OperationId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.SequenceWindow;
import dev.gamut.node.statemachine.MigratedWriteOutcomes;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.UsedWriteNumbers;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class EvictedClientsTest {
  private static OperationId id(long client, long grantedMillis) {
    return new OperationId(client, 1, 1, OperationId.expiry(grantedMillis, 3_600_000));
  }

  @Test
  void theIdOfAnEvictedClientExpiresOnEveryReplica() {
    ClientSequences first = new LoneHome(LoneHome.table(3, 2)).machine.sequences();
    ClientSequences second = new LoneHome(LoneHome.table(3, 2)).machine.sequences();
    for (long client = 1; client <= 20_000; client++) {
      first.addRemote(
          client, new UsedWriteNumbers(SequenceWindow.of(1), client * 1_000 + 3_600_000));
    }
    first.evictExpired(9_000_000);
    Map<Long, UsedWriteNumbers> page = new TreeMap<>();
    assertEquals(first.lastChange(), first.changedAfter(0, false, 1 << 20, page));
    page.forEach(second::addRemote);

    for (long client = 1; client <= 20_000; client++) {
      OperationId write = id(client, client * 1_000);
      assertTrue(
          second.hasExpired(write) || second.mayBeUsed(WriteName.of(write)), write::toString);
    }
    assertTrue(second.hasExpired(id(1, 1_000)));
    assertFalse(second.hasExpired(id(6_000, 6_000_000)));
    assertNull(second.recordOf(Map.of(1L, new UsedWriteNumbers(SequenceWindow.of(1), 1_000))));
  }

  @Test
  void aClientsNumbersAreSentInBoundedPagesAndThenOnlyAsChanges() {
    ClientSequences first = new LoneHome(LoneHome.table(3, 2)).machine.sequences();
    ClientSequences second = new LoneHome(LoneHome.table(3, 2)).machine.sequences();
    for (long number = 3; number <= 240_000; number += 3) {
      first.addRemote(1, new UsedWriteNumbers(SequenceWindow.of(number), 1));
    }
    long sent = 0;
    while (sent < first.lastChange()) {
      sent = send(first, sent, second, 6_000);
    }
    first.addRemote(1, new UsedWriteNumbers(SequenceWindow.of(90_001), 1));
    assertEquals(first.lastChange(), send(first, sent, second, 1_000));

    assertTrue(second.isUsed(new WriteName(1, 90_001)));
    assertFalse(second.mayBeUsed(new WriteName(1, 90_002)));
    assertTrue(second.isUntracked(new WriteName(1, 3)));
  }

  /// A migration's source table can know a client that has no applied write.
  @Test
  void aClientWithoutNumbersIsNotTracked() {
    ClientSequences sequences = new LoneHome(LoneHome.table(3, 2)).machine.sequences();
    assertNull(sequences.recordOf(Map.of(1L, new UsedWriteNumbers(SequenceWindow.EMPTY, 1))));
  }

  private static long send(ClientSequences from, long after, ClientSequences to, int bytesMax) {
    Map<Long, UsedWriteNumbers> page = new TreeMap<>();
    long last = from.changedAfter(after, false, 4_096, page);
    page.values().forEach(each -> assertTrue(each.window().sizeBytes() < bytesMax));
    page.forEach(to::addRemote);
    return last;
  }

  @Test
  void theReservedClientsMatchTheirGoldenSample() throws MalformedException {
    Map<Long, UsedWriteNumbers> page = new TreeMap<>();
    ClientSequences.markComplete(page);
    page.put(
        MigratedWriteOutcomes.EVICTED_IDS, new UsedWriteNumbers(SequenceWindow.below(8_001), 7));
    ByteWriter out = new ByteWriter();
    UsedWriteNumbers.write(page, out);
    Bytes encoded = out.take();
    assertEquals(
        "02feffffffffffff3f00000100010100"
            + "ffffffffffffff3fc03e0101bf3e00"
            + "ffffffffffffffff7f07",
        encoded.toHex());

    ClientSequences receiver = new LoneHome(LoneHome.table(3, 2)).machine.sequences();
    UsedWriteNumbers.read(new ByteReader(encoded)).forEach(receiver::addRemote);
    assertTrue(receiver.hasNumbersOfReplica());
  }
}
