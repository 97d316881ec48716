package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.WriteName;
import org.junit.jupiter.api.Test;

/// A partition that sees no client id from the catalog for days still forgets expired clients.
final class IsolatedClientsTest {
  private static final long START_MILLIS = 1_800_000_000_000L;

  private static OperationId id(int second) {
    return new OperationId(
        WriteName.NODE_CLIENT_MIN + second,
        1,
        1,
        OperationId.expiry(time(second).millis(), 600_000));
  }

  private static HybridTime time(int second) {
    return HybridTime.ofMillis(START_MILLIS + 1_000L * second);
  }

  @Test
  void theOutcomesOfShortLivedClientsAreBounded() {
    DeduplicationTable table = new DeduplicationTable(Bytes.EMPTY);
    int end = 3 * 86_400;
    for (int second = 0; second < end; second += 6) {
      table.advanceTime(time(second - second % 600));
      assertNull(table.find(id(second), time(second)));
      table.remember(id(second), new Outcome.Applied(Version.NONE));
    }
    assertTrue(table.clientCount() < 33_000, table.clientCount() + " clients");
    assertEquals(new Outcome.Unknown(Outcome.Cause.EXPIRED), table.find(id(0), time(end)));
  }
}
