package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.model.internal.SequenceWindow;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class SequenceWindowTest {
  private static SequenceWindow windowOf(LongStream numbers) {
    return SequenceWindow.unionOf(numbers.mapToObj(SequenceWindow::of).toList());
  }

  @Test
  void theHighest65536NumbersAreExactAndNoUsedNumberIsLost() {
    long[] used = LongStream.rangeClosed(1, 80_000).map(i -> 3 * i).toArray();
    SequenceWindow window = windowOf(Arrays.stream(used)).limited(1);

    assertTrue(window.floor() > 0);
    for (int i = 0; i < used.length; i++) {
      assertTrue(window.contains(used[i]));
      if (i >= used.length - 65_536) {
        assertTrue(window.containsExactly(used[i]));
        assertFalse(window.contains(used[i] + 1));
      }
    }
  }

  @Test
  void finishedNumbersAreSummarizedUnlessTheyAreRecent() {
    SequenceWindow window = SequenceWindow.EMPTY;
    for (long number = 2; number <= 40_000; number += 2) {
      window = window.union(SequenceWindow.of(number), number);
    }

    assertTrue(window.sizeBytes() < 8_000);
    assertTrue(window.contains(2));
    assertFalse(window.contains(40_001 - SequenceWindow.RECENT));
  }

  @Test
  void pagesOfTheDifferenceCompleteAnotherWindow() {
    RandomSource entropy = RandomSource.seeded(1);
    for (int run = 0; run < 50; run++) {
      long[] used = LongStream.range(0, 400).map(i -> 1L + entropy.below(20_000)).toArray();
      SequenceWindow source =
          windowOf(Arrays.stream(used, 0, 200)).summarizedTo(entropy.below(9_000));
      SequenceWindow target =
          windowOf(Arrays.stream(used, 200, 400)).summarizedTo(entropy.below(9_000));
      SequenceWindow all = source.union(target);
      assertEquals(all, target.union(source));
      assertEquals(all, SequenceWindow.unionOf(all.parts().stream().map(all::part).toList()));

      for (int pages = 0; !target.containsAll(source); pages++) {
        assertTrue(pages <= source.parts().size());
        target = target.union(source.without(target).head(40));
      }
      assertEquals(all, target);
      assertTrue(Arrays.stream(used).allMatch(all::contains));
    }
  }

  @Test
  void theLargestNumberIsRepresented() {
    SequenceWindow window = SequenceWindow.of(Long.MAX_VALUE).union(SequenceWindow.of(1));

    assertEquals(Long.MAX_VALUE, window.highest());
    assertTrue(window.filled().containsAll(window));
  }

  @Test
  void threadsCanTakeTheirNumbersFromSeparateRanges() {
    SequenceWindow window = SequenceWindow.EMPTY;
    for (long offset = 1; offset < 10_000; offset += 7) {
      SequenceWindow before = window;
      for (long first = 0; first < 8_000_000; first += 1_000_000) {
        assertFalse(window.contains(first + offset));
        window = window.union(SequenceWindow.of(first + offset)).limited(Long.MAX_VALUE);
        assertTrue(window.contains(first + offset));
      }
      assertTrue(window.containsAll(before));
    }
  }

  @Test
  void aWindowMatchesItsGoldenSample() throws MalformedException {
    var clients = Map.of(5L, windowOf(LongStream.of(3, 4, 4_106)).summarizedTo(9));
    ByteWriter out = new ByteWriter();
    SequenceWindow.write(clients, out);
    Bytes encoded = out.take();

    assertEquals("0105" + "09" + "010301" + "0104010a00", encoded.toHex());
    assertEquals(clients, SequenceWindow.read(new ByteReader(encoded)));
  }
}
