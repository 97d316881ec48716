package dev.gamut.node.clock;

import dev.gamut.base.WallTime;

/// A reading of a wall clock. It is stored as the time that the clock would have shown when this
/// process's monotonic clock was 0. That value changes only when the wall clock is set, so readings
/// from different moments can be compared.
///
/// @param errorMillis the uncertainty that results from the round trip
/// @param atNanos the monotonic time of the reading
public record ClockReading(long originMillis, long errorMillis, long atNanos) {
  /// How far a clock may differ from the others before it counts as wrong. Twice this is less than
  /// the skew that leaderless replicas accept from each other.
  public static final long TOLERANCE_MILLIS = 200;

  private static final long MILLI = 1_000_000;

  /// Returns a reading of this machine's clock.
  public static ClockReading own(WallTime wall, long nowNanos) {
    return new ClockReading(midpointMillis(wall) - nowNanos / MILLI, 0, nowNanos);
  }

  /// Returns the reading in another node's response.
  ///
  /// @param peerMillis that node's wall-clock time when it received the request
  /// @param requestNanos this node's monotonic time when it sent the request
  public static ClockReading fromResponse(long peerMillis, long requestNanos, long nowNanos) {
    long halfway = requestNanos + (nowNanos - requestNanos) / 2;
    long errorMillis = (nowNanos - requestNanos) / 2 / MILLI + 1;
    return new ClockReading(peerMillis - halfway / MILLI, errorMillis, nowNanos);
  }

  /// Returns the midpoint of a clock's error interval.
  public static long midpointMillis(WallTime wall) {
    return wall.earliestMillis() + (wall.latestMillis() - wall.earliestMillis()) / 2;
  }

  /// Returns how far this clock is ahead of another, or 0 if that is within the tolerance and
  /// errors.
  public long aheadMillis(ClockReading other) {
    long ahead = originMillis - other.originMillis;
    boolean isClose = Math.abs(ahead) <= TOLERANCE_MILLIS + errorMillis + other.errorMillis;
    return isClose ? 0 : ahead;
  }

  /// Returns whether this reading should replace an older one of the same clock: it is about as
  /// precise, or the clock has been set since.
  boolean replaces(ClockReading older) {
    long ageMillis = (atNanos - older.atNanos) / MILLI;
    return errorMillis <= older.errorMillis + ageMillis / 100
        || Math.abs(originMillis - older.originMillis) > errorMillis + older.errorMillis;
  }
}
