package dev.gamut.bench.mix;

import static dev.gamut.base.Invariant.require;
import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.bench.mix.MixedLoadRunner.MixPlan;
import dev.gamut.bench.mix.MixedLoadRunner.MixReport.Interval;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// Runs a [MixPlan] and measures it, with a line of progress a second. It has no threads of its
/// own, because on a small machine they would take the time of what is measured: the next operation
/// of a client begins in the thread that completed the one before.
public final class MixedLoadRunner {
  /// How long to wait for the last operations after the end.
  private static final long DRAIN_SECONDS = 60;

  private static final long HIGHEST_NANOS = TimeUnit.SECONDS.toNanos(600);

  private final MixPlan plan;
  private final Target target;
  private final Map<OperationMix.Kind, Series> series = new EnumMap<>(OperationMix.Kind.class);
  private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
  private final List<Interval> timeline = new ArrayList<>();
  private long errorsBefore;
  private final CountDownLatch ended;
  private final LongSupplier clock;
  private final long begun;
  private final long deadline;

  /// Whether clients begin nothing new though there is time left.
  private volatile boolean isInterrupted;

  /// The times of one kind of operation: those since the last look, and all before.
  ///
  /// @param longestLate of the operations that succeeded after the deadline, which are not counted
  private record Series(Recorder recent, Histogram all, AtomicLong longestLate) {
    Series() {
      this(new Recorder(HIGHEST_NANOS, 3), new Histogram(HIGHEST_NANOS, 3), new AtomicLong());
    }
  }

  /// What operations are done to.
  @FunctionalInterface
  public interface Target {
    /// Begins one on this key; completes with what kind of error it met, empty for none.
    ///
    /// @param client which has no other under way; 0 where operations have no clients
    CompletableFuture<String> begin(int client, OperationMix.Kind kind, int key);
  }

  private MixedLoadRunner(MixPlan plan, Target target, LongSupplier clock) {
    this.clock = clock;
    this.plan = plan;
    this.target = target;
    ended = new CountDownLatch(plan.clients());
    for (OperationMix.Kind kind : plan.mix().shares().keySet()) {
      series.put(kind, new Series());
    }
    // Allocating the histograms is not part of the measured time.
    begun = clock.getAsLong();
    deadline = begun + plan.duration().toNanos();
  }

  public static MixReport run(MixPlan plan, Target target, Consumer<String> progress)
      throws InterruptedException {
    return run(plan, target, progress, System::nanoTime);
  }

  /// Runs a plan against a monotonic, thread-safe clock that counts nanoseconds.
  public static MixReport run(
      MixPlan plan, Target target, Consumer<String> progress, LongSupplier clock)
      throws InterruptedException {
    return new MixedLoadRunner(plan, target, clock).run(progress);
  }

  private MixReport run(Consumer<String> progress) throws InterruptedException {
    try {
      return measure(progress);
    } catch (InterruptedException early) {
      isInterrupted = true;
      boolean _ = ended.await(DRAIN_SECONDS, TimeUnit.SECONDS);
      throw early;
    }
  }

  private MixReport measure(Consumer<String> progress) throws InterruptedException {
    for (int i = 0; i < plan.clients(); i++) {
      new Client(i).run();
    }
    long seconds = 0;
    long last = begun;
    while (clock.getAsLong() - deadline < 0) {
      long next = Math.min(begun + TimeUnit.SECONDS.toNanos(++seconds), deadline);
      boolean over = ended.await(next - clock.getAsLong(), TimeUnit.NANOSECONDS);
      long now = clock.getAsLong();
      progress.accept(Text.format("%4d s", seconds) + interval(last, now));
      last = now;
      if (over) {
        break;
      }
    }
    double lasted = (clock.getAsLong() - begun) / 1e9;
    boolean drained = ended.await(DRAIN_SECONDS, TimeUnit.SECONDS);
    if (!drained) {
      count("no answer at all", ended.getCount());
    }
    interval(last, clock.getAsLong());
    return report(lasted);
  }

  /// What happened since the last call, which is added to all. What succeeds after the deadline is
  /// not timed: an interval after it that has no errors either says nothing.
  private String interval(long from, long until) {
    double seconds = (until - from) / 1e9;
    StringBuilder text = new StringBuilder();
    Histogram together = new Histogram(HIGHEST_NANOS, 3);
    series.forEach(
        (kind, times) -> {
          Histogram one = times.recent().getIntervalHistogram();
          times.all().add(one);
          together.add(one);
          text.append(
              Text.format(
                  "   %s %,.0f/s p50 %.2f ms p99 %.2f ms",
                  kind.label(),
                  one.getTotalCount() / seconds,
                  one.getValueAtPercentile(50) / 1e6,
                  one.getValueAtPercentile(99) / 1e6));
        });
    long failed = errors.values().stream().mapToLong(LongAdder::sum).sum();
    long errorsSince = failed - errorsBefore;
    errorsBefore = failed;
    if (together.getTotalCount() > 0 || errorsSince > 0 || until - deadline < 0) {
      timeline.add(Interval.of((from - begun) / 1e9, (until - begun) / 1e9, together, errorsSince));
    }
    return text + (failed == 0 ? "" : Text.format("   %,d errors so far", failed));
  }

  private MixReport report(double seconds) {
    Map<String, Long> counted = new TreeMap<>();
    errors.forEach((kind, count) -> counted.put(kind, count.sum()));
    List<MixReport.Row> rows = new ArrayList<>();
    Histogram sum = new Histogram(HIGHEST_NANOS, 3);
    series.forEach(
        (kind, times) -> {
          rows.add(MixReport.Row.of(kind.label(), seconds, times.all(), times.longestLate().get()));
          sum.add(times.all());
        });
    long longestLate =
        series.values().stream().mapToLong(times -> times.longestLate().get()).max().orElse(0);
    rows.add(MixReport.Row.of("all", seconds, sum, longestLate));
    return new MixReport(plan, seconds, rows, counted, timeline);
  }

  private void count(String error, long times) {
    errors.computeIfAbsent(error, _ -> new LongAdder()).add(times);
  }

  /// One logical client. Touched by one thread at a time: the one that completed its operation.
  private final class Client {
    private final int number;
    private final SplittableRandom random;

    Client(int number) {
      this.number = number;
      random = new SplittableRandom(plan.seed() * 1_000_003 + number);
    }

    /// A loop for answers that are there at once, so that they do not deepen the stack.
    void run() {
      while (true) {
        long start = clock.getAsLong();
        if (start - deadline >= 0 || isInterrupted) {
          ended.countDown();
          return;
        }
        OperationMix.Kind kind = plan.mix().choose(random);
        Series times = Objects.requireNonNull(series.get(kind), "a kind that is not in the mix");
        CompletableFuture<String> answer = target.begin(number, kind, random.nextInt(plan.keys()));
        if (!answer.isDone()) {
          var _ =
              answer.whenComplete(
                  (error, failure) -> {
                    record(times, start, failure == null ? error : broken(failure));
                    run();
                  });
          return;
        }
        boolean failed = answer.isCompletedExceptionally();
        record(times, start, failed ? broken(answer.exceptionNow()) : answer.join());
      }
    }

    private static String broken(Throwable failure) {
      return "broke: " + failure.getClass().getSimpleName();
    }

    private void record(Series times, long start, String error) {
      long now = clock.getAsLong();
      if (!error.isEmpty()) {
        count(error, 1);
      } else if (now - deadline < 0) {
        times.recent().recordValue(Math.min(now - start, HIGHEST_NANOS));
      } else {
        times.longestLate().accumulateAndGet(now - start, Math::max);
      }
    }
  }

  /// A closed loop of mixed operations: each logical client has one under way.
  ///
  /// @param clients logical clients, so operations in flight
  /// @param keys how many keys there are, chosen from uniformly
  /// @param duration how long clients begin new operations
  /// @param seed the choice of keys and kinds
  public record MixPlan(int clients, OperationMix mix, int keys, Duration duration, long seed) {
    static final int CLIENTS_MAX = 100_000;

    public MixPlan {
      require(
          clients >= 1 && clients <= CLIENTS_MAX,
          "%s clients: 1 to %s can be",
          clients,
          CLIENTS_MAX);
      require(keys >= 1, "%s keys: at least 1", keys);
      require(
          duration.isPositive() && duration.compareTo(Duration.ofDays(1)) <= 0,
          "the duration must be positive and at most one day: %s s",
          duration.toMillis() / 1e3);
    }
  }

  /// What a mixed load saw.
  ///
  /// @param seconds that it lasted
  /// @param rows of each kind of operation, and of all
  /// @param errors operations that did not succeed, by what they met
  /// @param timeline second by second, the last one as long as it took
  public record MixReport(
      MixPlan plan,
      double seconds,
      List<Row> rows,
      Map<String, Long> errors,
      List<Interval> timeline) {
    private static final double[] PERCENTILES = {50, 90, 99, 99.9};

    /// Operations of one kind that succeeded within the time.
    ///
    /// @param micros at 50, 90, 99 and 99.9 percent, and the longest, even if it ended late
    public record Row(String operation, long count, double perSecond, List<Double> micros) {
      static Row of(String operation, double seconds, Histogram nanos, long longestLateNanos) {
        List<Double> micros = new java.util.ArrayList<>();
        for (double percentile : PERCENTILES) {
          micros.add(nanos.getValueAtPercentile(percentile) / 1e3);
        }
        micros.add(Math.max(nanos.getMaxValue(), longestLateNanos) / 1e3);
        long count = nanos.getTotalCount();
        return new Row(operation, count, count / seconds, List.copyOf(micros));
      }

      Map<String, Object> toMap() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("operation", operation);
        fields.put("count", count);
        fields.put("perSecond", (double) Math.round(perSecond));
        List<String> names =
            List.of("p50Millis", "p90Millis", "p99Millis", "p999Millis", "maxMillis");
        for (int i = 0; i < names.size(); i++) {
          fields.put(names.get(i), Math.round(micros.get(i)) / 1e3);
        }
        return fields;
      }

      String toText() {
        StringBuilder text =
            new StringBuilder(Text.format("%-8s %,11d %,10.0f", operation, count, perSecond));
        for (double value : micros) {
          text.append(Text.format(" %9.2f", value / 1e3));
        }
        return text.toString();
      }
    }

    public MixReport {
      timeline = List.copyOf(timeline);
    }

    public long failures() {
      return errors.values().stream().mapToLong(Long::longValue).sum();
    }

    public Map<String, Object> toMap() {
      return JsonFields.of(
          "clients", plan.clients(),
          "mix", plan.mix().toString(),
          "keys", plan.keys(),
          "seconds", Math.round(seconds * 1e3) / 1e3,
          "rows", rows.stream().map(Row::toMap).toList(),
          "errors", errors);
    }

    /// The timeline for programs.
    public List<Map<String, Object>> timelineToMaps() {
      return timeline.stream().map(Interval::toMap).toList();
    }

    /// The timeline for people, a line for each interval below a heading.
    public String timelineToText() {
      StringBuilder text = new StringBuilder(Interval.HEADING).append(System.lineSeparator());
      timeline.forEach(one -> text.append(one.toText()).append(System.lineSeparator()));
      return text.toString();
    }

    public String toText() {
      StringBuilder text = new StringBuilder();
      text.append(
          Text.format(
              "%d clients in a closed loop for %.1f s, %s of %,d keys; times in milliseconds%n",
              plan.clients(), seconds, plan.mix(), plan.keys()));
      text.append(
          Text.format(
              "%-8s %11s %10s %9s %9s %9s %9s %9s%n",
              "", "operations", "a second", "p50", "p90", "p99", "p99.9", "longest"));
      rows.forEach(row -> text.append(row.toText()).append(System.lineSeparator()));
      if (errors.isEmpty()) {
        text.append("no errors");
      } else {
        errors.forEach((kind, count) -> text.append(Text.format("%,d errors: %s%n", count, kind)));
      }
      return text.toString().stripTrailing();
    }

    /// What ended within about a second of a mixed load, of all kinds of operations together.
    ///
    /// @param from seconds since the load began, as `until`
    /// @param count operations that succeeded
    /// @param p50Millis half of them took at most this
    /// @param p99Millis 99 of 100 took at most this
    /// @param maxMillis the longest took this
    /// @param errors operations that did not succeed
    public record Interval(
        double from,
        double until,
        long count,
        double p50Millis,
        double p99Millis,
        double maxMillis,
        long errors) {
      static final String HEADING =
          Text.format(
              "%8s %11s %10s %9s %9s %9s %9s",
              "until s", "operations", "a second", "p50", "p99", "longest", "errors");

      static Interval of(double from, double until, Histogram nanos, long errors) {
        return new Interval(
            from,
            until,
            nanos.getTotalCount(),
            nanos.getValueAtPercentile(50) / 1e6,
            nanos.getValueAtPercentile(99) / 1e6,
            nanos.getMaxValue() / 1e6,
            errors);
      }

      public double perSecond() {
        return count / (until - from);
      }

      Map<String, Object> toMap() {
        return JsonFields.of(
            "from", rounded(from, 1000),
            "until", rounded(until, 1000),
            "count", count,
            "perSecond", (double) Math.round(perSecond()),
            "p50Millis", rounded(p50Millis, 1000),
            "p99Millis", rounded(p99Millis, 1000),
            "maxMillis", rounded(maxMillis, 1000),
            "errors", errors);
      }

      String toText() {
        return Text.format(
            "%8.1f %,11d %,10.0f %9.2f %9.2f %9.2f %,9d",
            until, count, perSecond(), p50Millis, p99Millis, maxMillis, errors);
      }
    }
  }
}
