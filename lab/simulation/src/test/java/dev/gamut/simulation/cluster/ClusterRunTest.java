package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Whole clusters by seed. `-Dseed=F` begins elsewhere, `-Dseeds=N` runs more of them.
@Tag("slow")
final class ClusterRunTest {
  private static final long FIRST_SEED = Long.getLong("seed", 1);
  private static final int SEEDS = Integer.getInteger("seeds", 25);

  @Test
  void everySeedHolds() {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      RunReport report = new ClusterRun(seed, Strategies.ANY).run();
      assertNull(report.failure(), "seed " + seed + ", replay it with -Dseed=" + seed);
      assertTrue(report.invariantChecks() > 0, "nothing was checked");
      assertTrue(report.succeededAfterHealing() > 0, "no progress");
    }
  }

  @Test
  void withoutFaultsNothingFails() {
    RunReport report = new ClusterRun(3, FaultMix.quiet(), RunParameters.forSpeed()).run();
    assertNull(report.failure());
    assertEquals(report.operations(), report.succeeded());
  }
}
