package dev.gamut.protocol.leaderless.message;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Markers;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One key is overwritten many times while an unreachable replica prevents garbage collection.
final class MarkerGrowthTest {
  private static final MergeRules RULES =
      new MergeRules(ConflictPolicy.SIBLINGS, Item.SIBLING_COUNT_MAX, true);

  private Item item = Item.NOTHING;
  private long lastDot;

  private static Item.Sibling attempt(Dot dot, WriteName name) {
    return new Item.Sibling(
        new Version(HybridTime.ofMillis(dot.sequence()), dot), Value.text("v"), name);
  }

  private boolean overwrite(WriteName name, boolean isRetry) {
    Marking marking = new Marking(isRetry, Frontier.EMPTY, Frontier.EMPTY, List.of());
    Item.Sibling put = attempt(new Dot(1, ++lastDot), name);
    Write write =
        RULES.coordinate(
            new LogRecord.CoordinatedWrite(Bytes.utf8("k"), put, Context.of(item), marking), item);
    item = write == null ? item : item.merge(write.item());
    return write != null;
  }

  private boolean survives(WriteName name) {
    Dot remote = new Dot(2, 1);
    return item.merge(new Item(List.of(attempt(remote, name)), Frontier.EMPTY)).sibling(remote)
        != null;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replacedPutsAreRecordedExactlyInAFewBytesEach(boolean areRetries) {
    for (int number = 2; number <= 1_400; number += 2) {
      assertTrue(overwrite(new WriteName(7, number), areRetries));
    }

    for (int number = 1; number < 1_400; number += 7) {
      assertEquals(number % 2 == 1, survives(new WriteName(7, number)), "put " + number);
    }
    assertTrue(item.encode().length() < 2_500, () -> item.encode().length() + " bytes");
    assertTrue(overwrite(new WriteName(7, 2), true));
    assertEquals(new WriteName(7, 1_400), item.shown().single().name());
    assertFalse(Markers.areIn(item.withoutTombstones(item.seen())));
  }

  @Test
  void theAttemptsOfAPutCountOnceTowardTheSiblingLimit() {
    MergeRules rules = new MergeRules(ConflictPolicy.SIBLINGS, 2, true);
    WriteName retried = new WriteName(7, 1);
    item =
        new Item(
            List.of(attempt(new Dot(2, 1), retried), attempt(new Dot(3, 1), retried)),
            Frontier.EMPTY);

    for (int number = 2; number <= 3; number++) {
      Item.Sibling put = attempt(new Dot(1, number), new WriteName(7, number));
      Write write =
          rules.coordinate(
              new LogRecord.CoordinatedWrite(Bytes.utf8("k"), put, null, Marking.PLAIN), item);
      item = write == null ? item : item.merge(write.item());
      assertEquals(2, item.shown().siblings().size());
    }
  }

  @Test
  void aFullItemRejectsRetriesAndAcceptsFirstAttemptsWithoutGrowing() {
    long number = 1L << 50;
    long client = WriteName.OWN_CLIENT_MIN;
    while (overwrite(new WriteName(client, number), true)) {
      assertTrue(
          ++client < WriteName.OWN_CLIENT_MIN + 2_000, "the item accepts retries without a limit");
    }

    for (int i = 1; i <= 200; i++) {
      assertTrue(overwrite(new WriteName(client + i, number), false));
    }

    assertFalse(survives(new WriteName(client - 1, number)));
    assertTrue(item.encode().length() < 36_000, () -> item.encode().length() + " bytes");
  }
}
