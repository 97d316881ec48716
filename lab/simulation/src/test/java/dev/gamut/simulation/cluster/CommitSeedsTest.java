package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.simulation.failure.RecordedCampaign;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs 20 seeds derived from the commit hash, spread over every kind of run and every strategy,
/// and records those that fail. `-DcommitSeeds=N` runs more.
@Tag("bug-search")
final class CommitSeedsTest {
  private static final int SEEDS = Integer.getInteger("commitSeeds", 20);

  @Test
  void theSeedsOfThisCommitHold() throws InterruptedException {
    long first = Commit.number();
    long succeeded = 0;
    for (RunKind kind : RunKind.values()) {
      succeeded += run(kind, first, Math.max(1, (int) Math.round(SEEDS * kind.share())));
    }
    assertTrue(succeeded > 100L * SEEDS, "too little traffic: " + succeeded);
  }

  /// Returns the number of operations that succeeded.
  private static long run(RunKind kind, long first, int seeds) throws InterruptedException {
    IO.println(Text.format("%s seeds: %d to %d", Text.label(kind), first, first + seeds - 1));
    List<Strategies> strategies =
        kind == RunKind.CLUSTER ? RunOptions.ALL_STRATEGIES : List.of(Strategies.ANY);
    RunOptions options = new RunOptions(strategies, Set.of(), kind, List.of());
    Campaign.Report report = RecordedCampaign.assertPasses(first, seeds, options, false);
    assertTrue(report.succeeded() > 0, "no operation succeeded in runs of kind " + kind);
    IO.println(
        Text.format("%,d operations in %.1f s", report.operations(), report.speed().wallSeconds()));
    return report.succeeded();
  }
}
