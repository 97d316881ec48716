package dev.gamut.schema;

import java.time.DateTimeException;
import java.time.LocalDate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// What is known about all values at one path beyond their SQL type.
public enum ColumnContentKind {
  /// Nothing more than the type.
  PLAIN,
  /// Only nulls, so any type would do.
  NULLS,
  /// Strings such as `2026-04-29`.
  DATES,
  /// Strings such as `14:38:00`.
  TIMES,
  /// ISO 8601 timestamps without a UTC offset.
  TIMESTAMPS,
  /// ISO 8601 timestamps, at least one of them with a UTC offset.
  INSTANTS,
  /// [#TIMESTAMPS], at least one of them with more than six fractional digits.
  NANO_TIMESTAMPS,
  /// [#INSTANTS], at least one of them with more than six fractional digits.
  NANO_INSTANTS,
  /// Decimals with so many digits that products overflow, all of which a double represents.
  LONG_FRACTIONS,
  /// [#LONG_FRACTIONS] that were doubles before they were stored, such as `0.30000000000000004`.
  PRINTED_FLOATS,
  /// Numbers that no one decimal type holds, all of which a double represents.
  FLOATS,
  /// Numbers that neither a decimal type nor a double holds.
  HUGE_NUMBERS,
  /// Values of several JSON types.
  MIXED,
  /// Values of several JSON types, including numbers that are not 64-bit integers.
  MIXED_FRACTIONS,
  /// Objects with too many nested fields for a struct.
  WIDE;

  private static final String TIME = "(?:[01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(?:\\.\\d{1,9})?";
  private static final Pattern NANOSECONDS = Pattern.compile("\\.\\d{7}");
  private static final Pattern TIME_ONLY = Pattern.compile(TIME);
  private static final Pattern DATE_AND_TIME =
      Pattern.compile(
          "\\d{4}-\\d\\d-\\d\\d([T ](?:(?:[01]\\d|2[0-3]):[0-5]\\d|"
              + TIME
              + "(Z|[+-][01]\\d(?::?[0-5]\\d)?)?))?");

  public static ColumnContentKind of(String text) {
    Matcher matcher = DATE_AND_TIME.matcher(text);
    if (!matcher.matches()) {
      return TIME_ONLY.matcher(text).matches() ? TIMES : PLAIN;
    }
    try {
      var unused = LocalDate.parse(text.substring(0, "2026-04-29".length()));
    } catch (DateTimeException unused) {
      return PLAIN;
    }
    return matcher.group(1) == null
        ? DATES
        : timestamps(matcher.group(2) != null, NANOSECONDS.matcher(text).find());
  }

  private static ColumnContentKind timestamps(boolean hasOffset, boolean hasNanoseconds) {
    if (hasNanoseconds) {
      return hasOffset ? NANO_INSTANTS : NANO_TIMESTAMPS;
    }
    return hasOffset ? INSTANTS : TIMESTAMPS;
  }

  /// Returns what holds for the values of both.
  public ColumnContentKind join(ColumnContentKind other) {
    if (this == other || other == NULLS) {
      return this;
    }
    if (this == NULLS) {
      return other;
    }
    if (isJson() && other.isJson()) {
      return MIXED_FRACTIONS;
    }
    if (!hasDate() || !other.hasDate()) {
      return PLAIN;
    }
    return timestamps(hasOffset() || other.hasOffset(), hasNanoseconds() || other.hasNanoseconds());
  }

  /// Returns the SQL type of these strings as dates or times, or null if they are neither.
  public @Nullable String temporalType() {
    return switch (this) {
      case DATES -> "DATE";
      case TIMES -> "TIME";
      case TIMESTAMPS, NANO_TIMESTAMPS -> "TIMESTAMP";
      case INSTANTS, NANO_INSTANTS -> "TIMESTAMPTZ";
      case PLAIN,
          NULLS,
          LONG_FRACTIONS,
          PRINTED_FLOATS,
          FLOATS,
          HUGE_NUMBERS,
          MIXED,
          MIXED_FRACTIONS,
          WIDE ->
          null;
    };
  }

  /// Returns whether these are numbers, strings or both with the type JSON, which DuckDB compares
  /// as text.
  public boolean isJson() {
    return this == MIXED || this == MIXED_FRACTIONS || this == HUGE_NUMBERS;
  }

  public boolean hasDate() {
    return this != TIMES && temporalType() != null;
  }

  public boolean hasOffset() {
    return this == INSTANTS || this == NANO_INSTANTS;
  }

  public boolean hasNanoseconds() {
    return this == NANO_TIMESTAMPS || this == NANO_INSTANTS;
  }
}
