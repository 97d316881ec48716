package dev.gamut.bench.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.bench.host.ThreadCpu.Role;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.PrimitiveIterator;
import org.junit.jupiter.api.Test;

final class WarmUpTest {
  @Test
  void endsAfterTwoConsecutiveSlicesWithLittleCompilation() throws Exception {
    assertEquals(20, seconds(WarmUp.UNTIL_COMPILED, 0, 0));
    assertEquals(50, seconds(WarmUp.UNTIL_COMPILED, 40, 2, 3, 2, 1));
  }

  @Test
  void endsAtItsLimit() throws Exception {
    double[] busy = new double[100];
    Arrays.fill(busy, 40);
    assertEquals(240, seconds(WarmUp.UNTIL_COMPILED, busy));
    assertEquals(7, seconds(WarmUp.fixed(Duration.ofSeconds(7)), busy));
  }

  @Test
  void lastsAMinuteWithoutThreadTimes() throws Exception {
    assertEquals(Duration.ofMinutes(1), WarmUp.UNTIL_COMPILED.run(_ -> CpuBreakdown.NONE));
  }

  private static long seconds(WarmUp warmUp, double... jitPercents) throws Exception {
    PrimitiveIterator.OfDouble slices = Arrays.stream(jitPercents).iterator();
    WarmUp.Load load =
        _ -> {
          double jit = slices.nextDouble();
          return new CpuBreakdown(Map.of(Role.JIT, jit, Role.OTHER, 100 - jit), 1);
        };
    return warmUp.run(load).toSeconds();
  }
}
