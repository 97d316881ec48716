package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.PackedDots;
import org.junit.jupiter.api.Test;

final class PackedDotsTest {
  @Test
  void itCoversTheSameRangesAsItsFrontier() throws MalformedException {
    RandomSource entropy = RandomSource.seeded(1);
    for (int run = 0; run < 100; run++) {
      Frontier dots = Frontier.EMPTY;
      for (int i = 0; i < 12; i++) {
        long origin = 2L + 2L * entropy.below(2);
        long first = 1L + entropy.below(60);
        long step = 1L + entropy.below(4);
        for (int k = entropy.below(7); k >= 0; k--) {
          dots = dots.with(new Dot(origin, first + k * step));
        }
      }
      PackedDots packed = PackedDots.of(dots);
      packed.validate();
      assertTrue(packed.coversAll(dots));
      for (int i = 0; i < 1_000; i++) {
        long first = 1L + entropy.below(90);
        Frontier range = Frontier.ofRange(1L + entropy.below(5), first, first + entropy.below(4));
        assertEquals(dots.coversAll(range), packed.coversAll(range));
      }
    }
  }

  @Test
  void anArchiveMatchesItsGoldenSampleAndIsValidated() throws MalformedException {
    Frontier dots = Frontier.ofRange(2, 3, 5).join(Frontier.of(new Dot(6, 1)));
    for (long sequence = 12; sequence <= 33; sequence += 7) {
      dots = dots.with(new Dot(2, sequence));
    }
    Marker archive = new Marker.Archived(PackedDots.of(dots));
    Item.Sibling stored = archive.carriedBy(Version.NONE);
    assertEquals("070e" + "02031e06000201000407" + "04010000", stored.value().bytes().toHex());
    assertEquals(archive, Marker.decode(stored));

    // The only step exceeds the span.
    Marker invalid = new Marker.Archived(new PackedDots(Bytes.wrap(new byte[] {2, 3, 1, 1, 2})));
    assertThrows(MalformedException.class, () -> Marker.decode(invalid.carriedBy(Version.NONE)));
  }
}
