package dev.gamut.bench.ycsb;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;

/// The histogram logs of one YCSB run: for each operation, its latencies in microseconds in each
/// second. Unlike YCSB's summary, they allow the warm-up to be excluded.
final class IntervalLogs {
  private static final String FAILED = "-FAILED";
  private static final String READ_MODIFY_WRITE = "READ-MODIFY-WRITE";
  private static final List<String> OPERATIONS =
      List.of("READ", "SCAN", "UPDATE", "INSERT", READ_MODIFY_WRITE);

  /// A period between two times of the wall clock.
  record Window(long fromMillis, long toMillis) {
    static final Window ALL = new Window(0, Long.MAX_VALUE);

    double seconds() {
      return Math.max(1, toMillis - fromMillis) / 1e3;
    }

    boolean contains(Histogram interval) {
      return middle(interval) >= fromMillis && middle(interval) <= toMillis;
    }

    /// Includes the incomplete last interval, in which the operations of a final stall end.
    Window untilTheEnd() {
      return new Window(fromMillis, Long.MAX_VALUE);
    }
  }

  /// The intervals, by log name.
  private final Map<String, List<Histogram>> logs = new LinkedHashMap<>();

  IntervalLogs(Path directory) throws IOException {
    for (String operation : OPERATIONS) {
      for (String name : List.of(operation, operation + FAILED)) {
        logs.put(name, read(directory.resolve(name + ".hdr")));
      }
    }
  }

  private static List<Histogram> read(Path file) throws IOException {
    List<Histogram> intervals = new ArrayList<>();
    if (!Files.exists(file)) {
      return intervals;
    }
    // Every YCSB thread that races to create a log truncates it. If an interval was already
    // written,
    // that leaves NUL bytes, at which the reader would stop without an error.
    String text = Files.readString(file, ISO_8859_1).replace("\0", "");
    try (HistogramLogReader log =
        new HistogramLogReader(new ByteArrayInputStream(text.getBytes(ISO_8859_1)))) {
      while (log.nextIntervalHistogram() instanceof Histogram interval) {
        intervals.add(interval);
      }
    }
    return intervals;
  }

  /// Returns the last complete intervals that cover this many seconds, or the whole run if it had
  /// only one. The run ends with its last operation, whether that succeeded or failed. Empty if no
  /// operation ended.
  Optional<Window> last(int seconds) {
    // All logs get an interval at the same time, so the longest one covers the whole run.
    List<Histogram> longest = Collections.max(logs.values(), Comparator.comparingInt(List::size));
    return logs.values().stream()
        .flatMap(List::stream)
        .filter(interval -> interval.getTotalCount() > 0)
        .map(IntervalLogs::middle)
        .max(Comparator.naturalOrder())
        .map(end -> longest.stream().filter(each -> each.getStartTimeStamp() <= end).toList())
        .filter(intervals -> !intervals.isEmpty())
        .map(intervals -> last(intervals, seconds));
  }

  private static long middle(Histogram interval) {
    return (interval.getStartTimeStamp() + interval.getEndTimeStamp()) / 2;
  }

  private static Window last(List<Histogram> intervals, int seconds) {
    Histogram incomplete = intervals.getLast();
    if (intervals.size() == 1) {
      return new Window(incomplete.getStartTimeStamp(), incomplete.getEndTimeStamp());
    }
    long to = incomplete.getStartTimeStamp();
    long latest = to - seconds * 1000L + 500;
    long from = intervals.getFirst().getStartTimeStamp();
    for (Histogram interval : intervals) {
      if (interval.getStartTimeStamp() <= latest) {
        from = interval.getStartTimeStamp();
      }
    }
    return new Window(from, to);
  }

  /// Returns the latencies of the operations that succeeded in or after the window, by operation.
  Map<String, Histogram> latencies(Window window) {
    Map<String, Histogram> latencies = new LinkedHashMap<>();
    for (String operation : OPERATIONS) {
      Histogram sum = new Histogram(3);
      intervals(operation, window.untilTheEnd()).forEach(sum::add);
      if (sum.getTotalCount() > 0) {
        latencies.put(operation.toLowerCase(Locale.ROOT), sum);
      }
    }
    return latencies;
  }

  /// Returns the number of operations that succeeded. YCSB records a read-modify-write three times:
  /// as itself, as a read and as an update.
  long successes(Window window) {
    long all = OPERATIONS.stream().mapToLong(operation -> count(operation, window)).sum();
    return Math.max(0, all - 2 * count(READ_MODIFY_WRITE, window));
  }

  /// Returns the number of operations that failed in or after the window.
  long failures(Window window) {
    Window rest = window.untilTheEnd();
    return OPERATIONS.stream().mapToLong(operation -> count(operation + FAILED, rest)).sum();
  }

  private long count(String name, Window window) {
    return intervals(name, window).mapToLong(Histogram::getTotalCount).sum();
  }

  private Stream<Histogram> intervals(String name, Window window) {
    return logs.getOrDefault(name, List.of()).stream().filter(window::contains);
  }
}
