package dev.gamut.bench.ycsb;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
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
      long middle = (interval.getStartTimeStamp() + interval.getEndTimeStamp()) / 2;
      return middle >= fromMillis && middle <= toMillis;
    }
  }

  /// Only intervals with at least one operation, by log name.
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
    if (Files.exists(file)) {
      try (HistogramLogReader log = new HistogramLogReader(file.toFile())) {
        while (log.nextIntervalHistogram() instanceof Histogram interval) {
          if (interval.getTotalCount() > 0) {
            intervals.add(interval);
          }
        }
      }
    }
    return intervals;
  }

  /// Returns the last complete intervals that cover this many seconds, or the whole run if it had
  /// only one. Empty if no operation ended.
  Optional<Window> last(int seconds) {
    return logs.values().stream()
        .max(Comparator.comparingInt(List::size))
        .filter(intervals -> !intervals.isEmpty())
        .map(intervals -> last(intervals, seconds));
  }

  private static Window last(List<Histogram> intervals, int seconds) {
    Histogram incomplete = intervals.getLast();
    if (intervals.size() == 1) {
      return new Window(incomplete.getStartTimeStamp(), incomplete.getEndTimeStamp());
    }
    long to = incomplete.getStartTimeStamp();
    // Starts at the last interval that is early enough, so that a stall is never left out.
    long latest = to - seconds * 1000L + 500;
    long from = intervals.getFirst().getStartTimeStamp();
    for (Histogram interval : intervals) {
      if (interval.getStartTimeStamp() <= latest) {
        from = interval.getStartTimeStamp();
      }
    }
    return new Window(from, to);
  }

  /// Returns the latencies of the operations that succeeded, by operation.
  Map<String, Histogram> latencies(Window window) {
    Map<String, Histogram> latencies = new LinkedHashMap<>();
    for (String operation : OPERATIONS) {
      Histogram sum = new Histogram(3);
      intervals(operation, window).forEach(sum::add);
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

  long failures(Window window) {
    return OPERATIONS.stream().mapToLong(operation -> count(operation + FAILED, window)).sum();
  }

  /// Returns the number of successful inserts in the whole run.
  long inserts() {
    return count("INSERT", Window.ALL);
  }

  private long count(String name, Window window) {
    return intervals(name, window).mapToLong(Histogram::getTotalCount).sum();
  }

  private Stream<Histogram> intervals(String name, Window window) {
    return logs.getOrDefault(name, List.of()).stream().filter(window::contains);
  }
}
