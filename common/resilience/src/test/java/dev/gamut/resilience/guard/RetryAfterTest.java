package dev.gamut.resilience.guard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.http.HttpHeaders;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RetryAfterTest {
  private static final long NOW = Instant.parse("1994-11-06T08:49:00Z").toEpochMilli();

  private static long seconds(Map<String, List<String>> headers) {
    return RetryAfter.nanos(HttpHeaders.of(headers, (unused, unused2) -> true), NOW)
        / 1_000_000_000;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "120                                    | 120",
        "0                                      | 0",
        "0000000000007                          | 7",
        "99999999999999999999                   | 1000000000",
        "Sun, 06 Nov 1994 08:49:37 GMT          | 37",
        "Sunday, 06-Nov-94 08:49:37 GMT         | 37",
        "Sun Nov  6 08:49:37 1994               | 37",
        "Wed Nov 16 08:49:00 1994               | 864000",
        "Friday, 06-Nov-43 08:49:00 GMT         | 1000000000",
        "Thursday, 06-Nov-80 08:49:00 GMT       | 0",
        "Sun, 06 Nov 1994 08:48:37 GMT          | 0",
        "-5                                     | 0",
        "1.5                                    | 0",
        "soon                                   | 0",
        "''                                     | 0",
      })
  void aServiceSaysHowLongInSecondsOrUntilWhen(String value, long seconds) {
    assertEquals(seconds, seconds(Map.of("Retry-After", List.of(value))));
  }

  @Test
  void aDateCountsByTheClockOfTheServiceThatNamesIt() {
    String until = "Sun, 06 Nov 1994 10:00:30 GMT";
    String sent = "Sun, 06 Nov 1994 10:00:00 GMT";
    assertEquals(30, seconds(Map.of("Retry-After", List.of(until), "Date", List.of(sent))));
  }
}
