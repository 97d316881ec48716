package dev.gamut.resilience;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;

/// Keeps calls away from a callee that fails most of them, or takes too long for most, until a
/// trial call has succeeded (Nygard 2007).
///
///     CLOSED ── most of the latest calls were bad ──▶ OPEN ── its pause is over ──▶ HALF_OPEN
///       ▲                                              ▲                                │
///       └────────── the trial was good ────────────────┴──────── the trial was bad ─────┘
///
/// Only what speaks of the callee's health counts: a call that it refused for a reason of the
/// caller's is a good one. What began before the breaker last changed its state says nothing of the
/// time since and is not counted.
///
/// Not for two threads.
public final class CircuitBreaker {
  private static final int BUCKETS = 10;

  private final Config config;
  private final Backoff pauses;
  private final int[] calls = new int[BUCKETS];
  private final int[] bad = new int[BUCKETS];
  private long bucket;
  private State state = State.CLOSED;
  private long changedAtNanos = Long.MIN_VALUE;
  private long openUntilNanos;
  private long triedAtNanos;
  private boolean trying;
  private int openings;

  public enum State {
    /// Every call may be made.
    CLOSED,
    /// None may.
    OPEN,
    /// One may, to see how the callee is.
    HALF_OPEN
  }

  /// @param windowNanos for so long a call is remembered
  /// @param callsMin fewer calls in the window say nothing
  /// @param badShare of them, from which on the breaker opens
  /// @param slowNanos a call that took as long is a bad one, whatever came of it
  /// @param pauseMinNanos how long it is open the first time; twice as long each time that a trial
  ///   fails, and up to half less at random, so that not all callers come back together
  public record Config(
      long windowNanos,
      int callsMin,
      double badShare,
      long slowNanos,
      long pauseMinNanos,
      long pauseMaxNanos) {
    private static final long SECOND = 1_000_000_000;
    private static final Config DEFAULTS =
        new Config(10 * SECOND, 20, 0.5, SECOND, SECOND, 30 * SECOND);

    public Config {
      Invariant.require(windowNanos >= BUCKETS, "a window of %d ns", windowNanos);
      Invariant.require(callsMin > 0, "at least %d calls", callsMin);
      Invariant.require(0 < badShare && badShare <= 1, "a share of %s", badShare);
      Invariant.require(slowNanos > 0, "slow from %d ns", slowNanos);
      Invariant.require(
          0 < pauseMinNanos && pauseMinNanos <= pauseMaxNanos,
          "pauses from %d to %d ns",
          pauseMinNanos,
          pauseMaxNanos);
    }

    /// Half of at least 20 calls in 10 s failed or took a second; open for 1 s, later up to 30 s.
    public static Config defaults() {
      return DEFAULTS;
    }

    public Config withSlowNanos(long nanos) {
      return new Config(windowNanos, callsMin, badShare, nanos, pauseMinNanos, pauseMaxNanos);
    }
  }

  public CircuitBreaker(Config config, RandomSource random) {
    this.config = config;
    this.pauses = new Backoff(config.pauseMinNanos(), config.pauseMaxNanos(), random);
  }

  public State state(long nowNanos) {
    if (state == State.OPEN && nowNanos - openUntilNanos >= 0) {
      become(State.HALF_OPEN, nowNanos);
      trying = false;
    }
    return state;
  }

  /// When the next trial may be made, while it is open.
  public long openUntilNanos() {
    return openUntilNanos;
  }

  /// Whether a call may be made now. In the half-open state the first who asks makes the trial; if
  /// nothing is heard of that one, another may be made after a while.
  public boolean tryCall(long nowNanos) {
    return switch (state(nowNanos)) {
      case CLOSED -> true;
      case OPEN -> false;
      case HALF_OPEN -> {
        if (trying && nowNanos - triedAtNanos < config.pauseMinNanos()) {
          yield false;
        }
        trying = true;
        triedAtNanos = nowNanos;
        yield true;
      }
    };
  }

  /// The callee has answered, in whatever way.
  public void answered(long begunNanos, long nowNanos) {
    ended(nowNanos - begunNanos < config.slowNanos(), begunNanos, nowNanos);
  }

  /// The callee has failed, or did not answer.
  public void failed(long begunNanos, long nowNanos) {
    ended(false, begunNanos, nowNanos);
  }

  private void ended(boolean good, long begunNanos, long nowNanos) {
    if (begunNanos - changedAtNanos < 0 && changedAtNanos != Long.MIN_VALUE) {
      return;
    }
    switch (state(nowNanos)) {
      case CLOSED -> count(good, nowNanos);
      case OPEN -> {}
      case HALF_OPEN -> {
        if (good) {
          close(nowNanos);
        } else {
          open(nowNanos);
        }
      }
    }
  }

  private void count(boolean good, long nowNanos) {
    forgetOld(nowNanos);
    int at = Math.floorMod(bucket, BUCKETS);
    calls[at]++;
    if (good) {
      return;
    }
    bad[at]++;
    int all = callCount(nowNanos);
    if (all >= config.callsMin() && badCount(nowNanos) >= config.badShare() * all) {
      open(nowNanos);
    }
  }

  /// Opens it whatever was counted, because the callee is known to be in trouble.
  public void open(long nowNanos) {
    long ceiling = pauses.ceilingNanos(openings++);
    openUntilNanos = nowNanos + ceiling / 2 + pauses.random().below(ceiling / 2 + 1);
    become(State.OPEN, nowNanos);
  }

  /// Closes it whatever was counted, because the callee is known to be well.
  public void close(long nowNanos) {
    openings = 0;
    become(State.CLOSED, nowNanos);
  }

  private void become(State next, long nowNanos) {
    state = next;
    changedAtNanos = nowNanos;
    java.util.Arrays.fill(calls, 0);
    java.util.Arrays.fill(bad, 0);
  }

  /// Calls that are remembered.
  public int callCount(long nowNanos) {
    forgetOld(nowNanos);
    return sum(calls);
  }

  /// Those that failed or took too long.
  public int badCount(long nowNanos) {
    forgetOld(nowNanos);
    return sum(bad);
  }

  private static int sum(int[] counts) {
    int sum = 0;
    for (int count : counts) {
      sum += count;
    }
    return sum;
  }

  private void forgetOld(long nowNanos) {
    long now = Math.floorDiv(nowNanos, config.windowNanos() / BUCKETS);
    if (now == bucket) {
      return;
    }
    for (long each = Math.max(bucket + 1, now - BUCKETS + 1); each <= now; each++) {
      int at = Math.floorMod(each, BUCKETS);
      calls[at] = 0;
      bad[at] = 0;
    }
    bucket = now;
  }
}
