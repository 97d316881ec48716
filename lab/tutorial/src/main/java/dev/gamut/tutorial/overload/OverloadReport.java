package dev.gamut.tutorial.overload;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/// What the callers of a cluster saw before, during and after an overload.
public final class OverloadReport {
  /// Of what can be served, that must succeed during the overload.
  public static final double GOODPUT_SHARE_MIN = 0.9;

  /// Latency must be normal again so soon after it.
  public static final int RECOVERY_SECONDS_MAX = 10;

  /// From here on a latency is no longer normal, beside that before the overload.
  private static final double TIMES_NORMAL = 2;

  private static final int STEADY_SECONDS = 5;

  /// Of what is offered, that succeeds when all is well.
  private static final double NORMAL_SUCCESS = 0.95;

  private final OverloadPlan plan;
  private final List<Second> seconds;

  OverloadReport(OverloadPlan plan, List<Second> seconds) {
    this.plan = plan;
    this.seconds = seconds;
  }

  /// What happened in some seconds.
  ///
  /// @param offered operations that began, a second, as are the others
  /// @param goodput those of them that succeeded before their deadline
  /// @param p50Nanos how long these took; 0 when there were none
  /// @param refused requests, by nodes
  /// @param retries requests beside the first of each operation
  public record Rates(
      double offered,
      double goodput,
      long p50Nanos,
      long p99Nanos,
      double refused,
      double retries) {
    /// Of what the cluster can serve.
    public double share() {
      return goodput / OverloadPlan.CAPACITY;
    }
  }

  public OverloadPlan plan() {
    return plan;
  }

  public Rates before() {
    return rates(seconds.subList(0, OverloadPlan.BEFORE_SECONDS));
  }

  public Rates during() {
    return rates(seconds.subList(OverloadPlan.BEFORE_SECONDS, plan.endSecond()));
  }

  public Rates after() {
    return rates(seconds.subList(plan.endSecond(), seconds.size()));
  }

  /// Second by second.
  public Stream<Rates> all() {
    return seconds.stream().map(second -> rates(List.of(second)));
  }

  /// Seconds from the end of the overload until goodput and latency are normal: in the seconds that
  /// follow taken together, because in a single one chance alone may make a few operations wait. -1
  /// for never.
  public int recoverySeconds() {
    Rates normal = before();
    for (int from = plan.endSecond(); from + STEADY_SECONDS <= seconds.size(); from++) {
      if (isNormal(rates(seconds.subList(from, from + STEADY_SECONDS)), normal)) {
        return from - plan.endSecond();
      }
    }
    return -1;
  }

  private static boolean isNormal(Rates rates, Rates normal) {
    return rates.goodput() >= NORMAL_SUCCESS * rates.offered()
        && rates.p99Nanos() <= TIMES_NORMAL * normal.p99Nanos();
  }

  /// Whether the cluster stayed useful and was soon well again.
  public boolean holds() {
    int recovery = recoverySeconds();
    return during().share() >= GOODPUT_SHARE_MIN
        && 0 <= recovery
        && recovery <= RECOVERY_SECONDS_MAX;
  }

  private static Rates rates(List<Second> part) {
    List<Long> latencies = new ArrayList<>();
    double offered = 0;
    double refused = 0;
    double sent = 0;
    for (Second second : part) {
      latencies.addAll(second.latencies);
      offered += second.offered;
      refused += second.refused;
      sent += second.sent;
    }
    Collections.sort(latencies);
    int count = part.size();
    return new Rates(
        offered / count,
        (double) latencies.size() / count,
        percentile(latencies, 50),
        percentile(latencies, 99),
        refused / count,
        Math.max(0, sent - offered) / count);
  }

  private static long percentile(List<Long> sorted, int percent) {
    return sorted.isEmpty() ? 0 : sorted.get((sorted.size() - 1) * percent / 100);
  }

  /// What happened in one second. Operations count where they began.
  static final class Second {
    /// How long operations took that succeeded, in nanoseconds.
    final List<Long> latencies = new ArrayList<>();

    long offered;

    /// Requests that clients sent to nodes.
    long sent;

    /// Requests that nodes refused.
    long refused;
  }
}
