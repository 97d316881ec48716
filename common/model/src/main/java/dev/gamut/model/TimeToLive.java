package dev.gamut.model;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses and formats a time to live (TTL), such as `90s`, `30m`, `12h`, `7d` or `never`.
public final class TimeToLive {
  private static final Pattern TEXT = Pattern.compile("(\\d{1,12})\\s*(ms|s|m|h|d)");
  private static final long DAY = 24 * 3_600_000L;

  private TimeToLive() {}

  /// Parses a TTL.
  ///
  /// @return the duration, or [Duration#ZERO] for `never`
  /// @throws IllegalArgumentException if the string is not a duration from 1 ms to 10 years
  public static Duration parse(String text) {
    String word = Text.asciiLowerCase(text.strip());
    if (word.equals("never") || word.equals("0")) {
      return Duration.ZERO;
    }
    Invariant.require(
        !word.matches("0+\\s*(ms|s|m|h|d)"),
        "%s is too short: specify 1 ms to 10 years, or `never`",
        text);
    Invariant.require(
        !word.matches("\\d{13,}\\s*(ms|s|m|h|d)"),
        "%s is too long: specify 1 ms to 10 years, or `never`",
        text);
    Matcher time = TEXT.matcher(word);
    Invariant.require(
        time.matches(),
        "'%s' is not a valid duration: specify a value such as 90s, 30m, 12h, 7d or never",
        text);
    return Duration.ofMillis(Value.ttlMillis(duration(time)));
  }

  /// What people wrote as a whole number and its unit.
  static Duration duration(MatchResult time) {
    ChronoUnit unit =
        switch (time.group(2)) {
          case "ns" -> ChronoUnit.NANOS;
          case "us" -> ChronoUnit.MICROS;
          case "ms" -> ChronoUnit.MILLIS;
          case "s" -> ChronoUnit.SECONDS;
          case "m" -> ChronoUnit.MINUTES;
          case "h" -> ChronoUnit.HOURS;
          default -> ChronoUnit.DAYS;
        };
    return Duration.of(Long.parseLong(time.group(1)), unit);
  }

  /// In the largest unit that says it whole, as [#parse] reads it.
  static String exact(long millis) {
    if (millis == 0) {
      return "never";
    }
    if (millis % DAY == 0) {
      return millis / DAY + "d";
    }
    if (millis % 3_600_000 == 0) {
      return millis / 3_600_000 + "h";
    }
    if (millis % 60_000 == 0) {
      return millis / 60_000 + "m";
    }
    return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
  }

  /// Formats a duration in its two largest units, such as `6d 23h`, `29m 58s` or `1.5s`.
  public static String text(long millis) {
    if (millis < 10_000) {
      return Text.format("%.1fs", Math.ceil(millis / 100.0) / 10).replace(".0s", "s");
    }
    if (millis < 3_600_000) {
      return units(millis / 60_000, "m", millis % 60_000 / 1_000, "s");
    }
    return millis < DAY
        ? units(millis / 3_600_000, "h", millis % 3_600_000 / 60_000, "m")
        : units(millis / DAY, "d", millis % DAY / 3_600_000, "h");
  }

  private static String units(long first, String unit, long second, String smaller) {
    if (second == 0) {
      return first + unit;
    }
    return (first == 0 ? "" : first + unit + " ") + second + smaller;
  }
}
