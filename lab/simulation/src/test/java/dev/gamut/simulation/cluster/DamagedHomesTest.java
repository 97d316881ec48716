package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.RandomSource;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replicas of leaderless tables whose disks lose a lot, while processes end all the time.
@Tag("slow")
final class DamagedHomesTest {
  private static final List<FaultKind> OFTEN =
      List.of(
          FaultKind.BITS_ROTTED,
          FaultKind.BIT_FLIPPED,
          FaultKind.SECTOR_UNREADABLE,
          FaultKind.WRITE_LOST,
          FaultKind.WRITE_MISDIRECTED,
          FaultKind.POWER_LOST,
          FaultKind.PROCESS_KILLED);

  private static FaultMix mix() {
    FaultMix mix = FaultMix.quiet();
    for (FaultKind kind : OFTEN) {
      mix = mix.with(kind, kind.rateMax());
    }
    return mix;
  }

  @Test
  void areRebuiltAndNothingIsLost() {
    AtomicInteger rebuilds = new AtomicInteger();
    for (long seed = 1; seed <= 12; seed++) {
      RunParameters shape =
          RunParameters.drawn(RandomSource.seeded(seed)).leaderless(RandomSource.seeded(~seed));
      ClusterRun run = new ClusterRun(seed, mix(), ClusterRun.withResultChecks(shape));
      run.world().onNote(note -> rebuilds.addAndGet(note.contains("stage=rebuilding") ? 1 : 0));
      assertNull(run.run().failure(), "seed " + seed);
    }
    assertTrue(rebuilds.get() > 10, rebuilds + " replicas were rebuilt");
  }
}
