package dev.gamut.redis.data;

/// Measures what commands and scripts consume, so that they can be aborted.
public interface RedisResourceMeter {
  /// Returns monotonic time.
  long nanos();

  /// Returns all memory that the calling thread has allocated so far; 0 where it is not measured.
  long allocatedBytes();
}
