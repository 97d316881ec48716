package dev.gamut.resilience.guard;

import java.net.http.HttpHeaders;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoField;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// How long a service wants to be left alone, as the header `Retry-After` of its response says it:
/// in seconds, or as a date (RFC 9110 §10.2.3).
final class RetryAfter {
  private static final Pattern SECONDS = Pattern.compile("[0-9]+");

  /// So many that they fit into nanoseconds; nobody waits for thirty years either.
  private static final long SECONDS_MAX = 1_000_000_000;

  private static final int SECONDS_DIGITS_MAX = 9;

  private RetryAfter() {}

  /// @param nowMillis since 1970, for a response that does not say when it was made
  /// @return 0 when it says nothing that can be understood, or a time that is over
  static long nanos(HttpHeaders headers, long nowMillis) {
    String value = headers.firstValue("Retry-After").orElse("").strip();
    if (SECONDS.matcher(value).matches()) {
      String digits = value.replaceFirst("^0+(?=.)", "");
      return 1_000_000_000L
          * (digits.length() > SECONDS_DIGITS_MAX ? SECONDS_MAX : Long.parseLong(digits));
    }
    OptionalLong until = millis(value, nowMillis);
    if (until.isEmpty()) {
      return 0;
    }
    // By the clock of the service, which may be another than ours.
    long now = millis(headers.firstValue("Date").orElse(""), nowMillis).orElse(nowMillis);
    return 1_000_000 * Math.clamp(until.getAsLong() - now, 0, 1_000 * SECONDS_MAX);
  }

  /// An HTTP date in one of the three forms that are to be understood (RFC 9110 §5.6.7).
  private static OptionalLong millis(String date, long nowMillis) {
    for (DateTimeFormatter form : forms(nowMillis)) {
      try {
        return OptionalLong.of(
            LocalDateTime.parse(date, form).toInstant(ZoneOffset.UTC).toEpochMilli());
      } catch (DateTimeException unused) {
        // It may have the next form.
      }
    }
    return OptionalLong.empty();
  }

  private static List<DateTimeFormatter> forms(long nowMillis) {
    // Of the years that end so, the one that is at most 50 years ahead.
    LocalDate yearMin =
        LocalDate.EPOCH.plus(nowMillis / 86_400_000, ChronoUnit.DAYS).minusYears(49);
    return List.of(
        DateTimeFormatter.ofPattern("EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US),
        new DateTimeFormatterBuilder()
            .appendPattern("EEEE, dd-MMM-")
            .appendValueReduced(ChronoField.YEAR, 2, 2, yearMin)
            .appendPattern(" HH:mm:ss 'GMT'")
            .toFormatter(Locale.US),
        DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss yyyy", Locale.US));
  }
}
