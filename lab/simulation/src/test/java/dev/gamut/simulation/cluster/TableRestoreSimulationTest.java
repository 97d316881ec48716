package dev.gamut.simulation.cluster;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Defect;
import dev.gamut.model.TableSpec;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs [RestoreScenario]. `-Dseeds=N` runs more seeds.
final class TableRestoreSimulationTest {
  private static final int SEEDS = Integer.getInteger("seeds", 1);

  private static void assertHolds(TableSpec kind, boolean stopsNode) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      assertEquals(List.of(), new RestoreScenario(seed, kind, stopsNode).run(), "seed " + seed);
    }
  }

  @Test
  void consensusTablesAreReplacedAndRenamed() {
    assertHolds(TableSpec.consensus("t"), false);
  }

  @Test
  void singleLeaderTablesAreReplacedAndRenamed() {
    assertHolds(TableSpec.singleLeader("t"), false);
  }

  @Test
  void leaderlessTablesAreReplacedAndRenamed() {
    assertHolds(TableSpec.leaderless("t"), false);
  }

  @Test
  void aNodeThatIsDownDuringTheLoadRebuildsItsReplicas() {
    assertHolds(TableSpec.leaderless("t"), true);
  }

  @Test
  @Tag("bug-search")
  void servingByThePreviousNameIsDetected() {
    assertDetected(
        Defect.SERVE_BY_PREVIOUS_NAME,
        "is not in a table that had the name",
        100,
        seed ->
            assertEquals(
                List.of(), new RestoreScenario(seed, TableSpec.consensus("t"), false).run()));
  }
}
