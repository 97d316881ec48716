package dev.gamut.simulation.nemesis;

import dev.gamut.simulation.event.SeededRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Selects the protocol steps at which faults are injected.
///
/// The probability of each occurrence is inversely proportional to the frequency of the step, so a
/// cutover is hit about as often as a heartbeat. Each run ignores a random subset of the steps, and
/// a step becomes less likely each time it is selected. Otherwise, the first steps of an operation
/// would keep it from reaching the later ones.
final class StepSelector {
  private static final double SECOND = 1e9;
  private static final double[] ELIGIBLE_SHARES = {0.3, 0.6, 1};
  private static final double INTERVAL_SECONDS_MAX = 5;
  private static final double CHANCE_MAX = 0.6;
  private static final double PREFERRED_PER_SECOND = 2;
  private static final double OTHERS_PER_SECOND = 0.25;

  /// After this time without a preferred step, the others get the full rate. Steps such as
  /// elections and snapshots occur only as a consequence of other faults.
  private static final double IDLE_SECONDS = 2.5;

  private final SeededRandom draws;
  private final List<String> preferredPrefixes;
  private final long startNanos;
  private final double eligibleShare;
  private final Group preferred = new Group(PREFERRED_PER_SECOND);
  private final Group others;
  private long preferredSelectedNanos;
  private final Map<String, Statistics> byName = new HashMap<>();

  /// Steps that share a rate of selections.
  private static final class Group {
    final double perSecond;
    double totalWeight;

    Group(double perSecond) {
      this.perSecond = perSecond;
    }
  }

  /// What has been observed of one step.
  static final class Statistics {
    private final Group group;
    private double weight;
    private long occurrences;

    private Statistics(Group group, double weight) {
      this.group = group;
      this.weight = weight;
      group.totalWeight += weight;
    }
  }

  /// @param preferredPrefixes of the names of the steps that get most faults; empty for all alike
  StepSelector(SeededRandom draws, List<String> preferredPrefixes, long startNanos) {
    this.draws = draws;
    this.preferredPrefixes = preferredPrefixes;
    this.startNanos = startNanos;
    this.preferredSelectedNanos = startNanos;
    this.eligibleShare = ELIGIBLE_SHARES[draws.below(ELIGIBLE_SHARES.length)];
    this.others = preferredPrefixes.isEmpty() ? preferred : new Group(OTHERS_PER_SECOND);
  }

  /// Counts an occurrence of a step.
  Statistics count(String name) {
    Statistics step = byName.computeIfAbsent(name, this::firstOccurrence);
    step.occurrences++;
    return step;
  }

  private Statistics firstOccurrence(String name) {
    Group group = preferredPrefixes.stream().anyMatch(name::startsWith) ? preferred : others;
    return new Statistics(group, draws.chance(eligibleShare) ? 1 : 0);
  }

  /// Draws whether the occurrence that was just counted gets a fault.
  boolean selects(Statistics step, long nowNanos) {
    if (step.weight == 0) {
      return false;
    }
    double interval = (nowNanos - startNanos) / SECOND / step.occurrences;
    boolean isIdle = (nowNanos - preferredSelectedNanos) / SECOND > IDLE_SECONDS;
    double groupPerSecond = isIdle ? PREFERRED_PER_SECOND : step.group.perSecond;
    double perSecond = groupPerSecond * step.weight / step.group.totalWeight;
    if (!draws.chance(Math.min(CHANCE_MAX, perSecond * Math.min(interval, INTERVAL_SECONDS_MAX)))) {
      return false;
    }
    if (step.group == preferred) {
      preferredSelectedNanos = nowNanos;
    }
    step.weight /= 2;
    step.group.totalWeight -= step.weight;
    return true;
  }
}
