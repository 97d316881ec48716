package dev.gamut.replication.paxos;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import dev.gamut.testing.Cases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Many random schedules; `-Dseed=N` runs the one that failed.
@Tag("randomized")
final class PaxosScheduleTest {
  private static final Long ONLY = Long.getLong("seed");
  private static final int SEEDS = Cases.count(3_000);

  /// The rarest injected bug is detected by about one seed in 2,500.
  private static final int DEFECT_SEEDS = 100_000;

  private static final int STEPS = 500;

  private static PaxosSchedule run(long seed) {
    return run(seed, 0);
  }

  private static PaxosSchedule run(long seed, int spare) {
    PaxosSchedule schedule = new PaxosSchedule(seed, seed % 4 == 0 ? 5 : 3, spare);
    try {
      schedule.run(STEPS);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
    }
    return schedule;
  }

  @Test
  void everyKeyHasOneOrderAndNothingRejectedIsInIt() {
    int applied = 0;
    int rejected = 0;
    int read = 0;
    int atOnce = 0;
    int dropped = 0;
    int late = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      if (ONLY == null || ONLY == seed) {
        PaxosSchedule schedule = run(seed);
        late += schedule.late();
        applied += schedule.applied;
        rejected += schedule.rejected;
        read += schedule.read;
        atOnce += schedule.atOnce;
        dropped += schedule.dropped();
      }
    }
    if (ONLY == null) {
      assertTrue(applied > 3 * SEEDS, applied + " applied");
      assertTrue(rejected > SEEDS / 2, rejected + " rejected");
      assertTrue(read > SEEDS, read + " read");
      assertTrue(atOnce > SEEDS / 4, atOnce + " in one round trip");
      assertTrue(dropped > 3 * SEEDS, dropped + " states dropped");
      assertTrue(late > SEEDS, late + " messages came when nobody expected them");
    }
  }

  @Test
  void homesMoveMeanwhile() {
    int moved = 0;
    int applied = 0;
    int dropped = 0;
    for (long seed = 1; seed <= SEEDS; seed++) {
      if (ONLY == null || ONLY == seed) {
        PaxosSchedule schedule = run(seed, 2);
        moved += schedule.moved();
        applied += schedule.applied;
        dropped += schedule.dropped();
      }
    }
    if (ONLY == null) {
      assertTrue(moved > SEEDS, moved + " moved");
      assertTrue(applied > 2 * SEEDS, applied + " applied");
      assertTrue(dropped > SEEDS, dropped + " states dropped");
    }
  }

  @Test
  @Tag("bug-search")
  void countingOneQuorumInAMoveIsDetected() {
    assertDetected(
        Defect.COUNT_QUORUM_ONCE_IN_MOVE, "two orders", DEFECT_SEEDS, seed -> run(seed, 2));
  }

  @ParameterizedTest
  @CsvSource({"PROMISE_ANY_BALLOT, two orders", "COLLECT_STATE_UNSETTLED, an operation hangs"})
  @Tag("bug-search")
  void injectedBugsAreDetected(Defect bug, String check) {
    assertDetected(bug, check, DEFECT_SEEDS, PaxosScheduleTest::run);
  }
}
