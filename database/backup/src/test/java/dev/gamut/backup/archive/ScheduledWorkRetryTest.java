package dev.gamut.backup.archive;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ScheduledWorkRetryTest {
  private long nanos;
  private final ScheduledWorkRetry attempts = new ScheduledWorkRetry(() -> nanos, "");

  private void assertPause(Duration expected) {
    nanos += expected.toNanos() - 1;
    assertFalse(attempts.mayStart());
    nanos++;
    assertTrue(attempts.mayStart());
  }

  @Test
  void thePauseDoublesUntilAnAttemptSucceeds() {
    attempts.ended("failed");
    assertPause(Duration.ofSeconds(5));
    attempts.ended("failed");
    assertPause(Duration.ofSeconds(10));
    attempts.ended("");
    assertTrue(attempts.mayStart());
    attempts.ended("failed");
    assertPause(Duration.ofSeconds(5));
  }

  @Test
  void postponedWorkWaitsForTheIntervalAndAtLeastAnHour() {
    attempts.postpone("failed", Duration.ofDays(1).toMillis());
    attempts.endPause();
    assertPause(Duration.ofDays(1));
    attempts.postpone("failed", 10_000);
    assertPause(Duration.ofHours(1));
    attempts.ended("failed");
    attempts.endPause();
    assertTrue(attempts.mayStart());
  }
}
