package dev.gamut.bench.openloop;

import dev.gamut.bench.ClosedLoop;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopPlan;
import dev.gamut.bench.openloop.OpenLoop.OpenLoopResult;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Runs a [LoadPlan] as an [OpenLoop], at the rate of the plan.
public final class FixedRateLoad {
  /// Long enough that a stall shows in the latencies instead of ending the load.
  private static final Duration BACKLOG_MAX = Duration.ofSeconds(10);

  private FixedRateLoad() {}

  /// Returns the latencies, measured from when each operation was due. A load that ends early
  /// because its backlog keeps growing counts as a failure.
  public static LoadResult run(LoadPlan load, ClosedLoop.Operation operation)
      throws InterruptedException {
    OpenLoopPlan plan =
        new OpenLoopPlan(
            load.perSecond(),
            ClosedLoop.ONE_KIND,
            load.keys(),
            Duration.ZERO,
            load.duration(),
            load.seed(),
            BACKLOG_MAX);
    AtomicReference<@Nullable String> first = new AtomicReference<>();
    AtomicInteger sent = new AtomicInteger();
    ClosedLoop.Operation spread =
        (_, key) -> operation.begin(Math.floorMod(sent.getAndIncrement(), load.clients()), key);
    long started = System.nanoTime();
    OpenLoopResult result = OpenLoop.run(plan, ClosedLoop.target(spread, first));
    // Includes the time to work off a backlog, so that a slow system does not report the full rate.
    double seconds = Math.max(System.nanoTime() - started, load.duration().toNanos()) / 1e9;
    boolean isSustained = result.end() == OpenLoopResult.End.DONE;
    if (!isSustained) {
      first.compareAndSet(null, "cannot sustain " + load.perSecond() + " operations per second");
    }
    OpenLoopResult.Times nanos = result.latency();
    return new LoadResult(
        nanos.count(),
        result.failures() + (isSustained ? 0 : 1),
        seconds,
        nanos.p50() / 1e3,
        nanos.p99() / 1e3,
        nanos.p999() / 1e3,
        nanos.max() / 1e3,
        Optional.ofNullable(first.get()).or(() -> result.errors().keySet().stream().findFirst()));
  }
}
