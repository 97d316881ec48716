package dev.gamut.simulation.cluster;

import dev.gamut.base.DefensiveBranch;
import dev.gamut.simulation.buggify.DeclaredBuggifyPoints;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SimulationSpeed;
import dev.gamut.simulation.event.Stopwatch;
import dev.gamut.simulation.pairs.FeaturePairCounts;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The sums over the finished seeds of a campaign. They are named counters, so that they can be
/// saved, and an interrupted campaign can continue from them.
public final class CampaignTotals {
  private static final String SEEDS = "seeds";
  private static final String OPERATIONS = "operations";
  private static final String SUCCEEDED = "succeeded";
  private static final String EVENTS = "events";
  private static final String INVARIANT_CHECKS = "invariantChecks";
  private static final String FORWARDED = "forwarded";
  private static final String SIMULATED_NANOS = "simulatedNanos";
  private static final String WALL_NANOS = "wallNanos";
  private static final String CPU_NANOS = "cpuNanos";
  private static final String FAULT = "fault.";
  private static final String BRANCH = "branch.";
  private static final String POINT = "point.";
  private static final String PAIR = "pair.";

  private final Map<String, Long> counters = new TreeMap<>();

  /// Creates the totals of a campaign that has run no seed.
  public CampaignTotals() {}

  /// Restores the totals that [#counters] returned.
  public CampaignTotals(Map<String, Long> saved) {
    counters.putAll(saved);
  }

  public Map<String, Long> counters() {
    return Collections.unmodifiableMap(counters);
  }

  /// How many consecutive seeds are included, from the first seed of the campaign.
  public int seeds() {
    return Math.toIntExact(get(SEEDS));
  }

  void add(RunReport run) {
    add(SEEDS, 1);
    add(OPERATIONS, run.operations());
    add(SUCCEEDED, run.succeeded());
    add(EVENTS, run.events());
    add(INVARIANT_CHECKS, run.invariantChecks());
    add(FORWARDED, run.forwarded());
    add(SIMULATED_NANOS, Math.round(run.simulatedSeconds() * 1e9));
    run.faults().counts().forEach((kind, count) -> add(FAULT + kind.name(), count));
    run.points().keySet().forEach(name -> add(POINT + name, 1));
    run.pairs().forEachCount((name, count) -> add(PAIR + name, count));
  }

  /// Returns a copy that includes what is measured for the whole JVM instead of for each run.
  CampaignTotals with(Stopwatch watch, BranchCoverage coverage) {
    CampaignTotals copy = new CampaignTotals(counters);
    copy.add(WALL_NANOS, watch.wallNanos());
    copy.add(CPU_NANOS, watch.cpuNanos());
    coverage.counts().forEach((branch, count) -> copy.add(BRANCH + branch.name(), count));
    return copy;
  }

  Campaign.Report report(List<RunReport> failed) {
    Map<FaultKind, Long> faults = counts(FaultKind.class, FAULT);
    List<FaultKind> silent =
        faults.keySet().stream()
            .filter(kind -> kind.isDrawn() || kind.measure() == FaultKind.Measure.CONSEQUENCE)
            .filter(kind -> get(FAULT + kind.name()) == 0)
            .toList();
    Map<String, Long> points = new TreeMap<>();
    DeclaredBuggifyPoints.names().forEach(name -> points.put(name, get(POINT + name)));
    return new Campaign.Report(
        seeds(),
        failed,
        get(OPERATIONS),
        get(SUCCEEDED),
        get(INVARIANT_CHECKS),
        get(FORWARDED),
        new SimulationSpeed(get(EVENTS), get(SIMULATED_NANOS), get(WALL_NANOS), get(CPU_NANOS)),
        faults,
        silent,
        counts(DefensiveBranch.class, BRANCH),
        points,
        FeaturePairCounts.ofCounts(name -> Math.toIntExact(get(PAIR + name))));
  }

  private <K extends Enum<K>> Map<K, Long> counts(Class<K> type, String prefix) {
    Map<K, Long> counts = new EnumMap<>(type);
    for (K constant : type.getEnumConstants()) {
      counts.put(constant, get(prefix + constant.name()));
    }
    return counts;
  }

  private void add(String name, long amount) {
    counters.merge(name, amount, Long::sum);
  }

  private long get(String name) {
    return counters.getOrDefault(name, 0L);
  }
}
