package dev.gamut.node.admission;

import java.util.ArrayList;
import java.util.List;

/// Divides the request rate of one priority class on one loop among the tables, by max-min
/// fairness. If not all requests can be admitted, all tables have the same rate limit: a table
/// below it is not throttled, and the others share the remainder.
final class TableRateShares {
  private static final int ROUNDS_MAX = 20;

  /// Between two load samples, a table may use this multiple of its rate limit, because requests
  /// arrive unevenly.
  private static final double BURST = 2;

  /// A table with fewer requests per second is no longer tracked.
  private static final double RATE_MIN = 0.5;

  private final List<TableRequestLimiter> active = new ArrayList<>();
  private boolean limited;

  /// Whether some table sends fewer requests than its fair share allows, and so is not throttled.
  private boolean hasTableBelowShare;

  private double arrivalRate;
  private double admittedRate;

  /// The maximum number of requests of one table that are admitted until the next load sample, in
  /// case its rate rises suddenly.
  private double sampleCap = AdaptiveRateLimit.NONE;

  boolean tryAdmit(TableRequestLimiter table) {
    if (table.arrived == 0 && table.rate == 0) {
      active.add(table);
      table.limit(AdaptiveRateLimit.NONE, sampleCap);
    }
    return table.tryAdmit();
  }

  /// Returns the cause under which rejected requests are counted: `TABLE_SHARE` if only the tables
  /// above their fair share are throttled, and `BUSY` if all tables are.
  RejectionCounters.Cause cause() {
    return hasTableBelowShare ? RejectionCounters.Cause.TABLE_SHARE : RejectionCounters.Cause.BUSY;
  }

  boolean isQuiet() {
    return active.isEmpty();
  }

  /// Computes the rates of arriving and admitted requests since the last load sample, and resets
  /// the counts.
  void measure(double seconds) {
    double totalRate = 0;
    double totalAdmitted = 0;
    for (TableRequestLimiter table : active) {
      totalAdmitted += table.admitted;
      table.measure(seconds);
      totalRate += table.rate;
    }
    arrivalRate = totalRate;
    admittedRate = totalAdmitted / seconds;
    active.removeIf(TableRateShares::expireIfIdle);
  }

  /// Returns the smoothed number of arriving requests per second.
  double arrivalRate() {
    return arrivalRate;
  }

  /// Returns the admitted requests per second between the last two samples.
  double admittedRate() {
    return admittedRate;
  }

  private static boolean expireIfIdle(TableRequestLimiter table) {
    if (table.rate >= RATE_MIN || table.isHolding()) {
      return false;
    }
    table.rate = 0;
    return true;
  }

  /// Runs as many of each table's queued requests as its rate limit allows for the elapsed
  /// `seconds`, and returns their total number.
  int release(double seconds, double perSecondMax) {
    int released = 0;
    for (int i = 0; i < active.size(); i++) {
      released += active.get(i).release(seconds, perSecondMax);
    }
    return released;
  }

  /// Releases up to `count` waiting requests regardless of the rate, one of each table in turn.
  /// Returns how many were released.
  int releaseNow(int count) {
    int released = 0;
    for (int before = -1; released > before; ) {
      before = released;
      for (int i = 0; i < active.size() && released < count; i++) {
        if (active.get(i).isHolding()) {
          active.get(i).releaseFirst();
          released++;
        }
      }
    }
    return released;
  }

  /// Divides a rate limit among the tables, and applies each table's share until the next sample.
  ///
  /// @param perSecond the rate limit for all tables together
  /// @param sampleSeconds the time until the next sample
  void limit(double perSecond, double sampleSeconds) {
    if (perSecond == AdaptiveRateLimit.NONE && !limited) {
      return;
    }
    limited = perSecond != AdaptiveRateLimit.NONE;
    double each = limited ? fairRate(perSecond) : AdaptiveRateLimit.NONE;
    sampleCap = limited ? 1 + BURST * each * sampleSeconds : AdaptiveRateLimit.NONE;
    for (TableRequestLimiter table : active) {
      table.limit(each, sampleCap);
    }
  }

  /// Returns the rate limit per table at which all tables together use `perSecond`: the rate c for
  /// which the sum of min(table's rate, c) is `perSecond`.
  private double fairRate(double perSecond) {
    double each = perSecond / Math.max(1, active.size());
    for (int round = 0; round < ROUNDS_MAX; round++) {
      double left = perSecond;
      int throttled = 0;
      for (TableRequestLimiter table : active) {
        if (table.rate > each) {
          throttled++;
        } else {
          left -= table.rate;
        }
      }
      hasTableBelowShare = throttled < active.size();
      if (throttled == 0) {
        return Math.max(each, left);
      }
      double next = left / throttled;
      if (next <= each * 1.001) {
        return next;
      }
      each = next;
    }
    return each;
  }
}
