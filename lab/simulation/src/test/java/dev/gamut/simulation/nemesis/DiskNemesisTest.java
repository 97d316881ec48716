package dev.gamut.simulation.nemesis;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

final class DiskNemesisTest {
  private static double highestRate(FaultKind kind, FaultMix mix) {
    SimulatedWorld world = new SimulatedWorld(1, mix);
    SeededRandom draws = new SeededRandom(1);
    DiskNemesis disks = new DiskNemesis(world, draws, new ActiveFaults(world, draws));
    return DoubleStream.generate(() -> disks.failureRate(kind)).limit(200).max().orElseThrow();
  }

  @Test
  void aDiskLosesEveryWriteOnlyIfRollbacksAreRequested() {
    FaultMix rollbacks = FaultMix.quiet().with(FaultKind.DISK_ROLLED_BACK, 1);
    assertEquals(0.5, highestRate(FaultKind.WRITE_LOST, FaultMix.quiet()));
    assertEquals(1.0, highestRate(FaultKind.WRITE_LOST, rollbacks));
  }

  @Test
  void reportedFailuresMayAffectEveryWrite() {
    assertEquals(1.0, highestRate(FaultKind.WRITE_FAILED, FaultMix.quiet()));
  }
}
