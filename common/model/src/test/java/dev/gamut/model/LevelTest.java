package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Checks the durations that a consistency level accepts.
final class LevelTest {
  @Test
  void aTimeoutOfZeroOrLessSelectsTheDefault() {
    Level level = Level.linearizable();
    assertEquals(level, level.within(Duration.ZERO));
    assertEquals(level, level.within(Duration.ofNanos(-1)));
    assertEquals(level, level.within(Duration.ofSeconds(Long.MIN_VALUE)));
  }
}
