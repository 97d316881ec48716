package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.internal.Marker;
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

  /// Migrations and change feeds show an item without removing its expired values first.
  @Test
  void theAttemptThatExpiresLastIsShown() {
    assertEquals(List.of(RETRY), BOTH.shown().siblings());
    assertEquals(BOTH.seen(), BOTH.shown().seen());
  }

  @Test
  void theLatestAttemptWinsUntilTheLastOneExpires() {
    Item.Sibling other =
        new Item.Sibling(new Version(HybridTime.ofMillis(2), new Dot(3, 1)), Value.text("other"));
    Item.Sibling brief =
        new Item.Sibling(
            new Version(HybridTime.ofMillis(3), new Dot(4, 1)), FIRST.value(), FIRST.name());

    Item.Sibling winner =
        new Item(List.of(RETRY, other, brief), Frontier.EMPTY).shown().latest().single();

    assertEquals(brief.version(), winner.version());
    assertEquals(RETRY.deadlineMillis(), winner.deadlineMillis());
  }

  @Test
  void allAttemptsAreRemovedWithTheLast() {
    assertEquals(BOTH.seen(), BOTH.expiredAt(10_000));
    assertEquals(List.of(), BOTH.withoutExpired(10_000, BOTH.seen()).siblings());
  }
}
