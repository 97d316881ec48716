package dev.gamut.tutorial.fallacies;

import org.jspecify.annotations.Nullable;

/// Something that was measured.
///
/// @param what in words
/// @param without the same in a run without the defence; null where there is none
/// @param least what was promised at the least
/// @param most what was promised at the most
public record ExperimentMetric(
    String what, Unit unit, double value, @Nullable Double without, double least, double most) {
  /// What figures count.
  public enum Unit {
    COUNT,
    BYTES,
    MILLIS
  }

  static ExperimentMetric count(String what, long value) {
    return of(what, Unit.COUNT, (double) value);
  }

  static ExperimentMetric bytes(String what, double value) {
    return of(what, Unit.BYTES, value);
  }

  static ExperimentMetric nanos(String what, long nanos) {
    return of(what, Unit.MILLIS, nanos / 1e6);
  }

  private static ExperimentMetric of(String what, Unit unit, double value) {
    return new ExperimentMetric(
        what, unit, value, null, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
  }

  /// Puts the same figure of a run without the defence beside it.
  ExperimentMetric beside(ExperimentMetric bare) {
    return new ExperimentMetric(what, unit, value, bare.value, least, most);
  }

  ExperimentMetric atMost(double limit) {
    return new ExperimentMetric(what, unit, value, without, least, limit);
  }

  ExperimentMetric atLeast(double limit) {
    return new ExperimentMetric(what, unit, value, without, limit, most);
  }

  /// Whether it is as promised.
  public boolean holds() {
    return least <= value && value <= most;
  }
}
