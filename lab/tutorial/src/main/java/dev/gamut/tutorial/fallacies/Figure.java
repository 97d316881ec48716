package dev.gamut.tutorial.fallacies;

import org.jspecify.annotations.Nullable;

/// Something that was measured.
///
/// @param what in words
/// @param without the same in a run without the defence; null where there is none
/// @param least what was promised at the least
/// @param most what was promised at the most
public record Figure(
    String what, Unit unit, double value, @Nullable Double without, double least, double most) {
  /// What figures count.
  public enum Unit {
    COUNT,
    BYTES,
    MILLIS
  }

  static Figure count(String what, long value) {
    return of(what, Unit.COUNT, (double) value);
  }

  static Figure bytes(String what, double value) {
    return of(what, Unit.BYTES, value);
  }

  static Figure nanos(String what, long nanos) {
    return of(what, Unit.MILLIS, nanos / 1e6);
  }

  private static Figure of(String what, Unit unit, double value) {
    return new Figure(what, unit, value, null, Double.NEGATIVE_INFINITY, Double.POSITIVE_INFINITY);
  }

  /// Puts the same figure of a run without the defence beside it.
  Figure beside(Figure bare) {
    return new Figure(what, unit, value, bare.value, least, most);
  }

  Figure atMost(double limit) {
    return new Figure(what, unit, value, without, least, limit);
  }

  Figure atLeast(double limit) {
    return new Figure(what, unit, value, without, limit, most);
  }

  /// Whether it is as promised.
  public boolean holds() {
    return least <= value && value <= most;
  }
}
