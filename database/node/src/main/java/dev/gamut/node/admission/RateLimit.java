package dev.gamut.node.admission;

/// An adaptive limit on requests per second. Under excessive pressure, the limit drops slightly
/// below the throughput. Otherwise it rises, and accelerates the longer the pressure stays low.
///
/// A limit that is not reached remains for some seconds, so that an intermittent load need not be
/// measured again each time.
final class RateLimit {
  static final double NONE = Double.POSITIVE_INFINITY;

  private static final double CUT = 0.05;
  private static final double CUT_MAX = 0.3;
  private static final double GROWTH = 0.005;
  private static final double GROWTH_MAX = 0.05;
  private static final double GROWTH_OF_GROWTH = 1.05;

  /// The lowest limit. Some requests always pass, so that their latency shows when the overload
  /// ends.
  private static final double LEAST = 40;

  private static final double UNUSED_SECONDS_MAX = 5;

  private double perSecond = NONE;
  private double growth = GROWTH;
  private double unusedSeconds;

  /// Whether the last sample had excessive pressure. A single one may be caused by a past pause.
  private boolean wasPressed;

  double perSecond() {
    return perSecond;
  }

  /// @param pressure above 1 if too many requests are admitted
  /// @param asked the arriving requests per second
  /// @param served the served requests per second
  void adjust(double pressure, double seconds, double asked, double served) {
    boolean lasts = wasPressed;
    wasPressed = pressure > 1;
    if (perSecond == NONE && !lasts) {
      return;
    }
    if (pressure > 1) {
      double cut = Math.min(CUT_MAX, CUT * pressure);
      double least = perSecond == NONE ? LEAST : Math.max(LEAST, perSecond * (1 - CUT_MAX));
      perSecond = Math.max(least, Math.min(perSecond, served * (1 - cut)));
      growth = GROWTH;
      unusedSeconds = 0;
    } else if (asked >= perSecond) {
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
