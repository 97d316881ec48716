package dev.gamut.simulation.world;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.base.Invariant;
import org.junit.jupiter.api.Test;

final class SyncCoverageTest {
  private final SyncCoverage coverage = new SyncCoverage();

  @Test
  void aJobThatSyncsMustCoverTheWritesOfEarlierJobs() {
    coverage.written("a");
    coverage.written("b");
    assertDoesNotThrow(coverage::jobEnded);

    coverage.syncing("b");
    assertThrows(Invariant.Violation.class, coverage::jobEnded);

    coverage.syncing("a");
    assertDoesNotThrow(coverage::jobEnded);
  }
}
