package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The attempts of one put can expire at different times.
final class ExpiredAttemptTest {
  private static final Item.Sibling FIRST = attempt(1, 1_000);
  private static final Item.Sibling RETRY = attempt(2, 9_000);
  private static final Item BOTH = new Item(List.of(FIRST, RETRY), Frontier.EMPTY);

  private static Item.Sibling attempt(long origin, long ttlMillis) {
    return new Item.Sibling(
        new Version(HybridTime.ofMillis(1), new Dot(origin, 1)),
        Value.text("v").withTtl(ttlMillis),
        new WriteName(7, 1));
  }

  @Test
  void aMarkerDoesNotTakeTheExpirationOfOneAttemptForItsReplacement() {
    Item.Sibling marker = Marker.Attempt.of(FIRST).carriedBy(FIRST.version());
    Item swept = BOTH.withoutExpired(5_000, BOTH.seen()).fill(BOTH.seen());
    Item marked = swept.merge(new Item(List.of(marker), Frontier.EMPTY));

    assertEquals(List.of(RETRY), marked.at(5_000).shown().siblings());
    assertEquals(Frontier.EMPTY, BOTH.expiredAt(5_000));
  }

  @Test
  void allAttemptsAreRemovedWithTheLast() {
    assertEquals(BOTH.seen(), BOTH.expiredAt(10_000));
    assertEquals(List.of(), BOTH.withoutExpired(10_000, BOTH.seen()).siblings());
  }
}
