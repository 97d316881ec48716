package dev.gamut.node.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.io.StepLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CachedClockTest {
  @Test
  void aTimerDoesNotSeeAnEarlierTimeThatItsIterationHasCached() {
    StepLoop loop = new StepLoop();
    // The iteration never ends.
    CachedClock clock = new CachedClock(loop, loop, () -> {});
    long dueNanos = clock.monotonicNanos() + 1_000;
    List<Long> seen = new ArrayList<>();
    var _ = clock.loop().schedule(dueNanos, () -> seen.add(clock.monotonicNanos()));

    loop.runUntil(() -> !seen.isEmpty(), 1_000);

    assertEquals(List.of(dueNanos), seen);
  }
}
