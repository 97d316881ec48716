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

/// Has a loop look how busy it is, and tells its [Admission]: often while there are requests or
/// much to do, and once a second otherwise. On that loop.
public final class LoadSampler {
  private static final long IDLE_NANOS = 1_000_000_000L;

  /// How often requests that wait are looked at, and how much time counts when that was long ago.
  private static final long RELEASE_NANOS = 2_000_000;

  private static final long RELEASE_NANOS_MAX = 20_000_000;

  /// A loop that works less has nothing to tell.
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
  private final Degradations degradations = new Degradations();

  private Loop.@Nullable Timer next;
  private boolean isIdle;
  private boolean isClosed;
  private boolean wasTold;

  /// How busy the node's other loops are, by their index: a request is work for the loop of its
  /// partition too.
  private final Map<Integer, LoopLoad> elsewhere = new TreeMap<>();

  /// How busy a shard's loop and its disk are, and what was refused for want of something.
  ///
  /// @param refused a copy of its own
  /// @param isRefusing whether it was refused a few seconds ago
  /// @param held requests that wait for their table's share
  /// @param degraded tables that give something up, as they declared
  public record LoadMetrics(
      LoopLoad load,
      RefusalCounters refused,
      boolean isRefusing,
      int held,
      Set<TableId> degraded,
      Backpressure.Metrics pacing) {}

  /// @param others hears how busy the loop is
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

  public Degradations degradations() {
    return degradations;
  }

  public LoadMonitor monitor() {
    return monitor;
  }

  public void start() {
    if (config.isOn()) {
      waitFor(config.sampleNanos());
    }
  }

  public void close() {
    isClosed = true;
    backpressure.close();
    if (next != null) {
      next.cancel();
    }
  }

  /// There are requests.
  public void wake() {
    if (isIdle && next != null) {
      next.cancel();
      waitFor(config.sampleNanos());
    }
  }

  public void hear(int other, LoopLoad load) {
    elsewhere.put(other, load);
  }

  /// Has a request wait that was refused, when that is better; see [Admission#hold].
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

  private void waitFor(long nanos) {
    isIdle = nanos > config.sampleNanos();
    long due = clock.monotonicNanos() + nanos;
    next = loop.schedule(due, () -> begin(due));
  }

  private void begin(long due) {
    next = null;
    long now = clock.monotonicNanos();
    long worked = loop.workedNanos();
    loop.post(() -> take(now - due, now, worked));
  }

  private void take(long lateNanos, long postedNanos, long postedWorkedNanos) {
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
    tell(now, load);
    boolean isQuiet = admission.isQuiet() && load.busy() < IDLE && load.store() == 0;
    LoopLoad ofNode = elsewhere.values().stream().reduce(load, LoopLoad::max);
    backpressure.update(load.store(), ofNode.store());
    // A node that is late without them has another trouble: it has just started, say.
    LoopLoad ofRequests = admission.hasMany() ? ofNode : LoopLoad.NONE;
    if (degradations.sample(now, ofRequests, admission.refused().all())) {
      events.accept(
          LogLine.of(degradations.isOverloaded() ? "degradation-begins" : "degradation-ended"));
    }
    admission.adjust(now, ofNode);
    if (!isQuiet || wasTold) {
      others.accept(load);
      wasTold = !isQuiet;
    }
    waitFor(isQuiet ? IDLE_NANOS : config.sampleNanos());
  }

  private void tell(long nowNanos, LoopLoad load) {
    switch (episode.look(nowNanos, admission.refused().all())) {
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

  /// Whether a loop refuses requests for want of something: from the first one until none was
  /// refused for some seconds, so that a log has two lines for it and not one a request.
  static final class RefusalEpisode {
    private static final long QUIET_NANOS = 5_000_000_000L;

    private long refused;
    private long refusedBefore;
    private long begunNanos;
    private long lastNanos;
    private boolean isOn;

    /// The result of a look.
    enum Change {
      NONE,
      BEGINS,
      ENDS
    }

    /// @param allRefused since the start of the node
    Change look(long nowNanos, long allRefused) {
      boolean more = allRefused > refused;
      if (more) {
        lastNanos = nowNanos;
      }
      if (more && !isOn) {
        isOn = true;
        begunNanos = nowNanos;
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

    /// Of this time, or of the last.
    long refused() {
      return refused - refusedBefore;
    }

    long millis() {
      return (lastNanos - begunNanos) / 1_000_000;
    }
  }
}
