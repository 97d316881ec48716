package dev.gamut.simulation.cluster;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Defect;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Quorums;
import dev.gamut.model.StrategyKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import dev.gamut.simulation.workload.SimulationFocus;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Bugs that show only when a deposed leader has many entries that no other replica has.
@Tag("slow")
final class FailoverInjectedBugsTest {
  private static final int SEEDS = 60;

  @Test
  void aSnapshotThatIsMatchedWithoutItsTermIsDetected() {
    assertDetected(
        Defect.IGNORE_SNAPSHOT_TERM, "state-machine safety", SEEDS, FailoverInjectedBugsTest::run);
  }

  @Test
  void aDroppedLossRangeIsDetected() {
    assertDetected(Defect.FORGET_LOST_DISK, "silent loss", SEEDS, FailoverInjectedBugsTest::run);
  }

  private static void run(long seed) {
    var shape =
        new RunParameters(
            3,
            1,
            1,
            1,
            4,
            20,
            1,
            3,
            StrategyKind.CONSENSUS,
            PartitionBy.HASH,
            Quorums.NONE,
            false,
            false,
            Set.of(),
            SimulationFocus.FAILOVER);
    assertNull(new ClusterRun(seed, FaultMix.quiet(), shape).run().failure());
  }
}
