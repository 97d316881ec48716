package dev.gamut.storage.journal;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Replay one with `-Dseed=N`, explore more with `-Djournal.seeds=N`.
class JournalModelTest {
  private static final long SEEDS = Long.getLong("journal.seeds", 300);
  private static final long ONLY = Long.getLong("seed", -1);

  @Test
  void holdsWhatItAcknowledgedThroughEveryCrash() {
    JournalRun total = runAll(Weather.FAIR, SEEDS);
    assertTrue(total.crashes > SEEDS && total.acknowledgedCount > SEEDS * 10, "traffic flowed");
    assertTrue(total.recycled > SEEDS / 4 && total.copiedBytes > 0, "segments were recycled");
    assertTrue(total.readCount > SEEDS);
  }

  @Test
  void ridesOutReadsAndWritesThatFail() {
    runAll(Weather.FAILING, SEEDS / 2);
  }

  /// Whole segments are begun that nothing can be written to.
  @Test
  void losesNothingAndSuspectsNothingWhereMostWritesFail() {
    JournalRun total = runAll(Weather.REFUSING, SEEDS);
    assertTrue(total.crashes > SEEDS && total.recycled > SEEDS / 4, "" + total.recycled);
  }

  @Test
  void waitsWhileTheDiskIsFullAndGoesOnAfterwards() {
    JournalRun total = runAll(Weather.FULL, SEEDS / 2);
    assertTrue(total.timesFull > SEEDS / 20, "the disk was full: " + total.timesFull);
  }

  private static JournalRun runAll(Weather weather, long seeds) {
    JournalRun total = new JournalRun(0, weather);
    for (long seed = ONLY >= 0 ? ONLY : 0; seed < (ONLY >= 0 ? ONLY + 1 : seeds); seed++) {
      JournalRun run = run(seed, weather);
      total.crashes += run.crashes;
      total.acknowledgedCount += run.acknowledgedCount;
      total.recycled += run.recycled;
      total.copiedBytes += run.copiedBytes;
      total.timesFull += run.timesFull;
      total.readCount += run.readCount;
    }
    return total;
  }

  private static JournalRun run(long seed, Weather weather) {
    JournalRun run = new JournalRun(seed, weather);
    try {
      run.run();
    } catch (RuntimeException | Error e) {
      throw new AssertionError("seed " + seed + " in " + weather, e);
    }
    return run;
  }

  @ParameterizedTest
  @CsvSource({
    "SKIP_SYNC, the journal holds what no prefix makes",
    "PERSISTED_OUT_OF_ORDER, the journal holds what no prefix makes",
    "FORGET_STATE_ON_RECYCLE, has lost the record of its start",
    "RECYCLE_TOO_EARLY, has lost entries"
  })
  void injectedBugsAreDetected(Defect bug, String check) {
    assertDetected(bug, check, 300, seed -> new JournalRun(seed, Weather.FAIR).run());
  }
}
