package dev.gamut.base;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.Temporal;
import java.util.Locale;

/// The ISO 8601 form in which times are stored in documents.
///
/// Strings of one type and UTC offset sort chronologically in the years 0 to 9999. Because `Z`
/// sorts after the digits, a time with an offset needs a fraction of fixed width (RFC 3339, section
/// 5.1). All writers use nine digits, so that they can share an index. A local time ends with its
/// fraction and needs no padding.
public final class TimeText {
  private static final DateTimeFormatter INSTANT =
      new DateTimeFormatterBuilder().appendInstant(9).toFormatter(Locale.ROOT);
  private static final DateTimeFormatter OFFSET_TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss.SSSSSSSSSXXXXX", Locale.ROOT);
  private static final DateTimeFormatter OFFSET_DATE_TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSSSSXXXXX", Locale.ROOT);

  private TimeText() {}

  /// Returns the stored form of a date, time or timestamp.
  ///
  /// @throws IllegalArgumentException for another type, such as `Year`
  public static String format(Temporal time) {
    return switch (time) {
      case Instant instant -> INSTANT.format(instant);
      case OffsetDateTime offset -> OFFSET_DATE_TIME.format(offset);
      case ZonedDateTime zoned -> OFFSET_DATE_TIME.format(zoned);
      case OffsetTime offset -> OFFSET_TIME.format(offset);
      case LocalDateTime local -> DateTimeFormatter.ISO_LOCAL_DATE_TIME.format(local);
      case LocalTime local -> DateTimeFormatter.ISO_LOCAL_TIME.format(local);
      case LocalDate date -> date.toString();
      default ->
          throw new IllegalArgumentException(
              time.getClass().getName() + " is not supported; convert it to a string or number");
    };
  }
}
