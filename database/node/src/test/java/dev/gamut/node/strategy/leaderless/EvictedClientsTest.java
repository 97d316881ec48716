package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.model.OperationId;
import dev.gamut.model.SequenceWindow;
import dev.gamut.model.WriteName;
import dev.gamut.node.strategy.leaderless.state.ClientSequences;
import dev.gamut.node.strategy.leaderless.state.UsedNumbers;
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
      first.addRemote(client, new UsedNumbers(SequenceWindow.of(1), client * 1_000 + 3_600_000));
    }
    first.evictExpired(9_000_000);
    Map<Long, UsedNumbers> page = new TreeMap<>();
    assertEquals(first.lastChange(), first.changedAfter(0, 1 << 20, page));
    page.forEach(second::addRemote);

    for (long client = 1; client <= 20_000; client++) {
      OperationId write = id(client, client * 1_000);
      assertTrue(
          second.hasExpired(write) || second.mayBeUsed(WriteName.of(write)), write::toString);
    }
    assertTrue(second.hasExpired(id(1, 1_000)));
    assertFalse(second.hasExpired(id(6_000, 6_000_000)));
    assertNull(second.recordOf(Map.of(1L, new UsedNumbers(SequenceWindow.of(1), 1_000))));
  }
}
