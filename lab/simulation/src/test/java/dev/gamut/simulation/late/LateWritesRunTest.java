package dev.gamut.simulation.late;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import dev.gamut.model.TableSpec;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("slow")
final class LateWritesRunTest {
  private static final long SEEDS = Long.getLong("lateSeeds", 5);
  private static final long NANOS = 60_000_000_000L;

  static List<TableSpec> tables() {
    return List.of(
        TableSpec.consensus("t").forNodes(3),
        TableSpec.singleLeader("t").forNodes(3),
        TableSpec.leaderless("t").lastWriterWins().forNodes(3));
  }

  @ParameterizedTest
  @MethodSource("tables")
  void whatItsCallerGaveUpNeverReplacesWhatIsNewer(TableSpec table) {
    for (long seed = 1; seed <= SEEDS; seed++) {
      LateWritesRun run = new LateWritesRun(seed, table);
      assertEquals(List.of(), run.run(NANOS), "seed " + seed);
      assertTrue(run.abandoned() > 0, "seed " + seed);
    }
  }

  @ParameterizedTest
  @MethodSource("tables")
  void aNodeThatTrustsTheTimeLeftIsFound(TableSpec table) {
    assertDetected(
        Defect.TRUST_TIME_LEFT,
        "came back after",
        20,
        seed -> assertEquals(List.of(), new LateWritesRun(seed, table).run(NANOS)));
  }
}
