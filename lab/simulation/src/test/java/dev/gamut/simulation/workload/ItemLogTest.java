package dev.gamut.simulation.workload;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.simulation.workload.ItemLog.Content;
import dev.gamut.simulation.workload.ItemLog.ItemId;
import dev.gamut.simulation.workload.ItemLog.State;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ItemLogTest {
  private static final ItemId ITEM = new ItemId("orders", Key.of("k"));

  private final ItemLog log = new ItemLog();
  private final Content changed = log.newContent(1, 0, 100);

  /// Records a put that expires at 1,100 ms, and returns a field change that follows it.
  private State invokeFieldChange() {
    Content first = log.newContent(0, 0, 100);
    log.invoke(ITEM, first, false);
    read(first, 1_000, 100);
    return log.invoke(ITEM, changed, true);
  }

  private State read(Content content, long writtenMillis, long ttlMillis) {
    Version version = new Version(HybridTime.ofMillis(writtenMillis), new Dot(2, content.id()));
    return log.identify(ITEM, Item.of(version, content.value().withTtl(ttlMillis)), "a read");
  }

  private void assertRejected(long writtenMillis, long ttlMillis) {
    var violation =
        assertThrows(Invariant.Violation.class, () -> read(changed, writtenMillis, ttlMillis));
    assertTrue(String.valueOf(violation.getMessage()).contains("an item keeps its TTL"));
  }

  @Test
  void aTransactionThatFinishesAfterTheDeadlineWritesTheShortestTtl() {
    State change = invokeFieldChange();
    change.transaction = List.of(change);
    assertSame(change, read(changed, 1_200, 1));
  }

  @Test
  void aLateTransactionMayNotWriteALongerTtl() {
    State change = invokeFieldChange();
    change.transaction = List.of(change);
    assertRejected(1_200, 100);
  }

  @Test
  void aTimelyTransactionMayNotShortenTheTtl() {
    State change = invokeFieldChange();
    change.transaction = List.of(change);
    assertRejected(1_050, 1);
  }

  @Test
  void aSingleWriteMayNotMoveTheDeadline() {
    invokeFieldChange();
    assertRejected(1_200, 1);
  }
}
