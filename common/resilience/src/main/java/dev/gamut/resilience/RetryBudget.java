package dev.gamut.resilience;

import dev.gamut.base.Defect;
import dev.gamut.base.Invariant;

/// How many retries may be added to a system in trouble: a share of the first attempts, and a few a
/// second for callers that send little. Without it, a system that refuses everything is asked many
/// times as often as one that is well, and stays down after its trouble has passed.
///
/// Not for two threads.
public final class RetryBudget {
  private final Config config;
  private double tokens;
  private long filledAtNanos;

  /// @param perAttempt retries that each first attempt earns
  /// @param perSecond retries earned by time alone
  /// @param savedMax how many can be saved for later
  public record Config(double perAttempt, double perSecond, double savedMax) {
    private static final Config UNLIMITED = new Config(1e9, 1e9, 1e9);
    private static final Config DEFAULTS = new Config(0.1, 3, 100);

    public Config {
      Invariant.require(
          perAttempt >= 0 && perSecond >= 0 && savedMax >= 1,
          "%s retries an attempt, %s a second, %s saved at most",
          perAttempt,
          perSecond,
          savedMax);
    }

    /// For comparisons: so many that they never end.
    public static Config unlimited() {
      return UNLIMITED;
    }

    /// A tenth of the first attempts, and three a second.
    public static Config defaults() {
      return DEFAULTS;
    }
  }

  public RetryBudget(Config config, long nowNanos) {
    this.config = config;
    tokens = Math.min(config.savedMax(), 10 * config.perSecond());
    filledAtNanos = nowNanos;
  }

  /// A first attempt earns a part of a retry.
  public void earn() {
    tokens = Math.min(config.savedMax(), tokens + config.perAttempt());
  }

  /// Returns the cost of one retry to the budget.
  public void refund() {
    tokens = Math.min(config.savedMax(), tokens + 1);
  }

  /// Takes what one retry costs, when it is there.
  public boolean take(long nowNanos) {
    double earned = (nowNanos - filledAtNanos) * config.perSecond() / 1e9;
    tokens = Math.min(config.savedMax(), tokens + earned);
    filledAtNanos = nowNanos;
    if (Defect.SPEND_NO_RETRY_BUDGET.isPlanted()) {
      return true;
    }
    if (tokens < 1) {
      return false;
    }
    tokens--;
    return true;
  }
}
