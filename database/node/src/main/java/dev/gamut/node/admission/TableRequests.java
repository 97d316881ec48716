package dev.gamut.node.admission;

import dev.gamut.wire.Result;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// The requests of one table to one loop in one class of priority, and how much of that passes.
final class TableRequests {
  private static final double MEMORY_SECONDS = 0.1;
  private static final double RETRY_MILLIS = 25;
  private static final long RETRY_MILLIS_MAX = 1_000;

  /// Since the last sample.
  int asked;

  int passed;

  /// A second, smoothed.
  double rate;

  /// The part of the requests that passes, spread evenly over them.
  private double part = 1;

  private double credit;

  /// How many pass until the next sample at the most, should more come than came until now.
  private double most = Double.POSITIVE_INFINITY;

  private double perSecond = Double.POSITIVE_INFINITY;

  private Result.@Nullable Refused refusal;

  /// Requests that wait until the table may have more; the first came first.
  private final ArrayDeque<Runnable> held = new ArrayDeque<>(0);

  private double releases;

  boolean pass() {
    asked++;
    if (!held.isEmpty()) {
      return false;
    }
    if (part < 1) {
      credit += part;
      if (credit < 1) {
        return false;
      }
      credit -= 1;
    }
    if (passed >= most) {
      return false;
    }
    passed++;
    return true;
  }

  /// Begins to count anew.
  void measure(double seconds) {
    rate += seconds / (seconds + MEMORY_SECONDS) * (asked / seconds - rate);
    asked = 0;
    passed = 0;
  }

  /// @param perSecond what it may have
  /// @param most until the next sample
  void limit(double perSecond, double most) {
    part = rate <= perSecond ? 1 : perSecond / rate;
    this.perSecond = perSecond;
    this.most = most;
    refusal = null;
  }

  /// How long one more would wait.
  ///
  /// @param perSecondMax that the loop can serve
  double waitSeconds(double perSecondMax) {
    return (held.size() + 1) / Math.min(perSecond, perSecondMax);
  }

  void hold(Runnable proceed) {
    held.add(proceed);
  }

  boolean isHolding() {
    return !held.isEmpty();
  }

  /// Runs those that waited and may pass by now.
  int release(double seconds, double perSecondMax) {
    int released = 0;
    releases = Math.min(releases + Math.min(perSecond, perSecondMax) * seconds, held.size());
    while (releases >= 1 && !held.isEmpty()) {
      releases -= 1;
      released++;
      releaseFirst();
    }
    return released;
  }

  void releaseFirst() {
    passed++;
    held.remove().run();
  }

  /// The same for all that are refused until the next sample: refusing has to be cheap.
  Result.Refused refusal() {
    Result.Refused same = refusal;
    if (same == null) {
      same = busy(part);
      refusal = same;
    }
    return same;
  }

  /// The answer to a request that is refused because the node is busy. The pause grows with the
  /// part of requests that is refused, so that retries do not add to the load.
  ///
  /// @param part of such requests that passes
  static Result.Refused busy(double part) {
    long millis = (long) Math.min(RETRY_MILLIS_MAX, RETRY_MILLIS / Math.max(0.001, part));
    return new Result.Refused(
        Result.Reason.OVERLOADED,
        "the node is overloaded: it admits "
            + Math.round(100 * part)
            + " % of requests of this kind",
        millis,
        null);
  }
}
