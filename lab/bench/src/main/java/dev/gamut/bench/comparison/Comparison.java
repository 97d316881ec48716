package dev.gamut.bench.comparison;

import static dev.gamut.base.Invariant.require;
import static dev.gamut.bench.report.MeasurementRounding.rounded;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.application.ApplicationLoad;
import dev.gamut.bench.comparison.ComparisonReport.Measured;
import dev.gamut.bench.comparison.ComparisonReport.Measured.Round;
import dev.gamut.bench.comparison.SystemUnderTest.LockService;
import dev.gamut.bench.host.BenchmarkHost;
import dev.gamut.bench.host.StealTime;
import dev.gamut.bench.host.ThreadCpu;
import dev.gamut.bench.host.ThreadCpu.Role;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/// Runs systems under the same load in turns. All of them run all the time, so each is measured
/// beside the others' idling; only one at a time is under load, and its round begins once the
/// others have come to rest: what they compile and compact after their own would cost it.
///
/// Systems can share a cluster, such as two APIs or two tables of Gamut. They then share its
/// warm-up, in which they take turns, so that the nodes compile the code of all of them.
public final class Comparison {
  /// At rest: less than this share of a core. Three idle nodes use up to half of it.
  private static final double REST = 0.10;

  private static final int RESTS_MAX = 30;

  /// Compaction can continue for minutes after a large load.
  private static final int RESTS_AFTER_LOAD_MAX = 300;

  /// A longer warm-up is divided, so that the systems of a cluster alternate.
  private static final Duration WARM_UP_TURNS_MAX = Duration.ofSeconds(10);

  /// An open loop is preceded by this fraction of its duration, unmeasured: smaller batches take
  /// paths that a closed loop has not compiled.
  private static final int SETTLING_DIVISOR = 5;

  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ComparisonPlan plan;
  private final List<SystemUnderTest> peers;
  private final Consumer<String> progress;

  /// The current workload of each system, by name, if it is an application workload.
  private final Map<String, ApplicationLoad> applications = new LinkedHashMap<>();

  private long seed;

  public Comparison(ComparisonPlan plan, List<SystemUnderTest> peers, Consumer<String> progress) {
    this.plan = plan;
    this.peers = List.copyOf(peers);
    this.progress = progress;
    this.seed = plan.load().seed();
  }

  /// The peers must have been started.
  public ComparisonReport run() throws IOException, InterruptedException {
    for (SystemUnderTest data : peers.stream().map(SystemUnderTest::dataSet).distinct().toList()) {
      fill(data);
    }
    if (!awaitRest(clusters(), plan.rest(), RESTS_AFTER_LOAD_MAX)) {
      progress.accept("the systems are still busy after loading");
    }
    List<ComparisonReport.Row> rows = new ArrayList<>();
    List<HalfRate> halfRates = new ArrayList<>();
    for (OperationType work : plan.works()) {
      List<SystemUnderTest> systems = peers.stream().filter(peer -> peer.runs(work)).toList();
      ComparisonReport.Row row =
          new ComparisonReport.Row(work, measure(work, systems), takeovers(work));
      rows.add(row);
      Measured peer = ComparisonReport.first(row, false);
      // A system that failed has no throughput that could be halved.
      if (plan.halfRate().isPositive() && peer != null && peer.failures() == 0) {
        halfRates.add(measureAtHalfRate(work, systems, peer.perSecond()));
      }
    }
    List<ComparisonReport.Contestant> systems =
        peers.stream().map(ComparisonReport.Contestant::of).toList();
    return new ComparisonReport(plan, BenchmarkHost.describe(), systems, rows, halfRates, null);
  }

  private List<SystemUnderTest> clusters() {
    return peers.stream().map(SystemUnderTest::cluster).distinct().toList();
  }

  private void fill(SystemUnderTest cluster) throws IOException, InterruptedException {
    progress.accept(cluster.name() + " " + cluster.version() + ": loading");
    long started = System.nanoTime();
    AtomicLong reported = new AtomicLong(started);
    cluster.fill(
        plan.load(),
        keys -> {
          long now = System.nanoTime();
          long last = reported.get();
          if (now - last > PROGRESS_NANOS && reported.compareAndSet(last, now)) {
            progress.accept(
                Text.format(
                    "%s: %,d keys loaded, %,.0f/s",
                    cluster.name(), keys, keys * 1e9 / (now - started)));
          }
        });
  }

  /// Returns a load with a new sequence of keys. A repeated one would find them in the caches.
  private LoadPlan nextLoad() {
    return plan.load().seeded(++seed);
  }

  private Map<String, Measured> measure(OperationType work, List<SystemUnderTest> systems)
      throws IOException, InterruptedException {
    applications.clear();
    if (work.isApplication()) {
      for (SystemUnderTest peer : systems) {
        progress.accept("loading: " + peer.name() + " " + work.label());
        applications.put(
            peer.name(), ApplicationLoad.prepare(peer.application(), work, plan.load()));
      }
    }
    Map<String, Duration> warmUps = warmUp(work, systems);
    Map<String, List<Round>> rounds = new LinkedHashMap<>();
    for (int i = 0; i < plan.rounds(); i++) {
      for (SystemUnderTest peer : systems) {
        awaitRest(peer);
        Round round = round(peer, work, nextLoad());
        rounds.computeIfAbsent(peer.name(), _ -> new ArrayList<>()).add(round);
        progress.accept(
            Text.format(
                "%s %s, round %d of %d: %.0f/s (the others: %.0f %% of a core)",
                peer.name(),
                work.label(),
                i + 1,
                plan.rounds(),
                round.load().perSecond(),
                100 * round.othersCores()));
      }
    }
    Map<String, Measured> measured = new LinkedHashMap<>();
    for (SystemUnderTest peer : systems) {
      Measured result =
          Measured.of(
              Objects.requireNonNull(rounds.get(peer.name())),
              Objects.requireNonNull(warmUps.get(peer.name())));
      measured.put(peer.name(), verify(peer, work).map(result::failing).orElse(result));
    }
    return measured;
  }

  private Optional<String> verify(SystemUnderTest peer, OperationType work)
      throws IOException, InterruptedException {
    ApplicationLoad application = applications.get(peer.name());
    if (application == null) {
      return peer.verify(work, nextLoad());
    }
    Optional<String> violation = application.verify();
    progress.accept(
        Text.format(
            "%s %s: %s: %s",
            peer.name(), work.label(), violation.orElse("verified"), application.summary()));
    return violation;
  }

  private HalfRate measureAtHalfRate(
      OperationType work, List<SystemUnderTest> systems, double peerPerSecond)
      throws IOException, InterruptedException {
    LoadPlan load = HalfRate.load(plan.load(), peerPerSecond, plan.halfRate());
    LoadPlan settling = load.lasting(plan.halfRate().dividedBy(SETTLING_DIVISOR));
    Map<String, Round> rounds = new LinkedHashMap<>();
    for (SystemUnderTest peer : systems) {
      awaitRest(peer);
      peer.prepare();
      reportFailures(peer.load(work, settling.seeded(++seed)));
      Round round = round(peer, work, load.seeded(++seed));
      rounds.put(peer.name(), round);
      progress.accept(
          Text.format(
              "%s %s at %d/s: p99 %.2f ms",
              peer.name(), work.label(), load.perSecond(), round.load().p99Micros() / 1e3));
    }
    return new HalfRate(work, load, rounds);
  }

  private LoadResult load(SystemUnderTest peer, OperationType work, LoadPlan load)
      throws IOException, InterruptedException {
    ApplicationLoad application = applications.get(peer.name());
    return application == null ? peer.load(work, load) : application.run(load);
  }

  /// Warms up each cluster once, and returns the durations by the names of its systems.
  private Map<String, Duration> warmUp(OperationType work, List<SystemUnderTest> systems)
      throws IOException, InterruptedException {
    Map<String, Duration> warmUps = new LinkedHashMap<>();
    for (SystemUnderTest cluster : clusters()) {
      List<SystemUnderTest> own =
          systems.stream().filter(peer -> peer.cluster().equals(cluster)).toList();
      List<String> names = own.stream().map(SystemUnderTest::name).toList();
      if (!own.isEmpty()) {
        progress.accept("warming up: " + String.join(", ", names) + " " + work.label());
        Duration duration = plan.warmUp().run(slice -> warmUp(own, work, slice));
        names.forEach(name -> warmUps.put(name, duration));
      }
    }
    return warmUps;
  }

  /// Divides a slice of the warm-up among the systems of one cluster.
  private CpuBreakdown warmUp(List<SystemUnderTest> systems, OperationType work, Duration slice)
      throws IOException, InterruptedException {
    List<Long> nodes = systems.getFirst().cluster().processes();
    ThreadCpu before = ThreadCpu.read(nodes);
    long turns = systems.size() * Math.ceilDiv(slice.toNanos(), WARM_UP_TURNS_MAX.toNanos());
    long operations = 0;
    for (int turn = 0; turn < turns; turn++) {
      SystemUnderTest peer = systems.get(turn % systems.size());
      peer.prepare();
      // A closed loop, because a cold JVM may not sustain the rate.
      LoadResult result = load(peer, work, nextLoad().lasting(slice.dividedBy(turns)).atRate(0));
      operations += result.operations();
      reportFailures(result);
    }
    CpuBreakdown used = new CpuBreakdown(ThreadCpu.read(nodes).secondsSince(before), operations);
    progress.accept(
        Text.format(
            "  %.0f/s, JIT compilers %.0f %%",
            operations * 1e9 / slice.toNanos(), used.percent(Role.JIT)));
    return used;
  }

  private void reportFailures(LoadResult warmUp) {
    if (warmUp.failures() > 0) {
      progress.accept(
          Text.format(
              "  %d operations failed during the warm-up: %s",
              warmUp.failures(), warmUp.firstFailure().orElse("")));
    }
  }

  private Round round(SystemUnderTest peer, OperationType work, LoadPlan load)
      throws IOException, InterruptedException {
    List<SystemUnderTest> others =
        clusters().stream().filter(other -> !other.equals(peer.cluster())).toList();
    return round(peer, () -> load(peer, work, load), others);
  }

  /// The load of one round.
  interface Load {
    LoadResult run() throws IOException, InterruptedException;
  }

  /// Runs a load immediately, and measures the CPU time of the system and of the other clusters.
  static Round round(SystemUnderTest peer, Load load, List<SystemUnderTest> others)
      throws IOException, InterruptedException {
    peer.prepare();
    List<Long> nodes = peer.cluster().processes();
    ThreadCpu threadsBefore = ThreadCpu.read(nodes);
    double serversBefore = peer.cpuSeconds();
    double othersBefore = cpuSeconds(others);
    double clientBefore = peer.clientCpuSeconds();
    StealTime stealBefore = StealTime.read();
    long begun = System.nanoTime();
    LoadResult result = load.run();
    double seconds = (System.nanoTime() - begun) / 1e9;
    StealTime steal = StealTime.read().minus(stealBefore);
    peer.cluster().requireRunning();
    double operations = Math.max(1, result.operations());
    return new Round(
        result,
        (peer.clientCpuSeconds() - clientBefore) * 1e6 / operations,
        (peer.cpuSeconds() - serversBefore) * 1e6 / operations,
        (cpuSeconds(others) - othersBefore) / seconds,
        new CpuBreakdown(ThreadCpu.read(nodes).secondsSince(threadsBefore), result.operations()),
        steal);
  }

  private void awaitRest(SystemUnderTest peer) throws InterruptedException {
    // Includes the peer's own cluster if another client uses it, too.
    List<SystemUnderTest> others =
        peers.stream()
            .filter(other -> !other.equals(peer))
            .map(SystemUnderTest::cluster)
            .distinct()
            .toList();
    if (!awaitRest(others, plan.rest(), RESTS_MAX)) {
      progress.accept("other systems are still busy while measuring " + peer.name());
    }
  }

  /// Waits until the clusters are idle for one interval, and returns false if they stay busy.
  public static boolean awaitRest(List<SystemUnderTest> clusters, Duration interval, int attempts)
      throws InterruptedException {
    double before = cpuSeconds(clusters);
    double restSeconds = interval.toNanos() / 1e9;
    for (int i = 0; i < attempts; i++) {
      TimeUnit.NANOSECONDS.sleep(interval.toNanos());
      double now = cpuSeconds(clusters);
      if (now - before <= REST * restSeconds * clusters.size()) {
        return true;
      }
      before = now;
    }
    return false;
  }

  private static double cpuSeconds(List<SystemUnderTest> clusters) {
    return clusters.stream().mapToDouble(SystemUnderTest::cpuSeconds).sum();
  }

  private Map<String, Takeover> takeovers(OperationType work) throws InterruptedException {
    Map<String, Takeover> takeovers = new LinkedHashMap<>();
    if (work == OperationType.LOCK) {
      for (SystemUnderTest peer : peers) {
        progress.accept("waiting for locks of " + peer.name() + " whose holders died");
        takeovers.put(peer.name(), Takeover.measure(peer.locks(), plan.lease()));
      }
    }
    return takeovers;
  }

  /// How two systems are compared.
  ///
  /// @param load what a round does, and how long
  /// @param warmUp how long each cluster runs each work first, unmeasured
  /// @param rounds measured rounds a system and work; systems take turns, and medians are reported,
  ///   so that a slow minute of the machine strikes all
  /// @param rest how long the other systems must have been at rest before a round begins
  /// @param works what is measured, in this order
  /// @param lease for how long a lock stays with a holder that died
  /// @param pageCache how the operating system's page cache is limited, in words
  /// @param halfRate the least duration of a [HalfRate] round; zero for none
  public record ComparisonPlan(
      LoadPlan load,
      WarmUp warmUp,
      int rounds,
      Duration rest,
      List<OperationType> works,
      Duration lease,
      String pageCache,
      Duration halfRate) {
    /// What Gamut's locks have unless they are told otherwise.
    private static final Duration LEASE = Duration.ofSeconds(10);

    public ComparisonPlan(
        LoadPlan load,
        WarmUp warmUp,
        int rounds,
        Duration rest,
        List<OperationType> works,
        String pageCache) {
      this(load, warmUp, rounds, rest, works, LEASE, pageCache, Duration.ZERO);
    }

    public ComparisonPlan withHalfRate(Duration duration) {
      return new ComparisonPlan(load, warmUp, rounds, rest, works, lease, pageCache, duration);
    }

    public ComparisonPlan {
      require(rounds > 0, "rounds not positive: %d", rounds);
      require(rest.isPositive(), "rest not positive: %s", rest);
      require(!works.isEmpty(), "no workload selected");
      require(lease.isPositive(), "lease not positive: %s", lease);
      works = List.copyOf(works);
    }
  }

  /// How long it takes until the next client has the lock of a holder that died. No system sees
  /// that a client is dead, only that it is silent: so these holders fall silent as soon as they
  /// have the lock, which is the longest that a takeover takes.
  ///
  /// @param lease for how long a holder may be silent
  /// @param seconds from the death of a holder to the next one, the shortest first
  public record Takeover(Duration lease, List<Double> seconds) {
    private static final int LOCKS = 20;

    /// Deaths in the time of a lease: an odd number, so that they meet different moments of a
    /// system's own timers.
    private static final int DEATHS_PER_LEASE = 77;

    public Takeover {
      seconds = seconds.stream().sorted().toList();
    }

    static Takeover measure(LockService locks, Duration lease) throws InterruptedException {
      // Numbers that no client of a load has, and that are new each time.
      int first = (int) (System.nanoTime() >>> 20 & 0x3fff_ffff) | 0x4000_0000;
      List<CompletableFuture<Double>> waiting = new ArrayList<>();
      for (int i = 0; i < LOCKS; i++) {
        String lock = "left-behind-" + first + "-" + i;
        long death = System.nanoTime(); // Its request is the last that anybody hears of it.
        locks.acquire(first + 2 * i, lock, lease).join();
        int heir = first + 2 * i + 1;
        waiting.add(
            locks
                .acquire(heir, lock, LockService.LONG_LEASE)
                .thenApply(_ -> (System.nanoTime() - death) / 1e9)
                .thenCompose(seconds -> locks.release(heir, lock).thenApply(_ -> seconds)));
        TimeUnit.NANOSECONDS.sleep(lease.toNanos() / DEATHS_PER_LEASE);
      }
      return new Takeover(lease, waiting.stream().map(CompletableFuture::join).toList());
    }

    Map<String, Object> toMap() {
      return JsonFields.of(
          "leaseSeconds", lease.toMillis() / 1e3,
          "medianSeconds", rounded(median(), 1000),
          "lowestSeconds", rounded(seconds.getFirst(), 1000),
          "highestSeconds", rounded(seconds.getLast(), 1000));
    }

    private double median() {
      return seconds.get(seconds.size() / 2);
    }

    /// For people, after the name of the system.
    @Override
    public String toString() {
      return Text.format(
          "reassigns the lock of a failed holder after %.2f s (%.2f–%.2f), with a lease of"
              + " %.1f s",
          median(), seconds.getFirst(), seconds.getLast(), lease.toMillis() / 1e3);
    }
  }
}
