package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RepeatedAddTest {
  private static Item.Sibling put(long origin, long millis, int number) {
    return new Item.Sibling(
        new Version(HybridTime.ofMillis(millis), new Dot(origin, 1)),
        Value.text("v" + number),
        new WriteName(7, number));
  }

  @Test
  void aPutRemainsTheWinnerWhenItsEarlierAttemptArrives() {
    Item.Sibling retry = put(3, 30, 1);
    Item item = new Item(List.of(put(1, 10, 1), put(2, 20, 2), retry), Frontier.EMPTY);

    Item shown = ConflictPolicy.ADD_WINS.shown(item);

    assertEquals(retry, shown.single());
    assertEquals(item.seen(), shown.seen());
  }
}
