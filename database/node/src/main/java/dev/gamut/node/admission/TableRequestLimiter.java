package dev.gamut.node.admission;

import dev.gamut.wire.Result;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/// Measures and limits the requests for one table in one priority class on one loop.
final class TableRequestLimiter {
  private static final double SMOOTHING_SECONDS = 0.1;
  private static final double RETRY_MILLIS = 25;
  private static final long RETRY_MILLIS_MAX = 1_000;

  /// The number of the table's requests that have arrived, and that were admitted, since the last
  /// load sample.
  int arrived;

  int admitted;

  /// The smoothed number of arriving requests per second.
  double rate;

  /// The fraction of the table's arriving requests that is admitted. Each arrival adds it to
  /// `credit`, and a request is admitted when that reaches 1, which spreads the admissions evenly.
  private double admittedFraction = 1;

  private double credit;

  /// The maximum number of requests admitted until the next sample, in case the rate rises.
  private double sampleCap = Double.POSITIVE_INFINITY;

  private double perSecond = Double.POSITIVE_INFINITY;

  private Result.@Nullable Refused refusal;

  /// The queued requests that wait until the table's rate limit allows them, in order of arrival.
  private final ArrayDeque<Runnable> held = new ArrayDeque<>(0);

  private double releases;

  boolean tryAdmit() {
    arrived++;
    if (!held.isEmpty()) {
      return false;
    }
    if (admittedFraction < 1) {
      credit += admittedFraction;
      if (credit < 1) {
        return false;
      }
      credit -= 1;
    }
    if (admitted >= sampleCap) {
      return false;
    }
    admitted++;
    return true;
  }

  /// Updates the smoothed arrival rate at a load sample, and resets the counts of requests.
  void measure(double seconds) {
    rate += seconds / (seconds + SMOOTHING_SECONDS) * (arrived / seconds - rate);
    arrived = 0;
    admitted = 0;
  }

  /// Sets the limits on the table's requests until the next load sample.
  ///
  /// @param perSecond the table's rate limit
  /// @param sampleCap the maximum number of requests admitted until the next sample
  void limit(double perSecond, double sampleCap) {
    admittedFraction = rate <= perSecond ? 1 : perSecond / rate;
    this.perSecond = perSecond;
    this.sampleCap = sampleCap;
    refusal = null;
  }

  /// Returns how long an additional queued request would wait.
  ///
  /// @param perSecondMax the loop's capacity
  double waitSeconds(double perSecondMax) {
    return (held.size() + 1) / Math.min(perSecond, perSecondMax);
  }

  void hold(Runnable proceed) {
    held.add(proceed);
  }

  boolean isHolding() {
    return !held.isEmpty();
  }

  /// Runs the queued requests that the rate allows, and returns their number.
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
    admitted++;
    held.remove().run();
  }

  /// Returns the response for a request that exceeds the table's rate limit. It is cached until the
  /// next load sample, because rejecting must be cheap.
  Result.Refused refusal() {
    Result.Refused cached = refusal;
    if (cached == null) {
      cached = busy(admittedFraction);
      refusal = cached;
    }
    return cached;
  }

  /// Returns the rejection for an overloaded node. The retry delay grows with the fraction of
  /// requests that is rejected, so that retries do not add to the load.
  ///
  /// @param fraction the fraction of such requests that is admitted
  static Result.Refused busy(double fraction) {
    long millis = (long) Math.min(RETRY_MILLIS_MAX, RETRY_MILLIS / Math.max(0.001, fraction));
    return new Result.Refused(
        Result.Reason.OVERLOADED,
        "the node is overloaded: it admits "
            + Math.round(100 * fraction)
            + " % of requests of this kind",
        millis,
        null);
  }
}
