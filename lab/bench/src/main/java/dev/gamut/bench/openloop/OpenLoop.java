package dev.gamut.bench.openloop;

import static dev.gamut.base.Invariant.require;

import dev.gamut.bench.mix.MixedLoadRunner;
import dev.gamut.bench.mix.OperationMix;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopPlan;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult.End;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult.Times;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// Runs an [OpenLoopPlan] and measures it.
///
/// Latency counts from the time when an operation was due. A closed loop, and a client that waits
/// before it sends what is due, leave out just the times in which a system stands still
/// (coordinated omission): ten seconds without an answer are one slow operation to them, and here
/// as many as ten seconds bring.
public final class OpenLoop {
  private static final long UNDER_WAY_MIN = 200;
  private static final long DRAIN_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);
  private static final long HIGHEST_NANOS = TimeUnit.SECONDS.toNanos(600);

  private final OpenLoopPlan plan;
  private final MixedLoadRunner.Target target;
  private final Timeline time;
  private final SplittableRandom random;
  private final Recorder latency = new Recorder(HIGHEST_NANOS, 3);
  private final Histogram lateness = new Histogram(HIGHEST_NANOS, 3);
  private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
  private final AtomicLong underWay = new AtomicLong();
  private final LongAdder served = new LongAdder();
  private final long measuredFrom;
  private final long measuredUntil;
  private long due;

  OpenLoop(OpenLoopPlan plan, MixedLoadRunner.Target target, Timeline time) {
    this.plan = plan;
    this.target = target;
    this.time = time;
    random = new SplittableRandom(plan.seed());
    measuredFrom = time.nanos() + plan.settling().toNanos();
    measuredUntil = measuredFrom + plan.duration().toNanos();
  }

  /// Returns when every operation has ended.
  public static OpenLoopResult run(OpenLoopPlan plan, MixedLoadRunner.Target target)
      throws InterruptedException {
    return new OpenLoop(plan, target, Timeline.REAL).run();
  }

  OpenLoopResult run() throws InterruptedException {
    End end;
    try {
      end = load();
    } catch (InterruptedException early) {
      drain(); // so that nothing is written after this has ended
      throw early;
    }
    double seconds = (Math.min(0, time.nanos() - measuredUntil) + plan.duration().toNanos()) / 1e9;
    double perSecond = seconds <= 0 ? 0 : served.sum() / seconds;
    drain();
    Map<String, Long> counted = new TreeMap<>();
    errors.forEach((error, count) -> counted.put(error, count.sum()));
    return new OpenLoopResult(
        plan,
        due,
        perSecond,
        Times.of(latency.getIntervalHistogram()),
        Times.of(lateness),
        counted,
        end);
  }

  private End load() throws InterruptedException {
    long begun = time.nanos();
    Arrivals arrivals = new Arrivals(plan.perSecond(), random.split());
    End end = End.DONE;
    for (long at = begun + arrivals.next();
        at - measuredUntil < 0 && end == End.DONE;
        at = begun + arrivals.next()) {
      time.awaitUntil(at);
      begin(at);
      end = look(at);
    }
    return end;
  }

  private End look(long at) {
    if (time.nanos() - at > 2 * plan.backlogMax().toNanos()) {
      return End.CLIENT_LATE;
    }
    double most = Math.max(UNDER_WAY_MIN, plan.backlogMax().toNanos() / 1e9 * plan.perSecond());
    return underWay.get() > most ? End.UNANSWERED : End.DONE;
  }

  private void begin(long at) {
    boolean isMeasured = at - measuredFrom >= 0;
    if (isMeasured) {
      due++;
      lateness.recordValue(Math.clamp(time.nanos() - at, 0, HIGHEST_NANOS));
    }
    underWay.incrementAndGet();
    OperationMix.Kind kind = plan.mix().choose(random);
    CompletableFuture<String> answer = target.begin(0, kind, random.nextInt(plan.keys()));
    var _ =
        answer.whenComplete(
            (error, failure) ->
                end(at, isMeasured, failure == null ? error : "broke: " + failure.getClass()));
  }

  private void end(long at, boolean isMeasured, String error) {
    long now = time.nanos();
    if (error.isEmpty() && now - measuredFrom >= 0 && now - measuredUntil < 0) {
      served.increment();
    }
    if (isMeasured) {
      if (error.isEmpty()) {
        latency.recordValue(Math.clamp(now - at, 0, HIGHEST_NANOS));
      } else {
        errors.computeIfAbsent(error, _ -> new LongAdder()).increment();
      }
    }
    underWay.decrementAndGet();
  }

  private void drain() throws InterruptedException {
    long until = time.nanos() + DRAIN_NANOS;
    while (underWay.get() > 0 && time.nanos() - until < 0) {
      time.awaitUntil(time.nanos() + LOOK_NANOS);
    }
    if (underWay.get() > 0) {
      errors.computeIfAbsent("no answer at all", _ -> new LongAdder()).add(underWay.get());
    }
  }

  /// The times at which operations of a Poisson process become due: the gaps between them have an
  /// exponential distribution.
  static final class Arrivals {
    private final SplittableRandom random;
    private final double gapNanos;

    /// Exact, because rounding each gap down would add up to a higher rate.
    private double offsetNanos;

    Arrivals(double perSecond, SplittableRandom random) {
      this.random = random;
      gapNanos = 1e9 / perSecond;
    }

    /// When the next operation is due, from the beginning.
    long next() {
      offsetNanos -= gapNanos * Math.log(1 - random.nextDouble());
      return (long) offsetNanos;
    }
  }

  /// The time that a load goes by.
  interface Timeline {
    long nanos();

    /// Returns at that time, or at once if it has passed.
    void awaitUntil(long nanos) throws InterruptedException;

    /// That of this machine. A thread that waits wakes some 50 µs late; what becomes due meanwhile
    /// is sent together, and its latency counts from when it was due.
    Timeline REAL =
        new Timeline() {
          @Override
          public long nanos() {
            return System.nanoTime();
          }

          @Override
          public void awaitUntil(long nanos) throws InterruptedException {
            for (long left = nanos - nanos(); left > 0; left = nanos - nanos()) {
              LockSupport.parkNanos(left);
              if (Thread.interrupted()) {
                throw new InterruptedException("the load was interrupted");
              }
            }
          }
        };
  }

  /// A load of many callers who do not know of each other: operations become due at random times (a
  /// Poisson process), whether or not earlier ones were answered.
  ///
  /// @param perSecond how many on average
  /// @param keys how many keys there are, chosen from uniformly
  /// @param settling how long the load goes on before it is measured
  /// @param duration how long it is measured
  /// @param seed the times, and the choice of keys and kinds
  /// @param backlogMax the load ends early if the operations in flight exceed this much of it, or
  ///   if the client falls twice as far behind
  public record OpenLoopPlan(
      double perSecond,
      OperationMix mix,
      int keys,
      Duration settling,
      Duration duration,
      long seed,
      Duration backlogMax) {
    private static final double PER_SECOND_MAX = 1e7;

    /// Creates a plan that ends once responses take more than half a second (Little's law).
    public OpenLoopPlan(
        double perSecond,
        OperationMix mix,
        int keys,
        Duration settling,
        Duration duration,
        long seed) {
      this(perSecond, mix, keys, settling, duration, seed, Duration.ofMillis(500));
    }

    public OpenLoopPlan {
      require(
          perSecond > 0 && perSecond <= PER_SECOND_MAX,
          "invalid rate of %s operations per second: must be positive and at most %s",
          perSecond,
          PER_SECOND_MAX);
      require(keys >= 1, "%s keys: at least 1", keys);
      require(!settling.isNegative() && duration.isPositive(), "a load of %s", duration);
    }
  }

  /// What an open loop saw of the operations that became due while it was measured.
  ///
  /// @param due how many
  /// @param servedPerSecond operations that succeeded while it was measured, also earlier ones
  /// @param latency from the time when an operation was due to its answer
  /// @param lateness from the time when an operation was due to when the client sent it
  /// @param errors operations that did not succeed, by what they met
  /// @param end why it ended
  public record OpenLoopResult(
      OpenLoopPlan plan,
      long due,
      double servedPerSecond,
      Times latency,
      Times lateness,
      Map<String, Long> errors,
      End end) {

    /// Why a load ended.
    public enum End {
      /// Its time was over.
      DONE,
      /// Answers took so long that more and more operations were under way.
      UNANSWERED,
      /// The client could not send operations as fast as they became due.
      CLIENT_LATE
    }

    /// A distribution in a few numbers, in nanoseconds; all 0 for nothing.
    public record Times(
        long count, double mean, double deviation, long p50, long p99, long p999, long max) {
      static Times of(Histogram nanos) {
        long count = nanos.getTotalCount();
        return new Times(
            count,
            count == 0 ? 0 : nanos.getMean(),
            count == 0 ? 0 : nanos.getStdDeviation(),
            nanos.getValueAtPercentile(50),
            nanos.getValueAtPercentile(99),
            nanos.getValueAtPercentile(99.9),
            nanos.getMaxValue());
      }
    }

    public long failures() {
      return errors.values().stream().mapToLong(Long::longValue).sum();
    }
  }
}
