package dev.gamut.node.admission;

/// Adapts a limit on requests per second to the load. Under overload, the limit drops slightly
/// below the throughput. Otherwise it rises, and accelerates the longer the load stays low.
///
/// A limit that is not reached remains for some seconds, so that an intermittent load need not be
/// measured again each time.
final class AdaptiveRateLimit {
  static final double NONE = Double.POSITIVE_INFINITY;

  private static final double DECREASE = 0.05;
  private static final double DECREASE_MAX = 0.3;
  private static final double GROWTH = 0.005;
  private static final double GROWTH_MAX = 0.05;
  private static final double GROWTH_OF_GROWTH = 1.05;

  /// The lowest limit. Some requests always pass, so that their latency shows when the overload
  /// ends.
  private static final double PER_SECOND_MIN = 40;

  private static final double UNUSED_SECONDS_MAX = 5;

  private double perSecond = NONE;
  private double growth = GROWTH;
  private double unusedSeconds;

  /// Whether the last load sample showed overload. A limit is first imposed only after two such
  /// samples in a row, because a single one may reflect a pause that is already over.
  private boolean wasOverloaded;

  double perSecond() {
    return perSecond;
  }

  /// Lowers, raises or removes the limit after a load sample.
  ///
  /// @param pressure above 1 if too many requests are admitted
  /// @param demand the arriving requests per second
  /// @param served the served requests per second
  void adjust(double pressure, double seconds, double demand, double served) {
    boolean persists = wasOverloaded;
    wasOverloaded = pressure > 1;
    if (perSecond == NONE && !persists) {
      return;
    }
    if (pressure > 1) {
      double decrease = Math.min(DECREASE_MAX, DECREASE * pressure);
      double floor =
          perSecond == NONE
              ? PER_SECOND_MIN
              : Math.max(PER_SECOND_MIN, perSecond * (1 - DECREASE_MAX));
      perSecond = Math.max(floor, Math.min(perSecond, served * (1 - decrease)));
      growth = GROWTH;
      unusedSeconds = 0;
    } else if (demand >= perSecond) {
      unusedSeconds = 0;
      perSecond *= 1 + growth;
      growth = Math.min(GROWTH_MAX, growth * GROWTH_OF_GROWTH);
    } else {
      unusedSeconds += seconds;
      if (unusedSeconds > UNUSED_SECONDS_MAX) {
        perSecond = NONE;
        growth = GROWTH;
      }
    }
  }
}
