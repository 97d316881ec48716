package dev.gamut.node.clock;

import dev.gamut.base.Defect;
import dev.gamut.base.Now;
import dev.gamut.base.WallTime;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;

/// Caches the time for one loop iteration. Replicas need it for every event, and reading the clock
/// several hundred thousand times a second would cost more than the precision is worth.
public final class CachedClock {
  private final Clock clock;
  private final Loop loop;
  private final Loop consistentLoop = new ConsistentLoop();
  private final Runnable requestTurnEnd;
  private final CorrectedTime corrected = new CorrectedTime();
  private boolean isRead;
  private boolean isVerified;
  private volatile long roundTripNanos;
  private long longestRoundTripNanos;
  private Now now = new Now(0, 0);

  /// Creates the cached clock of one event loop.
  ///
  /// @param requestTurnEnd requests a call of [#invalidate] at the end of the loop iteration
  public CachedClock(Clock clock, Loop loop, Runnable requestTurnEnd) {
    this.clock = clock;
    this.loop = loop;
    this.requestTurnEnd = requestTurnEnd;
  }

  public long monotonicNanos() {
    return now().monotonicNanos();
  }

  /// Returns the loop for code that reads this clock. Its timers never see a time before the one
  /// for which they were scheduled. The loop itself runs them by the actual time, which can be
  /// later than the one that an earlier event of the same iteration has cached.
  public Loop loop() {
    return consistentLoop;
  }

  /// Reads [Clock#bootNanos]. It is never cached, because the thread may have been paused.
  public long bootNanos() {
    return Defect.LEASE_ON_MONOTONIC_CLOCK.isPlanted() ? clock.monotonicNanos() : clock.bootNanos();
  }

  /// Returns the latest that the wall-clock time can be, given the clock's error interval.
  public long wallMillis() {
    return now().wallMillis();
  }

  /// Converts a timestamp from [#wallMillis], which is the upper end of the clock's error interval,
  /// to the middle of that interval: the best estimate of the actual time.
  public long timeOfDay(long latestMillis) {
    WallTime wall = clock.wall();
    return latestMillis - (wall.latestMillis() - ClockReading.midpointMillis(wall));
  }

  public Now now() {
    if (!isRead) {
      long nanos = clock.monotonicNanos();
      now = new Now(nanos, corrected.latestMillis(clock.wall(), nanos));
      // A caller outside the loop, such as the simulator, is in no iteration, so nothing is cached.
      if (loop.isCurrent()) {
        isRead = true;
        requestTurnEnd.run();
      }
    }
    return now;
  }

  /// Corrects this loop's wall-clock time to `agreed`, the median of the nodes' clocks.
  ///
  /// @param isCertain whether a majority of the clocks show that time
  public void follow(ClockReading agreed, boolean isCertain) {
    corrected.follow(agreed, clock.wall(), clock.monotonicNanos());
    isRead = false;
    isVerified = isCertain;
  }

  /// Returns whether a majority of the nodes' clocks agreed when they were last compared.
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

  public void setLongestRoundTrip(long nanos) {
    longestRoundTripNanos = nanos;
  }

  /// Extends a timeout by a number of round trips between the two nodes that are farthest apart.
  /// Use it for work that another node drives.
  public long withLongestRoundTrips(long nanos, int count) {
    return nanos + count * longestRoundTripNanos;
  }

  public void invalidate() {
    isRead = false;
  }

  private final class ConsistentLoop implements Loop {
    @Override
    public Timer schedule(long atNanos, Runnable task) {
      return loop.schedule(
          atNanos,
          () -> {
            isRead &= now.monotonicNanos() >= atNanos;
            task.run();
          });
    }

    @Override
    public void post(Runnable task) {
      loop.post(task);
    }

    @Override
    public void atTurnEnd(Runnable task) {
      loop.atTurnEnd(task);
    }

    @Override
    public boolean isCurrent() {
      return loop.isCurrent();
    }

    @Override
    public long workedNanos() {
      return loop.workedNanos();
    }
  }

  /// The wall-clock time that one loop's replicas use: this machine's clock, corrected if the
  /// majority of nodes disagree. If the clock is set between two comparisons with other nodes, the
  /// jump is detected against the monotonic clock and canceled out.
  static final class CorrectedTime {
    private static final long MILLI = 1_000_000;

    /// The wall clock is assumed to drift from the monotonic clock by at most 1/n of the elapsed
    /// time, where n is this value. A larger difference means that the wall clock was set.
    private static final int DRIFT = 8;

    private long correctionMillis;
    private long lastNanos;
    private long lastMillis;
    private boolean isInitialized;

    /// Returns the upper bound of the corrected wall-clock time.
    long latestMillis(WallTime wall, long nowNanos) {
      long millis = ClockReading.midpointMillis(wall);
      if (isInitialized) {
        long elapsed = (nowNanos - lastNanos) / MILLI;
        long stepMillis = millis - lastMillis - elapsed;
        if (Math.abs(stepMillis) > ClockReading.TOLERANCE_MILLIS + elapsed / DRIFT) {
          correctionMillis -= stepMillis;
        }
      }
      isInitialized = true;
      lastNanos = nowNanos;
      lastMillis = millis;
      return wall.latestMillis() + correctionMillis;
    }

    /// Sets the correction from the cluster's agreed time.
    void follow(ClockReading agreed, WallTime wall, long nowNanos) {
      latestMillis(wall, nowNanos);
      correctionMillis = -ClockReading.own(wall, nowNanos).aheadMillis(agreed);
    }
  }
}
