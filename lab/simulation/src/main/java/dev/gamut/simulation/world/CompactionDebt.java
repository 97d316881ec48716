package dev.gamut.simulation.world;

/// Models a storage engine whose compaction is slow. Writes add to a debt, which compaction pays
/// off at a fixed rate. At its limit the store stalls until half of the debt is paid, as a real one
/// does until a large compaction completes.
public final class CompactionDebt {
  /// The part of the limit at which the store starts to report pressure.
  private static final double PRESSURE_ONSET = 0.25;

  private final long bytesPerSecond;
  private final long bytesMax;
  private double bytes;
  private long paidUntilNanos;

  /// @param bytesPerSecond the speed of compaction; 0 if it hangs
  /// @param bytesMax the debt at which the store stalls
  public CompactionDebt(long bytesPerSecond, long bytesMax) {
    this.bytesPerSecond = bytesPerSecond;
    this.bytesMax = bytesMax;
  }

  /// Returns a debt that keeps a store at the given pressure, whatever is written.
  public static CompactionDebt constant(double pressure) {
    CompactionDebt debt = new CompactionDebt(0, Long.MAX_VALUE);
    debt.bytes = (PRESSURE_ONSET + pressure * (1 - PRESSURE_ONSET)) * debt.bytesMax;
    return debt;
  }

  void add(long writtenBytes, long nowNanos) {
    bytes = fraction(nowNanos) * bytesMax + writtenBytes;
  }

  double pressure(long nowNanos) {
    return Math.clamp((fraction(nowNanos) - PRESSURE_ONSET) / (1 - PRESSURE_ONSET), 0, 1);
  }

  /// Returns the debt as a fraction of its limit.
  double fraction(long nowNanos) {
    bytes = Math.max(0, bytes - bytesPerSecond * ((nowNanos - paidUntilNanos) / 1e9));
    paidUntilNanos = nowNanos;
    return bytes / bytesMax;
  }
}
