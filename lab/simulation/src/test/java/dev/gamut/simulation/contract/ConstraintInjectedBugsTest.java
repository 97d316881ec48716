package dev.gamut.simulation.contract;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.Defect;
import dev.gamut.simulation.world.SimulatedWorld;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The constraint test detects bugs in range locks and in the maintenance of indexes.
@Tag("bug-search")
final class ConstraintInjectedBugsTest {
  private static final int SEEDS = 20;

  @ParameterizedTest
  @CsvSource({
    "TRUST_RANGE_READ, no serial order",
    "LOCK_THROUGH_FIRST_RESULT, no serial order",
    "IGNORE_OWN_DUPLICATES, a duplicate was accepted",
    "TRUST_EXPIRED_ROWS, a duplicate was accepted",
    "TRUST_ROW_WITHOUT_DOCUMENT, reported that did not exist"
  })
  void clientsObserveTheBug(Defect bug, String check) {
    assertDetected(bug, check, SEEDS, seed -> run(seed, false));
  }

  /// Clients observe these bugs in few runs, because other locks or later writes hide them.
  @ParameterizedTest
  @CsvSource({
    "IGNORE_RANGE_LOCKS, writes to a locked range",
    "LOCK_RANGE_OVER_PREPARED, locks a range with a prepared write",
    "TRUST_PREDICTED_ROWS, synchronous index:"
  })
  void anInternalCheckDetectsTheBug(Defect bug, String check) {
    assertDetected(bug, check, SEEDS, seed -> run(seed, true));
  }

  /// Skips seed 1, whose distant node leaves time for few operations.
  private static void run(long seed, boolean hasInternalChecks) {
    ContractRun run = ContractRun.ofConstraints(seed + 1, false);
    SimulatedWorld world = run.newWorld();
    if (hasInternalChecks) {
      world.enableInternalChecks();
    }
    assertNull(ContractSimulation.report(run, world).failure());
  }
}
