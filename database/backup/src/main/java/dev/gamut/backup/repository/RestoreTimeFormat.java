package dev.gamut.backup.repository;

import dev.gamut.backup.BackupException;
import dev.gamut.base.Text;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and prints the times of point-in-time recovery. A time that could mean two different
/// instants is rejected.
public final class RestoreTimeFormat {
  private static final Pattern ABSOLUTE =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)[Tt ] *(\\d\\d?)(:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?) *(\\S*)");
  private static final Pattern RELATIVE = Pattern.compile("(?i)((?:\\d{1,9} *[a-z]+ *)+) +ago");
  private static final Pattern AMOUNT = Pattern.compile("(?i)(\\d+) *([a-z]+)");
  private static final Pattern OFFSET = Pattern.compile("[+-]\\d\\d(:?\\d\\d)?");
  private static final DateTimeFormatter SECONDS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss xxx", Locale.ROOT);
  private static final DateTimeFormatter MILLIS =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS xxx", Locale.ROOT);
  private static final String FORMS =
      "Write '2026-12-26 14:02' for local time, '2026-12-26 14:02:30 UTC',"
          + " '2026-12-26 14:02 +01:00',"
          + " '2026-12-26 14:02 Europe/Berlin', '10 minutes ago' or 'now'.";

  private RestoreTimeFormat() {}

  /// @param now its zone applies to a time without one
  /// @throws BackupException if the time is invalid, ambiguous or in the future
  public static ZonedDateTime parse(String given, ZonedDateTime now) {
    String text = given.strip();
    Matcher relative = RELATIVE.matcher(text);
    Matcher absolute = ABSOLUTE.matcher(text);
    ZonedDateTime time;
    if (text.equalsIgnoreCase("now")) {
      time = now;
    } else if (text.length() < 100 && relative.matches()) {
      time = before(now, relative.group(1), text);
    } else if (absolute.matches()) {
      time = absolute(absolute, now.getZone(), text);
    } else {
      throw invalid(
          text,
          text.matches("\\d{4}-\\d\\d-\\d\\d")
              ? "is ambiguous: it has no time of day"
              : text.matches("\\d\\d?:\\d\\d.*")
                  ? "is ambiguous: it has no date"
                  : text.matches("\\d\\d?[./-]\\d.*")
                      ? "is ambiguous: a date must be written as year-month-day"
                      : "is not a time");
    }
    if (time.isAfter(now)) {
      throw BackupException.usage(
          text(time)
              + " is in the future: it is now "
              + text(now.withZoneSameInstant(time.getZone())),
          "Check the time zone. " + FORMS);
    }
    if (time.toEpochSecond() < 0) {
      throw invalid(text, "is before 1970");
    }
    return time;
  }

  /// Returns whether a valid time depends on when it is parsed.
  public static boolean isRelative(String given) {
    return !ABSOLUTE.matcher(given.strip()).matches();
  }

  private static ZonedDateTime before(ZonedDateTime now, String amounts, String text) {
    Duration total = Duration.ZERO;
    for (Matcher amount = AMOUNT.matcher(amounts); amount.find(); ) {
      ChronoUnit unit =
          switch (amount.group(2).toLowerCase(Locale.ROOT)) {
            case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
            case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
            case "h", "hour", "hours" -> ChronoUnit.HOURS;
            case "d", "day", "days" -> ChronoUnit.DAYS;
            default -> throw invalid(text, "has a unit other than seconds, minutes, hours or days");
          };
      total = total.plus(Long.parseLong(amount.group(1)), unit);
    }
    return now.minus(total);
  }

  private static ZonedDateTime absolute(Matcher parts, ZoneId local, String text) {
    LocalDateTime time;
    ZoneId zone;
    try {
      String hour = parts.group(2).length() == 1 ? "0" + parts.group(2) : parts.group(2);
      time = LocalDateTime.parse(parts.group(1) + "T" + hour + parts.group(3).replace(',', '.'));
      zone = parts.group(4).isEmpty() ? local : zone(parts.group(4), text);
    } catch (DateTimeException _) {
      throw invalid(text, "has an invalid date, time of day or time zone");
    }
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
    if (offsets.isEmpty()) {
      throw invalid(text, "does not exist in " + zone + ", where the clocks were set forward");
    }
    if (offsets.size() > 1) {
      throw BackupException.usage(
          "'"
              + text
              + "' is ambiguous: it occurred twice in "
              + zone
              + ", where the clocks were set back",
          "Specify '"
              + text(time.atZone(offsets.getFirst()))
              + "' or '"
              + text(time.atZone(offsets.getLast()))
              + "'.");
    }
    return time.atZone(zone);
  }

  /// Abbreviations have several meanings, and the signs of `UTC+1` and `Etc/GMT+1` are opposite.
  private static ZoneId zone(String name, String text) {
    if (name.matches("(?i)z|utc|gmt")) {
      return ZoneOffset.UTC;
    }
    if (OFFSET.matcher(name).matches() || name.matches("[A-Za-z_]+(/[A-Za-z_-]+)+")) {
      return ZoneId.of(name);
    }
    throw invalid(text, "is ambiguous: " + name + " is not UTC, an offset or a region");
  }

  private static BackupException invalid(String text, String why) {
    return BackupException.usage("'" + Text.visible(text) + "' " + why, FORMS);
  }

  /// Returns a time with its offset, in a form that [#parse] accepts.
  public static String text(ZonedDateTime time) {
    return (time.getNano() < 1_000_000 ? SECONDS : MILLIS).format(time);
  }

  public static String text(long millis, ZoneId zone) {
    return text(Instant.ofEpochMilli(millis).atZone(zone));
  }

  /// Returns the first whole second that is not before a restore point.
  public static String selecting(long millis, ZoneId zone) {
    return text(Math.ceilDiv(millis, 1_000) * 1_000, zone);
  }
}
