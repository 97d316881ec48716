package dev.gamut.simulation.workload;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.model.StrategyKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class WorkloadTest {
  private static final int SEEDS = 2_000;

  @ParameterizedTest
  @EnumSource
  void anyTwoAreDrawnTogetherBySomeSeedsAndApartByOthers(StrategyKind strategy) {
    List<Set<Workload>> draws =
        LongStream.range(0, SEEDS).mapToObj(seed -> Workload.drawnBy(seed, strategy)).toList();
    List<String> missing = new ArrayList<>();
    for (Workload one : Workload.values()) {
      for (Workload other : Workload.values()) {
        boolean isTogether = false;
        boolean isApart = one == other;
        for (Set<Workload> drawn : draws) {
          isTogether |= drawn.contains(one) && drawn.contains(other);
          isApart |= drawn.contains(one) && !drawn.contains(other);
        }
        if (one.runsOn(strategy) && other.runsOn(strategy) && !(isTogether && isApart)) {
          missing.add(one + " with " + other);
        }
      }
    }
    assertEquals(List.of(), missing);
  }

  @ParameterizedTest
  @EnumSource
  void theNumberOfCostlyWorkloadsRangesFromZeroToTheLimit(StrategyKind strategy) {
    int least = Workload.values().length;
    int most = 0;
    for (long seed = 0; seed < SEEDS; seed++) {
      int count =
          (int) Workload.drawnBy(seed, strategy).stream().filter(Workload::isCostly).count();
      least = Math.min(least, count);
      most = Math.max(most, count);
    }
    assertEquals(0, least);
    assertEquals(strategy.hasQuorums() ? 2 : 3, most);
  }
}
