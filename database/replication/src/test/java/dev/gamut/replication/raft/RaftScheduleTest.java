package dev.gamut.replication.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.testing.Cases;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Random schedules: `-Dseed=N` replays one, `-Draft.schedules=N` runs that many.
@Tag("randomized")
class RaftScheduleTest {
  private static final int SCHEDULES = Integer.getInteger("raft.schedules", Cases.count(400));

  @ParameterizedTest(name = "catalog: {0}")
  @ValueSource(booleans = {false, true})
  void noScheduleOfFaultsBreaksAPropertyAndAllRecover(boolean isCatalog) {
    Long seed = Long.getLong("seed");
    if (seed != null) {
      new RaftSchedule(seed, isCatalog).run();
      return;
    }
    long committed = 0;
    long reads = 0;
    long losses = 0;
    long changes = 0;
    long relayed = 0;
    for (int i = 0; i < SCHEDULES; i++) {
      RaftSchedule schedule = new RaftSchedule(i, isCatalog);
      try {
        schedule.run();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("-Dseed=" + i + " " + schedule + ": " + e.getMessage(), e);
      }
      committed += schedule.committed();
      reads += schedule.readsServed();
      losses += schedule.losses();
      changes += schedule.changes();
      relayed += schedule.relayed();
    }
    assertTrue(committed > 100L * SCHEDULES, "little was committed: " + committed);
    assertTrue(reads > 50L * SCHEDULES, "few reads were served: " + reads);
    assertTrue(changes > 2L * SCHEDULES, "members hardly changed: " + changes);
    assertTrue(losses > SCHEDULES / 4, "few replicas lost their log: " + losses);
    assertTrue(!isCatalog || relayed > 10L * SCHEDULES, "few entries were relayed: " + relayed);
  }

  @Test
  void leaseReadsAreFreshUnderEverySchedule() {
    long reads = 0;
    for (int i = 0; i < SCHEDULES; i++) {
      RaftSchedule schedule = new RaftSchedule(i).withLeases();
      try {
        reads += schedule.run().immediateReads();
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("seed " + i + " " + schedule + ": " + e.getMessage(), e);
      }
    }
    assertTrue(reads > 50L * SCHEDULES, "few reads used a lease: " + reads);
  }

  @Test
  void theSameSeedGivesTheSameRun() {
    RaftSchedule first = new RaftSchedule(7).run();
    RaftSchedule second = new RaftSchedule(7).run();
    assertEquals(first.digest(), second.digest());
    assertEquals(first.steps(), second.steps());
  }
}
