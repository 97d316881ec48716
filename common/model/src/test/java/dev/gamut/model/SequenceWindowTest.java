package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.RandomSource;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class SequenceWindowTest {
  @Test
  void aWindowIsExactForItsLastNumbersAndContainsAllEarlierOnes() {
    RandomSource entropy = RandomSource.seeded(1);
    TreeSet<Long> used = new TreeSet<>();
    SequenceWindow window = SequenceWindow.EMPTY;
    for (int i = 0; i < 200; i++) {
      long next =
          Math.max(1, window.highest() - 5_000 + entropy.below(i % 20 == 19 ? 10_000 : 5_500));
      used.add(next);
      window = window.union(SequenceWindow.of(next));
      for (long number = Math.max(1, used.last() - 4_200); number < used.last() + 99; number++) {
        assertEquals(
            used.contains(number) || number <= used.last() - 4_096, window.contains(number));
      }
    }
  }
}
