package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import java.util.Map;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class SequenceWindowTest {
  @Test
  void aWindowIsExactForItsLastNumbersAndContainsAllUsedOnes() {
    RandomSource entropy = RandomSource.seeded(1);
    TreeSet<Long> used = new TreeSet<>();
    SequenceWindow window = SequenceWindow.EMPTY;
    for (int i = 0; i < 200; i++) {
      long next =
          Math.max(1, window.highest() - 5_000 + entropy.below(i % 20 == 19 ? 10_000 : 5_500));
      used.add(next);
      window = window.union(SequenceWindow.of(next));
      for (long number = Math.max(1, used.last() - 4_095); number < used.last() + 99; number++) {
        assertEquals(used.contains(number), window.contains(number));
      }
      assertTrue(used.stream().allMatch(window::contains));
      assertTrue(window.gaps().size() <= SequenceWindow.GAPS_MAX);
    }
  }

  @Test
  void threadsCanTakeTheirNumbersFromSeparateRanges() {
    SequenceWindow window = SequenceWindow.EMPTY;
    for (long offset = 1; offset < 10_000; offset += 7) {
      SequenceWindow before = window;
      for (long first = 0; first < 8_000_000; first += 1_000_000) {
        assertFalse(window.contains(first + offset));
        window = window.union(SequenceWindow.of(first + offset));
        assertTrue(window.contains(first + offset));
      }
      assertTrue(window.containsAll(before));
    }
  }

  @Test
  void gapsMatchTheirGoldenSample() throws MalformedException {
    var clients = Map.of(5L, SequenceWindow.of(4_106).union(SequenceWindow.of(3)));
    ByteWriter out = new ByteWriter();
    SequenceWindow.write(clients, out);
    Bytes encoded = out.take();

    assertEquals("01058a200101" + "02" + "0101" + "0206", encoded.toHex());
    assertEquals(clients, SequenceWindow.read(new ByteReader(encoded)));
  }
}
