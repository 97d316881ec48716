package dev.gamut.node.admission;

import dev.gamut.base.LogLine;
import dev.gamut.io.Clock;
import dev.gamut.io.Loop;
import dev.gamut.model.TableId;
import dev.gamut.wire.Envelope;
import dev.gamut.wire.Result;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Samples a loop's load for admission control ([Admission]): frequently while the loop has
/// requests or other work, and otherwise once a second. Runs on that loop.
public final class LoadSampler {
  private static final long IDLE_NANOS = 1_000_000_000L;

  /// The interval at which requests that admission control has queued are released. The elapsed
  /// time that counts toward one release is capped, so that a late timer does not release a flood
  /// of requests.
  private static final long RELEASE_NANOS = 2_000_000;

  private static final long RELEASE_NANOS_MAX = 20_000_000;

  /// A loop with a lower utilization counts as idle.
  private static final double IDLE = 0.25;

  private final Loop loop;
  private final Clock clock;
  private final AdmissionConfig config;
  private final Admission admission;
  private final Backpressure backpressure;
  private final LoadMonitor monitor;
  private final Consumer<LoopLoad> others;
  private final Consumer<String> events;
  private final RefusalEpisode episode = new RefusalEpisode();
  private final OverloadDegradations degradations = new OverloadDegradations();

  private Loop.@Nullable Timer next;
  private boolean isIdle;
  private boolean isClosed;
  private boolean wasBusy;

  /// The load of the node's other loops, by index. A request also costs work on its partition's
  /// loop.
  private final Map<Integer, LoopLoad> otherLoads = new TreeMap<>();

  /// The load of a shard's loop and disk, and its rejected requests.
  ///
  /// @param refused a copy of the counters
  /// @param isRefusing whether a request was rejected in the last few seconds
  /// @param held the number of requests that wait for their table's share
  /// @param degraded the tables that are currently degraded
  public record LoadMetrics(
      LoopLoad load,
      RejectionCounters refused,
      boolean isRefusing,
      int held,
      Set<TableId> degraded,
      Backpressure.Metrics pacing) {}

  /// Creates the load sampler of one event loop, with its admission control.
  ///
  /// @param others passes this loop's load to the other loops
  public LoadSampler(
      Loop loop,
      Clock clock,
      Consumer<String> events,
      AdmissionConfig config,
      Backpressure backpressure,
      Consumer<LoopLoad> others) {
    this.loop = loop;
    this.clock = clock;
    this.events = events;
    this.config = config;
    this.backpressure = backpressure;
    this.others = others;
    this.admission = new Admission(config);
    this.monitor = new LoadMonitor(config.delayNanosMax());
  }

  public LoadMetrics metrics() {
    return new LoadMetrics(
        monitor.load(),
        admission.refused().copy(),
        episode.isOn(),
        admission.held(),
        degradations.tables(),
        backpressure.metrics());
  }

  public Admission admission() {
    return admission;
  }

  public Backpressure backpressure() {
    return backpressure;
  }

  public OverloadDegradations degradations() {
    return degradations;
  }

  public LoadMonitor monitor() {
    return monitor;
  }

  public void start() {
    if (config.isOn()) {
      scheduleSample(config.sampleNanos());
    }
  }

  public void close() {
    isClosed = true;
    backpressure.close();
    if (next != null) {
      next.cancel();
    }
  }

  /// Resumes frequent load sampling on a loop that was idle. Called when requests arrive.
  public void wake() {
    if (isIdle && next != null) {
      next.cancel();
      scheduleSample(config.sampleNanos());
    }
  }

  public void recordOtherLoad(int other, LoopLoad load) {
    otherLoads.put(other, load);
  }

  /// Queues a rejected request if possible; see [Admission#hold].
  public boolean hold(Envelope request, Result.Refused refusal, Runnable proceed) {
    if (!admission.hold(request, refusal, proceed)) {
      return false;
    }
    if (admission.held() == 1) {
      releaseSoon(clock.monotonicNanos());
    }
    return true;
  }

  private void releaseSoon(long sinceNanos) {
    long now = clock.monotonicNanos();
    loop.schedule(now + RELEASE_NANOS, () -> release(sinceNanos));
  }

  private void release(long sinceNanos) {
    long now = clock.monotonicNanos();
    admission.release(Math.clamp(now - sinceNanos, 1, RELEASE_NANOS_MAX) / 1e9);
    if (admission.held() > 0 && !isClosed) {
      releaseSoon(now);
    }
  }

  private void scheduleSample(long nanos) {
    isIdle = nanos > config.sampleNanos();
    long due = clock.monotonicNanos() + nanos;
    next = loop.schedule(due, () -> startSample(due));
  }

  private void startSample(long due) {
    next = null;
    long now = clock.monotonicNanos();
    long worked = loop.workedNanos();
    loop.post(() -> finishSample(now - due, now, worked));
  }

  private void finishSample(long lateNanos, long postedNanos, long postedWorkedNanos) {
    if (isClosed) {
      return;
    }
    long now = clock.monotonicNanos();
    long worked = loop.workedNanos();
    monitor.add(
        new LoadMonitor.Sample(
            now, worked, lateNanos, now - postedNanos, worked - postedWorkedNanos),
        monitor.disk().checkHanging(now) ? StorePressure.STALLED : backpressure.measure());
    LoopLoad load = monitor.load();
    logOverload(now, load);
    boolean isQuiet = admission.isQuiet() && load.busy() < IDLE && load.store() == 0;
    LoopLoad ofNode = otherLoads.values().stream().reduce(load, LoopLoad::max);
    backpressure.update(load.store(), ofNode.store());
    // With few requests in flight, a delay has another cause, such as a recent start.
    LoopLoad ofRequests = admission.hasManyInFlight() ? ofNode : LoopLoad.NONE;
    if (degradations.sample(now, ofRequests, admission.refused().all())) {
      events.accept(
          LogLine.of(degradations.isOverloaded() ? "degradation-begins" : "degradation-ended"));
    }
    admission.adjust(now, ofNode);
    if (!isQuiet || wasBusy) {
      others.accept(load);
      wasBusy = !isQuiet;
    }
    scheduleSample(isQuiet ? IDLE_NANOS : config.sampleNanos());
  }

  private void logOverload(long nowNanos, LoopLoad load) {
    switch (episode.update(nowNanos, admission.refused().all())) {
      case NONE -> {}
      case BEGINS ->
          events.accept(
              LogLine.of(
                  "overload-begins",
                  "loop-busy",
                  percent(load.loop()),
                  "disk-busy",
                  percent(load.disk()),
                  "reason",
                  "the node is overloaded and is rejecting some requests"));
      case ENDS ->
          events.accept(
              LogLine.of("overload-ended", "refused", episode.refused(), "ms", episode.millis()));
    }
  }

  private static String percent(double busy) {
    return Math.round(100 * busy) + "%";
  }

  /// Tracks a period in which a loop rejects requests, from the first rejection until there has
  /// been none for several seconds. The log thus has two lines per episode instead of one per
  /// request.
  static final class RefusalEpisode {
    private static final long QUIET_NANOS = 5_000_000_000L;

    private long refused;
    private long refusedBefore;
    private long startNanos;
    private long lastNanos;
    private boolean isOn;

    /// Whether an update has started or ended a period in which the loop rejects requests.
    enum Change {
      NONE,
      BEGINS,
      ENDS
    }

    /// Starts, extends or ends the period of rejections, and returns whether it has begun or ended.
    ///
    /// @param allRefused the number of rejections since the node started
    Change update(long nowNanos, long allRefused) {
      boolean more = allRefused > refused;
      if (more) {
        lastNanos = nowNanos;
      }
      if (more && !isOn) {
        isOn = true;
        startNanos = nowNanos;
        refusedBefore = refused;
        refused = allRefused;
        return Change.BEGINS;
      }
      refused = allRefused;
      if (isOn && nowNanos - lastNanos >= QUIET_NANOS) {
        isOn = false;
        return Change.ENDS;
      }
      return Change.NONE;
    }

    boolean isOn() {
      return isOn;
    }

    /// Returns the number of requests that were rejected in the current, or else the last, period
    /// of rejections.
    long refused() {
      return refused - refusedBefore;
    }

    long millis() {
      return (lastNanos - startNanos) / 1_000_000;
    }
  }
}
