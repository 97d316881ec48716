package dev.gamut.commands.latency;

import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.Text;
import java.util.LinkedHashMap;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/// What one thing takes.
///
/// @param group of rows that belong together
/// @param nanos the median
/// @param p99Nanos 99 of 100 took at most this; 0 where only a mean can be measured
/// @param known null if the well-known list has nothing like it
record LatencyRow(
    String group, String name, double nanos, double p99Nanos, @Nullable KnownLatency known) {
  static LatencyRow of(String group, String name, Histogram nanos, @Nullable KnownLatency known) {
    return new LatencyRow(
        group, name, nanos.getValueAtPercentile(50), nanos.getValueAtPercentile(99), known);
  }

  Map<String, Object> toMap() {
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("group", group);
    fields.put("name", name);
    fields.put("medianNanos", rounded(nanos, 100));
    fields.put("p99Nanos", p99Nanos == 0 ? null : rounded(p99Nanos, 100));
    if (known != null) {
      fields.put("known", known.label());
      fields.put("knownNanos", known.nanos());
    }
    return fields;
  }

  /// What the list of "latency numbers every programmer should know" says, by Jeff Dean and Peter
  /// Norvig: orders of magnitude of machines around 2010, which many know by heart.
  enum KnownLatency {
    L1_CACHE("L1 cache reference", 0.5),
    L2_CACHE("L2 cache reference", 7),
    MAIN_MEMORY("main memory reference", 100),
    SSD_READ("read 4K randomly from SSD", 150_000),
    DATACENTER_ROUND_TRIP("round trip within same datacenter", 500_000),
    /// What a durable write took at least on the disks of that time.
    DISK_SEEK("disk seek", 10_000_000);

    private final String label;
    private final double nanos;

    KnownLatency(String label, double nanos) {
      this.label = label;
      this.nanos = nanos;
    }

    String label() {
      return label;
    }

    double nanos() {
      return nanos;
    }
  }

  /// Writes times of any size in a few characters.
  static final class TimeText {
    private static final String[] UNITS = {"ns", "µs", "ms", "s"};
    private static final double TENS = 9.95;

    private TimeText() {}

    /// As in `1.2 ns`, `95 µs` or `10 ms`.
    static String of(double nanos) {
      double value = nanos;
      int unit = 0;
      while (value >= 999.5 && unit < UNITS.length - 1) {
        value /= 1000;
        unit++;
      }
      String number = Text.format(value < TENS ? "%.1f" : "%.0f", value);
      return number.replaceFirst("\\.0$", "") + " " + UNITS[unit];
    }
  }

  /// Where a time is between the shortest and the longest that are shown: each step is ten times
  /// the one before, so that a cache and a disk fit on one line.
  static final class LogScale {
    static final double FROM_NANOS = 1;

    /// From 1 ns to 100 ms.
    static final int DECADES = 8;

    private LogScale() {}

    /// From 0 to 1; what is beyond an end is there.
    static double part(double nanos) {
      return Math.clamp(Math.log10(Math.max(nanos, FROM_NANOS) / FROM_NANOS) / DECADES, 0, 1);
    }
  }
}
