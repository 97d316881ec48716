package dev.gamut.tutorial.overload;

import dev.gamut.base.Invariant;

/// What a cluster is to go through.
///
/// @param times how much of what it can serve it gets during the overload
/// @param seconds that the overload lasts
/// @param afterSeconds that are watched afterwards
public record OverloadPlan(double times, int seconds, int afterSeconds, long seed) {
  /// Operations a second that the cluster can serve.
  public static final int CAPACITY = 1_000;

  /// Of what the cluster can serve, before and after the overload.
  public static final double NORMAL_SHARE = 0.7;

  /// That are watched before the overload.
  public static final int BEFORE_SECONDS = 10;

  public OverloadPlan {
    Invariant.require(times > 0, "%s times what can be served", times);
    Invariant.require(seconds > 0 && afterSeconds > 0, "%d s, then %d s", seconds, afterSeconds);
  }

  /// When the load is normal again.
  public int endSecond() {
    return BEFORE_SECONDS + seconds;
  }

  /// All that are watched.
  public int allSeconds() {
    return endSecond() + afterSeconds;
  }

  /// What is asked for in a second, as a share of what can be served.
  double shareAt(int second) {
    int since = second - BEFORE_SECONDS;
    return 0 <= since && since < seconds ? times : NORMAL_SHARE;
  }
}
