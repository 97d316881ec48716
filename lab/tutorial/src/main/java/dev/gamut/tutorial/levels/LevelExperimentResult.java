package dev.gamut.tutorial.levels;

/// What came of the calls of one kind in one situation.
///
/// @param call `write`, or the level of reads
/// @param answered share of the calls that were answered within a second, from 0 to 1
/// @param roundTrips how long that took, in the median, measured in messages there and back between
///   nodes; not a number when none was answered
/// @param staleMillis for how long the most outdated answer had been so when its read began
/// @param backwards reads that showed less than an earlier one of the same program
public record LevelExperimentResult(
    String strategy,
    String call,
    LevelExperimentScenario situation,
    double answered,
    double roundTrips,
    long staleMillis,
    int backwards) {
  /// Whether the level's promise was kept.
  public boolean isKept() {
    return switch (call) {
      case "linearizable", "causal" -> staleMillis == 0 && backwards == 0;
      case "session" -> backwards == 0;
      case "bounded=2s" -> staleMillis <= 2_000;
      default -> true;
    };
  }
}
