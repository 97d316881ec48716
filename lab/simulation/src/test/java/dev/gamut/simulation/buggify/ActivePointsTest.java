package dev.gamut.simulation.buggify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.io.BatonSteps;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ActivePointsTest {
  private final Limit limit = new Limit("test.limit", 1_000, 1, 100);
  private final RarePath path = new RarePath("test.path");

  private static ActivePoints active(long seed, String... prefixes) {
    return new ActivePoints(seed, List.of(prefixes), () -> true);
  }

  private boolean isEverTaken() {
    return IntStream.range(0, 2_000).anyMatch(_ -> path.isTaken());
  }

  @Test
  void pointsAffectOnlyTheThreadsOfTheirRun() {
    assertTrue(active(1, "test.").during(() -> BatonSteps.onVirtualThread(limit::get)) <= 100);
    assertEquals(1_000, limit.get());
    assertFalse(isEverTaken());
  }

  @Test
  void aLimitFiresOnlyIfItChangesAResult() {
    ActivePoints points = active(1, "test.");
    assertTrue(points.during(() -> !limit.isReachedBy(0) && limit.isReachedBy(1_000)));
    assertTrue(points.during(() -> !limit.isExceededBy(1) && limit.cap(1) == 1));
    assertEquals(Map.of(), points.firedPoints());
    assertTrue(points.during(() -> limit.isExceededBy(1_000)));
    assertEquals(Set.of("test.limit"), points.firedPoints().keySet());
  }

  @Test
  void everyScarcePointExists() {
    RareBuggifyPoints.NAMES.forEach(
        name -> assertTrue(DeclaredBuggifyPoints.names().contains(name), name));
  }

  @Test
  void pathsAreTakenOnlyWhileFaultsAreInjected() {
    assertTrue(active(1, "test.").during(this::isEverTaken));
    assertFalse(new ActivePoints(1, List.of("test."), () -> false).during(this::isEverTaken));
  }

  @Test
  void someSeedsActivateALimitAndSelectingItByNameKeepsItsValue() {
    int activated = 0;
    for (long seed = 0; seed < 1_000; seed++) {
      long value = active(seed).during(limit::get);
      if (value != limit.production()) {
        activated++;
        assertEquals(value, active(seed, "test.limit").during(limit::get));
        assertEquals(1_000L, active(seed, "test.path").during(limit::get));
      }
    }
    assertTrue(activated > 150 && activated < 300, activated + " of 1,000 seeds");
  }
}
