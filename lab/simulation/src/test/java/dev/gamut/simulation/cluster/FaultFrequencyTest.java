package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Computes from the drawn mixes, without running them, how often cluster runs inject each fault.
class FaultFrequencyTest {
  private static final int SEEDS = 4_000;
  private static final int CAMPAIGN_SEEDS = 200;

  /// Somewhat less than the mean length of the faulty phase.
  private static final double FAULTY_MINUTES = 1 / 3.0;

  /// Leaves a margin, because a fault may find no target or have no effect.
  private static final double RUNS_MIN = 4;

  /// These need a disk that may lose synced data, which about half of the runs have.
  private static final Set<FaultKind> DAMAGING =
      EnumSet.of(
          FaultKind.READ_FAILED,
          FaultKind.BITS_ROTTED,
          FaultKind.BIT_FLIPPED,
          FaultKind.WRITE_MISDIRECTED,
          FaultKind.WRITE_LOST,
          FaultKind.SECTOR_UNREADABLE,
          FaultKind.DIRECTORY_RETURNED,
          FaultKind.DISK_REPLACED);

  @Test
  void aSmallCampaignInjectsEveryKindOfFaultInSeveralRuns() {
    Map<FaultKind, Double> runs = new EnumMap<>(FaultKind.class);
    for (long seed = 1; seed <= SEEDS; seed++) {
      FaultMix mix = new ClusterRun(seed, Strategies.ANY).world().mix();
      for (FaultKind kind : FaultKind.values()) {
        if (kind.isDrawn()) {
          runs.merge(kind, chanceInRun(mix, kind) * CAMPAIGN_SEEDS / SEEDS, Double::sum);
        }
      }
    }
    runs.values().removeIf(expected -> expected >= RUNS_MIN);
    assertEquals(
        Map.of(), runs, "expected runs with each fault in " + CAMPAIGN_SEEDS + " cluster runs");
  }

  private static double chanceInRun(FaultMix mix, FaultKind kind) {
    double rate = mix.rate(kind);
    return kind.measure() == FaultKind.Measure.PER_MINUTE
        ? (1 - Math.exp(-rate * FAULTY_MINUTES)) * (DAMAGING.contains(kind) ? 0.5 : 1)
        : Math.signum(rate);
  }
}
