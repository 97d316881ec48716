package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/// Checks the durations that a consistency level accepts.
final class LevelTest {
  @Test
  void aTimeoutCanBeZeroButNotNegative() {
    Level level = Level.linearizable();
    assertEquals(level, level.within(Duration.ZERO));
    assertThrows(IllegalArgumentException.class, () -> level.within(Duration.ofNanos(-1)));
    assertThrows(
        IllegalArgumentException.class, () -> level.within(Duration.ofSeconds(Long.MIN_VALUE)));
  }
}
