package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import java.util.List;
import org.junit.jupiter.api.Test;

final class FoldedMarkersTest {
  private static Version version(long origin) {
    return new Version(HybridTime.ZERO, new Dot(origin, 1));
  }

  @Test
  void aSessionsDeleteSupersedesAnotherReplicasValueWithoutItsMarker() {
    Item seen = Item.of(version(1), Value.text("seen"));
    Item concurrent = Item.of(version(3), Value.text("concurrent"));
    Marker past = new Marker.SessionPast(seen.seen(), WriteName.NONE);
    Item.Sibling delete = new Item.Sibling(version(2), Value.TOMBSTONE);
    Item folded =
        Markers.foldIntoContext(
            new Item(List.of(delete, past.carriedBy(version(2))), Frontier.EMPTY));
    assertFalse(Markers.areIn(folded));
    assertEquals(concurrent.siblings(), folded.merge(seen).merge(concurrent).live());
  }

  @Test
  void thePastOfAnOverflowedSessionMatchesItsGoldenSample() throws MalformedException {
    Marker past =
        new Marker.SessionPast(Marker.SessionPast.until(new HybridTime(9)), WriteName.NONE);
    Item.Sibling stored = past.carriedBy(version(2));

    assertEquals("0201" + "ffffffffffffffff7f" + "010008" + "00", stored.value().bytes().toHex());
    assertEquals(past, Marker.decode(stored));
  }
}
