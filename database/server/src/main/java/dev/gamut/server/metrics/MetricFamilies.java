package dev.gamut.server.metrics;

import dev.gamut.base.DurationHistogram;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.stream.Stream;

/// The metrics of one scrape while they are put together: families by their names, each with a help
/// text and a series for every set of labels. Labels are names and values in turn.
final class MetricFamilies {
  private static final double NANOS_A_SECOND = 1e9;

  /// By the names of metrics.
  private static final Properties HELP = new Properties();

  static {
    try (InputStream file = MetricFamilies.class.getResourceAsStream("help.properties")) {
      HELP.load(Objects.requireNonNull(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private final Map<String, CounterSnapshot.Builder> counters = new LinkedHashMap<>();
  private final Map<String, GaugeSnapshot.Builder> gauges = new LinkedHashMap<>();
  private final Map<String, HistogramSnapshot.Builder> histograms = new LinkedHashMap<>();

  /// Something that only rises while the process lives.
  ///
  /// @param name without the `_total` that it gets
  void counter(String name, long value, Object... labels) {
    addCounter(name, (double) value, labels);
  }

  /// Adds a counter of elapsed time, which is exported in seconds.
  void secondsCounter(String name, long nanos) {
    addCounter(name, nanos / NANOS_A_SECOND);
  }

  private void addCounter(String name, double value, Object... labels) {
    counters
        .computeIfAbsent(name, _ -> CounterSnapshot.builder().name(name).help(help(name)))
        .dataPoint(
            CounterSnapshot.CounterDataPointSnapshot.builder()
                .value(value)
                .labels(labels(labels))
                .build());
  }

  void gauge(String name, long value, Object... labels) {
    fraction(name, (double) value, labels);
  }

  /// A gauge that is no whole number.
  void fraction(String name, double value, Object... labels) {
    gauges
        .computeIfAbsent(name, _ -> GaugeSnapshot.builder().name(name).help(help(name)))
        .dataPoint(
            GaugeSnapshot.GaugeDataPointSnapshot.builder()
                .value(value)
                .labels(labels(labels))
                .build());
  }

  /// One of several states: 1 for the one that holds, 0 for every other.
  <E extends Enum<E>> void state(String name, E current, E[] all) {
    for (E each : all) {
      gauge(name, each == current ? 1 : 0, "state", each);
    }
  }

  void durations(String name, DurationHistogram durations, Object... labels) {
    ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
    for (int i = 0; i < DurationHistogram.bucketCount(); i++) {
      long bound = DurationHistogram.boundNanos(i);
      buckets.bucket(
          bound == Long.MAX_VALUE ? Double.POSITIVE_INFINITY : bound / NANOS_A_SECOND,
          durations.count(i));
    }
    histograms
        .computeIfAbsent(name, _ -> HistogramSnapshot.builder().name(name).help(help(name)))
        .dataPoint(
            HistogramSnapshot.HistogramDataPointSnapshot.builder()
                .classicHistogramBuckets(buckets.build())
                .sum(durations.sumNanos() / NANOS_A_SECOND)
                .labels(labels(labels))
                .build());
  }

  List<MetricSnapshot> snapshots() {
    List<MetricSnapshot> all = new ArrayList<>();
    counters.values().forEach(builder -> all.add(builder.build()));
    gauges.values().forEach(builder -> all.add(builder.build()));
    histograms.values().forEach(builder -> all.add(builder.build()));
    return all;
  }

  private static String help(String name) {
    return Objects.requireNonNull(HELP.getProperty(name), name);
  }

  /// Constants are said in lower case.
  private static Labels labels(Object... namesAndValues) {
    return Labels.of(
        Stream.of(namesAndValues)
            .map(each -> each instanceof Enum<?> ? each.toString().toLowerCase(Locale.ROOT) : each)
            .map(Object::toString)
            .toArray(String[]::new));
  }
}
