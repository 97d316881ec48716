package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.BackupException;
import java.time.Instant;
import java.time.ZonedDateTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RestoreTimeFormatTest {
  private static final ZonedDateTime NOW =
      ZonedDateTime.parse("2026-12-26T15:00+01:00[Europe/Berlin]");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2026-12-26 14:02                  | 2026-12-26T13:02:00Z
          2026-07-01 9:02:30,5              | 2026-07-01T07:02:30.500Z
          2026-12-26T13:02:30Z              | 2026-12-26T13:02:30Z
          2026-12-26 13:02 utc              | 2026-12-26T13:02:00Z
          2026-12-26 14:02 +0530            | 2026-12-26T08:32:00Z
          2026-12-26 08:02 America/New_York | 2026-12-26T13:02:00Z
          2026-10-25 02:30 +02:00           | 2026-10-25T00:30:00Z
          10 minutes ago                    | 2026-12-26T13:50:00Z
          1h 30m ago                        | 2026-12-26T12:30:00Z
          now                               | 2026-12-26T14:00:00Z
          """)
  void aTimeMeansOneInstantAndIsPrintedInAFormThatIsAccepted(String text, String instant) {
    ZonedDateTime time = RestoreTimeFormat.parse(text, NOW);
    assertEquals(Instant.parse(instant), time.toInstant());
    assertEquals(
        time.toInstant(), RestoreTimeFormat.parse(RestoreTimeFormat.text(time), NOW).toInstant());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          2026-10-25 02:30        | occurred twice
          2026-03-29 02:30        | does not exist
          2026-12-26              | no time of day
          14:02                   | no date
          01/02/2026 14:02        | year-month-day
          2026-12-26 08:02 CST    | not UTC, an offset or a region
          2026-12-26 08:02 UTC+1  | not UTC, an offset or a region
          2026-12-26 14:30 UTC    | in the future
          2026-02-30 14:02        | invalid date
          1 month ago             | has a unit other than
          999999999 days ago      | before 1970
          yesterday               | is not a time
          """)
  void anAmbiguousOrImpossibleTimeIsRejected(String text, String cause) {
    BackupException failure =
        assertThrows(BackupException.class, () -> RestoreTimeFormat.parse(text, NOW));
    assertTrue(failure.text().contains(cause), failure.text());
  }
}
