package dev.gamut.node.request;

import org.jspecify.annotations.Nullable;

/// A histogram of the request latencies of a few seconds, whose percentiles are accurate to one
/// eighth. It can be finer than [dev.gamut.base.DurationHistogram], because its buckets are not
/// exported as metrics.
///
/// Each power of two is divided into four buckets, so the highest three bits of a duration select
/// its bucket.
final class RecentLatencies {
  /// The range of durations, as powers of two of nanoseconds. Durations are clamped to it, which is
  /// from 8 µs to 34 s.
  private static final int POWER_MIN = 13;

  private static final int POWER_MAX = 34;
  private static final long NANOS_MIN = 1L << POWER_MIN;
  private static final long NANOS_MAX = (1L << (POWER_MAX + 1)) - 1;

  private final int[] counts = new int[(POWER_MAX - POWER_MIN + 1) * 4];

  void add(long nanos) {
    long bounded = Math.clamp(nanos, NANOS_MIN, NANOS_MAX);
    int power = 63 - Long.numberOfLeadingZeros(bounded);
    counts[(power - POWER_MIN) * 4 + (int) (bounded >>> (power - 2) & 3)]++;
  }

  /// Returns the sum of two histograms, or null if both are null.
  static @Nullable RecentLatencies sum(
      @Nullable RecentLatencies one, @Nullable RecentLatencies other) {
    if (one == null && other == null) {
      return null;
    }
    RecentLatencies sum = new RecentLatencies();
    sum.add(one);
    sum.add(other);
    return sum;
  }

  private void add(@Nullable RecentLatencies other) {
    for (int i = 0; i < counts.length && other != null; i++) {
      counts[i] += other.counts[i];
    }
  }

  /// Returns the midpoint of the bucket that contains a percentile, or 0 if the histogram is empty.
  long percentileMicros(int percent) {
    long total = 0;
    for (int count : counts) {
      total += count;
    }
    long left = Math.ceilDiv(total * percent, 100);
    for (int i = 0; i < counts.length && total > 0; i++) {
      left -= counts[i];
      if (left <= 0) {
        return middleNanos(i) / 1_000;
      }
    }
    return 0;
  }

  private static long middleNanos(int bucket) {
    int power = POWER_MIN + bucket / 4;
    return (2L * (4 + bucket % 4) + 1) << (power - 3);
  }
}
