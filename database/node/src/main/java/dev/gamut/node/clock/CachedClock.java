package dev.gamut.node.clock;

import dev.gamut.base.Now;
import dev.gamut.base.WallTime;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;

/// The time, read once a turn: replicas ask for it at every event, and reading a clock some hundred
/// thousand times a second costs more than any of them gains by it.
public final class CachedClock {
  private final Clock clock;
  private final Loop loop;
  private final Runnable askTurnEnd;
  private final CorrectedTime corrected = new CorrectedTime();
  private boolean isRead;
  private boolean isVerified;
  private volatile long roundTripNanos;
  private Now now = new Now(0, 0);

  /// @param askTurnEnd has [#turnEnds] called at the end of the turn
  public CachedClock(Clock clock, Loop loop, Runnable askTurnEnd) {
    this.clock = clock;
    this.loop = loop;
    this.askTurnEnd = askTurnEnd;
  }

  public long monotonicNanos() {
    return now().monotonicNanos();
  }

  /// The latest that the time of day may be.
  public long wallMillis() {
    return now().wallMillis();
  }

  /// The time that the clock showed when this was the latest that the time of day might be.
  public long timeOfDay(long latestMillis) {
    WallTime wall = clock.wall();
    return latestMillis - (wall.latestMillis() - ClockReading.middle(wall));
  }

  public Now now() {
    if (!isRead) {
      long nanos = clock.monotonicNanos();
      now = new Now(nanos, corrected.latestMillis(clock.wall(), nanos));
      // Who looks at a node that stands still, as a simulation does, is in no turn.
      if (loop.isCurrent()) {
        isRead = true;
        askTurnEnd.run();
      }
    }
    return now;
  }

  /// Goes by what the cluster's clocks show from now on.
  ///
  /// @param isCertain whether most clocks show that time
  public void follow(ClockReading agreed, boolean isCertain) {
    corrected.follow(agreed, clock.wall(), clock.monotonicNanos());
    isRead = false;
    isVerified = isCertain;
  }

  /// Returns whether most nodes agreed on the time at the last comparison.
  public boolean isVerified() {
    return isVerified;
  }

  public void setRoundTrip(long nanos) {
    roundTripNanos = nanos;
  }

  /// Extends a timeout by a number of round trips to the most distant node. Thread-safe.
  public long withRoundTrips(long nanos, int count) {
    return nanos + count * roundTripNanos;
  }

  public void turnEnds() {
    isRead = false;
  }

  /// The time of day as one loop's replicas are told it: what this machine's clock shows, corrected
  /// when most nodes show another time. Between two comparisons with them a clock that is set is
  /// noticed because it has moved and monotonic time has not.
  static final class CorrectedTime {
    private static final long MILLI = 1_000_000;

    /// Monotonic time is taken to be no more than an eighth too fast or too slow.
    private static final int DRIFT = 8;

    private long correctionMillis;
    private long lastNanos;
    private long lastMillis;
    private boolean began;

    /// The latest that the time of day may be.
    long latestMillis(WallTime wall, long nowNanos) {
      long millis = ClockReading.middle(wall);
      if (began) {
        long elapsed = (nowNanos - lastNanos) / MILLI;
        long set = millis - lastMillis - elapsed;
        if (Math.abs(set) > ClockReading.TOLERANCE_MILLIS + elapsed / DRIFT) {
          correctionMillis -= set;
        }
      }
      began = true;
      lastNanos = nowNanos;
      lastMillis = millis;
      return wall.latestMillis() + correctionMillis;
    }

    /// Goes by what the cluster's clocks show from now on.
    void follow(ClockReading agreed, WallTime wall, long nowNanos) {
      latestMillis(wall, nowNanos);
      correctionMillis = -ClockReading.own(wall, nowNanos).aheadMillis(agreed);
    }
  }
}
