package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.FaultReport;
import dev.gamut.simulation.pairs.FeaturePairCounts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests the scheduling and the totals of a campaign, with reports that no simulation produced.
final class CampaignTest {
  private static final RunOptions ALL = new RunOptions(RunOptions.ALL_STRATEGIES, Set.of());

  private static RunReport report(long seed, @Nullable String failure) {
    FaultReport faults = new FaultReport(Map.of(FaultKind.PAUSED, seed));
    return new RunReport(
        seed,
        "",
        failure,
        seed,
        1,
        1,
        1,
        1,
        1,
        1.5,
        faults,
        new FeaturePairCounts(),
        0,
        List.of(),
        null,
        Map.of());
  }

  private static Campaign.Plan plan(int seeds, long nanosMax) {
    return new Campaign.Plan(1, seeds, 2, ALL, nanosMax, false, false);
  }

  @Test
  void aFailureIsAnnouncedBeforeEarlierSeedsFinishAndCountsAfterTheTimeIsUp()
      throws InterruptedException {
    CompletableFuture<Long> announced =
        new CompletableFuture<Long>().orTimeout(1, TimeUnit.MINUTES);
    Campaign campaign =
        new Campaign(
            plan(100, 0),
            seed -> {
              if (seed == 1) {
                assertEquals(3, announced.join());
              }
              return report(seed, seed == 3 ? "violation" : null);
            });
    Campaign.Report report =
        campaign.resume(
            new CampaignTotals(),
            new Campaign.Listener() {
              @Override
              public void failed(RunReport run) {
                announced.complete(run.seed());
              }
            });
    assertEquals(3, report.seeds());
    assertEquals(List.of(3L), report.failed().stream().map(RunReport::seed).toList());
  }

  @Test
  void aResumedCampaignRunsOnlyTheRemainingSeedsAndSumsAll() throws InterruptedException {
    List<Long> seeds = new ArrayList<>();
    List<CampaignTotals> saved = new ArrayList<>();
    Campaign.Listener listener =
        new Campaign.Listener() {
          @Override
          public void counted(RunReport run, CampaignTotals totals) {
            seeds.add(run.seed());
            saved.add(totals);
          }
        };
    Campaign campaign = new Campaign(plan(40, Long.MAX_VALUE), seed -> report(seed, null));
    Campaign.Report whole = campaign.resume(new CampaignTotals(), listener);
    seeds.clear();
    Campaign.Report resumed = campaign.resume(saved.get(36), listener);
    assertEquals(List.of(38L, 39L, 40L), seeds);
    assertEquals(40, resumed.seeds());
    assertEquals(820, resumed.operations());
    assertEquals(60, resumed.speed().simulatedSeconds());
    assertEquals(whole.faults(), resumed.faults());
    assertEquals(whole.silent(), resumed.silent());
  }

  @Test
  void consecutiveSeedsUseEveryStrategyAndTheirReplayCommandsNameIt() {
    assertEquals(
        Set.of(Strategies.values()),
        Set.copyOf(
            LongStream.range(-2, Strategies.values().length - 2)
                .mapToObj(ALL::strategyOf)
                .toList()));
    RunOptions withFaults =
        new RunOptions(ALL.strategies(), Set.of(FaultKind.PAUSED, FaultKind.DISK_FULL));
    assertEquals(
        "simulate --seed 2 --strategy leaderless --fault disk_full,paused",
        withFaults.replayArguments(2));
  }
}
