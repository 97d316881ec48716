package dev.gamut.node.admission;

import java.util.ArrayList;
import java.util.List;

/// The requests of one class of priority on one loop, by table. When not all can pass, tables get
/// the same rate at the most (max-min fairness): who asks for less gets all of it, and what is left
/// goes to the others.
final class FairShares {
  private static final int ROUNDS_MAX = 20;

  /// Requests come unevenly.
  private static final double BURST = 2;

  /// A second; a table below that is forgotten.
  private static final double RATE_MIN = 0.5;

  private final List<TableRequests> active = new ArrayList<>();
  private boolean limited;

  /// Whether some table asks for less than its share.
  private boolean hasModest;

  private double asked;
  private double passed;

  /// How many of a table pass until the next sample at the most.
  private double most = RateLimit.NONE;

  boolean pass(TableRequests of) {
    if (of.asked == 0 && of.rate == 0) {
      active.add(of);
      of.limit(RateLimit.NONE, most);
    }
    return of.pass();
  }

  /// Why requests that do not pass are refused.
  RefusalCounters.Cause cause() {
    return hasModest ? RefusalCounters.Cause.TABLE_SHARE : RefusalCounters.Cause.BUSY;
  }

  boolean isQuiet() {
    return active.isEmpty();
  }

  /// Begins to count anew.
  void measure(double seconds) {
    double allAsked = 0;
    double allPassed = 0;
    for (TableRequests of : active) {
      allPassed += of.passed;
      of.measure(seconds);
      allAsked += of.rate;
    }
    asked = allAsked;
    passed = allPassed / seconds;
    active.removeIf(FairShares::isGone);
  }

  /// A second, smoothed.
  double asked() {
    return asked;
  }

  /// A second, between the last two samples.
  double passed() {
    return passed;
  }

  private static boolean isGone(TableRequests of) {
    if (of.rate >= RATE_MIN || of.isHolding()) {
      return false;
    }
    of.rate = 0;
    return true;
  }

  /// Returns how many passed of those that waited.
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

  /// @param perSecond what may pass of all
  /// @param sampleSeconds until the next time
  void limit(double perSecond, double sampleSeconds) {
    if (perSecond == RateLimit.NONE && !limited) {
      return;
    }
    limited = perSecond != RateLimit.NONE;
    double each = limited ? fairRate(perSecond) : RateLimit.NONE;
    most = limited ? 1 + BURST * each * sampleSeconds : RateLimit.NONE;
    for (TableRequests of : active) {
      of.limit(each, most);
    }
  }

  /// The rate c for which the sum of min(rate of a table, c) is what may pass.
  private double fairRate(double perSecond) {
    double each = perSecond / Math.max(1, active.size());
    for (int round = 0; round < ROUNDS_MAX; round++) {
      double left = perSecond;
      int greedy = 0;
      for (TableRequests of : active) {
        if (of.rate > each) {
          greedy++;
        } else {
          left -= of.rate;
        }
      }
      hasModest = greedy < active.size();
      if (greedy == 0) {
        return Math.max(each, left);
      }
      double next = left / greedy;
      if (next <= each * 1.001) {
        return next;
      }
      each = next;
    }
    return each;
  }
}
