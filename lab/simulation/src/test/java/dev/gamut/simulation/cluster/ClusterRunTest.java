package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Whole clusters by seed. `-Dseed=F` begins elsewhere, `-Dseeds=N` runs more of them.
@Tag("slow")
final class ClusterRunTest {
  private static final long FIRST_SEED = Long.getLong("seed", 1);
  private static final int SEEDS = Integer.getInteger("seeds", 25);

  @Test
  void everySeedHolds() {
    for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
      RunReport report = new ClusterRun(seed, Strategies.ANY).run();
      assertNull(report.failure(), "seed " + seed + ", replay it with -Dseed=" + seed);
      assertTrue(report.invariantChecks() > 0, "nothing was checked");
      assertTrue(report.succeededAfterHealing() > 0, "no progress");
    }
  }

  /// Each of these once stood still for ever: after writes had failed, a journal without a spare
  /// segment would not try the one it has again.
  @Test
  void failedWritesAreTriedAgainWhereThereIsNoOtherPlace() {
    for (long seed : new long[] {32302, 30212, 32595, 35625}) {
      assertNull(new ClusterRun(seed, Strategies.ORDERED).run().failure(), "seed " + seed);
    }
  }

  /// Replicas at one position once held different bytes, as their entries had been saved together
  /// in different ways.
  @Test
  void recordsOfOutcomesAreTheSameHoweverTheyWereSaved() {
    assertNull(new ClusterRun(36550, Strategies.ORDERED).run().failure(), "seed 36550");
  }

  /// Replicas once ended apart, though they had seen the same dots: after a write had been tried
  /// twice (21, 23, 45, 53); and once superseded what was stamped later than their own write,
  /// because a read had repaired with the stamp of a wrong clock (14, 37). Reads once missed the
  /// later one of two attempts (2, 18, 50), and scans once showed deletes (1).
  @Test
  void homesOfLeaderlessTablesConverge() {
    for (long seed : new long[] {1, 2, 14, 18, 21, 23, 37, 45, 50, 53}) {
      assertNull(new ClusterRun(seed, Strategies.LEADERLESS).run().failure(), "seed " + seed);
    }
  }

  /// Each of these once never got out of a full journal: a replica kept its log for dots of
  /// proposals that nobody could decide, and went on asking its acceptor until the reserve was used
  /// up.
  @Test
  void homesWithFullJournalsGetOutAgain() {
    for (long seed : new long[] {5010, 5013, 5070, 5108}) {
      assertNull(new ClusterRun(seed, Strategies.LEADERLESS).run().failure(), "seed " + seed);
    }
  }

  @Test
  void withoutFaultsNothingFails() {
    RunReport report = new ClusterRun(3, FaultMix.quiet(), RunParameters.forSpeed()).run();
    assertNull(report.failure());
    assertEquals(report.operations(), report.succeeded());
  }
}
