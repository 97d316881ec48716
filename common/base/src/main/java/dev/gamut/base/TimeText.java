package dev.gamut.base;

import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;

/// The ISO 8601 form of a timestamp that sorts chronologically in the years 0 to 9999.
///
/// Because `Z` sorts after the digits, the fraction needs a fixed width (RFC 3339, section 5.1).
/// All connectors use nine digits, so that they can share an index.
public final class TimeText {
  private static final DateTimeFormatter FORMAT =
      new DateTimeFormatterBuilder().appendInstant(9).toFormatter(Locale.ROOT);

  private TimeText() {}

  /// Returns the timestamp in UTC, with nine fractional digits.
  public static String format(Instant time) {
    return FORMAT.format(time);
  }
}
