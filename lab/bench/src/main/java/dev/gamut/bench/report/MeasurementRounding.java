package dev.gamut.bench.report;

/// Rounds measurements for reports.
public final class MeasurementRounding {
  private MeasurementRounding() {}

  /// Returns the nearest multiple of `1 / parts`.
  public static double rounded(double value, double parts) {
    return Math.round(value * parts) / parts;
  }
}
