package dev.gamut.client.core.operation;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Defect;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.model.OperationId;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class ClientIdTest {
  private static final HybridTime EXPIRES = HybridTime.ofMillis(99);

  @Test
  void theLowestUnfinishedIsAlwaysTheLowestThatIsUnfinished() {
    for (long seed = 1; seed <= 50; seed++) {
      RandomSource entropy = RandomSource.seeded(seed);
      ClientId id = new ClientId(3, EXPIRES, 0);
      TreeSet<Long> unfinished = new TreeSet<>();
      long expectedNext = 1;
      for (int step = 0; step < 3_000; step++) {
        boolean isFilling = step / 500 % 2 == 0;
        if (unfinished.isEmpty() || entropy.chance(isFilling ? 0.7 : 0.3)) {
          long begun = id.nextSequence();
          assertEquals(expectedNext++, begun);
          unfinished.add(begun);
        } else {
          List<Long> all = new ArrayList<>(unfinished);
          long finished = all.get(entropy.below(all.size()));
          unfinished.remove(finished);
          id.finish(finished);
        }
        long expected = unfinished.isEmpty() ? expectedNext : unfinished.first();
        assertEquals(expected, id.lowestUnfinished());
        assertEquals(expectedNext - expected, id.spread());
      }
    }
  }

  @Test
  void aWriteIsNamedWithWhatIsUnfinishedNow() {
    ClientId id = new ClientId(3, EXPIRES, 0);
    long first = id.nextSequence();
    long second = id.nextSequence();
    assertEquals(new OperationId(3, 2, 1, EXPIRES), id.name(second), "write 1 is unfinished");
    id.finish(first);
    assertEquals(new OperationId(3, 2, 2, EXPIRES), id.name(second));
  }

  @Test
  void aWriteFinishesOnce() {
    ClientId id = new ClientId(3, EXPIRES, 0);
    id.finish(id.nextSequence());
    assertThrows(Invariant.Violation.class, () -> id.finish(1));
    assertThrows(Invariant.Violation.class, () -> id.finish(2));
  }

  @Test
  void ignoringAnUnfinishedWriteIsDetected() {
    assertDetected(
        Defect.LOWEST_UNFINISHED_TOO_HIGH,
        "write 1 is unfinished",
        this::aWriteIsNamedWithWhatIsUnfinishedNow);
  }
}
