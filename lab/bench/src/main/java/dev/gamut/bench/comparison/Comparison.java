package dev.gamut.bench.comparison;

import static dev.gamut.base.Invariant.require;

import dev.gamut.base.JsonFields;
import dev.gamut.base.Text;
import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.ComparisonReport.Measured;
import dev.gamut.bench.comparison.ComparisonReport.Measured.Round;
import dev.gamut.bench.comparison.SystemUnderTest.LockService;
import dev.gamut.bench.host.Host;
import dev.gamut.real.program.Programs;
import dev.gamut.real.program.Programs.Folders;
import dev.gamut.real.program.Programs.NodeProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordedStackTrace;
import jdk.jfr.consumer.RecordingFile;
import org.jspecify.annotations.Nullable;

/// Runs systems under the same load in turns. All of them run all the time, so each is measured
/// beside the others' idling; only one at a time is under load, and its round begins once the
/// others have come to rest: what they compile and compact after their own would cost it.
public final class Comparison {
  /// At rest: less than this share of a core.
  private static final double REST = 0.05;

  private static final int RESTS_MAX = 30;

  /// Compaction can continue for minutes after a large load.
  private static final int RESTS_AFTER_LOAD_MAX = 300;

  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(5);

  private final ComparisonPlan plan;
  private final List<SystemUnderTest> peers;
  private final Consumer<String> progress;
  private long seed;

  public Comparison(ComparisonPlan plan, List<SystemUnderTest> peers, Consumer<String> progress) {
    this.plan = plan;
    this.peers = List.copyOf(peers);
    this.progress = progress;
    this.seed = plan.load().seed();
  }

  /// The peers must have been started.
  public ComparisonReport run() throws IOException, InterruptedException {
    for (SystemUnderTest cluster : clusters()) {
      fill(cluster);
    }
    if (!awaitRest(clusters(), plan.rest(), RESTS_AFTER_LOAD_MAX)) {
      progress.accept("the systems are still busy after loading");
    }
    List<ComparisonReport.Row> rows = new ArrayList<>();
    for (OperationType work : plan.works()) {
      rows.add(new ComparisonReport.Row(work, measure(work), splits(work), takeovers(work)));
    }
    List<ComparisonReport.Contestant> systems =
        peers.stream().map(ComparisonReport.Contestant::of).toList();
    return new ComparisonReport(plan, Host.describe(), systems, rows);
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

  private Map<String, Measured> measure(OperationType work)
      throws IOException, InterruptedException {
    Map<String, List<Round>> rounds = new LinkedHashMap<>();
    for (SystemUnderTest peer : peers) {
      progress.accept("warming up: " + peer.name() + " " + work.label());
      // A closed loop, because a cold JVM may not sustain the rate.
      peer.load(work, nextLoad().lasting(plan.warmUp()).atRate(0));
    }
    for (int i = 0; i < plan.rounds(); i++) {
      for (SystemUnderTest peer : peers) {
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
    rounds.forEach((name, all) -> measured.put(name, Measured.of(all)));
    return measured;
  }

  /// One more round for each system whose processes can be sampled: microseconds an operation.
  private Map<String, Map<Layer, Double>> splits(OperationType work)
      throws IOException, InterruptedException {
    Map<String, Map<Layer, Double>> splits = new LinkedHashMap<>();
    for (SystemUnderTest peer : peers) {
      if (!peer.javaProcesses().isEmpty()) {
        awaitRest(peer);
        progress.accept("sampling what " + peer.name() + " " + work.label() + " spends time on");
        try (CpuProfile split = CpuProfile.start(peer.javaProcesses())) {
          double operations = Math.max(1, peer.load(work, nextLoad()).operations());
          Map<Layer, Double> micros = split.stop();
          micros.replaceAll((_, seconds) -> seconds * 1e6 / operations);
          splits.put(peer.name(), micros);
        } catch (IOException cannot) {
          progress.accept("not sampled: " + cannot.getMessage());
        }
      }
    }
    return splits;
  }

  private Round round(SystemUnderTest peer, OperationType work, LoadPlan load)
      throws IOException, InterruptedException {
    awaitRest(peer);
    double serversBefore = peer.cpuSeconds();
    double othersBefore = othersCpuSeconds(peer);
    double clientBefore = peer.clientCpuSeconds();
    long begun = System.nanoTime();
    LoadResult result = peer.load(work, load);
    double seconds = (System.nanoTime() - begun) / 1e9;
    peer.cluster().requireRunning();
    double operations = Math.max(1, result.operations());
    return new Round(
        result,
        (peer.clientCpuSeconds() - clientBefore) * 1e6 / operations,
        (peer.cpuSeconds() - serversBefore) * 1e6 / operations,
        (othersCpuSeconds(peer) - othersBefore) / seconds);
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

  private double othersCpuSeconds(SystemUnderTest peer) {
    return cpuSeconds(clusters().stream().filter(other -> !other.equals(peer.cluster())).toList());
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

  /// Splits the processor time of Java processes by layer: the JVM's own recorder samples every
  /// thread each 5 ms of processor time that it uses (`jdk.CPUTimeSample`, Linux only), and what
  /// the process used beyond its samples is the JVM's.
  static final class CpuProfile implements AutoCloseable {
    private static final String NAME = "gamut-cpu-split";
    private static final long COMMAND_SECONDS_MAX = 30;

    private final List<Long> processes;
    private final Path folder;
    private final double cpuSecondsBefore;

    private CpuProfile(List<Long> processes, Path folder) {
      this.processes = processes;
      this.folder = folder;
      cpuSecondsBefore = NodeProcesses.cpuSeconds(processes);
    }

    /// Starts to sample.
    static CpuProfile start(List<Long> processes) throws IOException, InterruptedException {
      Path folder = Files.createTempDirectory("gamut-cpu-split");
      Path settings = folder.resolve("cpu-split.jfc");
      Files.writeString(settings, Programs.resource(CpuProfile.class, "cpu-split.jfc"));
      for (long process : processes) {
        jcmd(process, "JFR.start", "name=" + NAME, "settings=" + settings);
      }
      return new CpuProfile(processes, folder);
    }

    /// Seconds of processor time by layer since the start.
    Map<Layer, Double> stop() throws IOException, InterruptedException {
      double used = NodeProcesses.cpuSeconds(processes) - cpuSecondsBefore;
      Map<Layer, Double> seconds = new EnumMap<>(Layer.class);
      double sampled = 0;
      for (long process : processes) {
        Path file = folder.resolve(process + ".jfr");
        jcmd(process, "JFR.stop", "name=" + NAME, "filename=" + file);
        for (RecordedEvent event : RecordingFile.readAllEvents(file)) {
          double length = event.getDuration("samplingPeriod").toNanos() / 1e9;
          seconds.merge(layerOf(event), length, Double::sum);
          sampled += length;
        }
      }
      seconds.merge(Layer.JVM, Math.max(0, used - sampled), Double::sum);
      return seconds;
    }

    private static Layer layerOf(RecordedEvent event) {
      RecordedStackTrace stack = event.getStackTrace();
      List<String> classes = new ArrayList<>();
      if (stack != null) {
        stack.getFrames().forEach(frame -> classes.add(frame.getMethod().getType().getName()));
      }
      return Layer.ofStack(classes);
    }

    private static void jcmd(long process, String... command)
        throws IOException, InterruptedException {
      List<String> all = new ArrayList<>();
      all.add(Path.of(System.getProperty("java.home"), "bin", "jcmd").toString());
      all.add(Long.toString(process));
      all.addAll(List.of(command));
      Process jcmd =
          new ProcessBuilder(all)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start();
      if (!jcmd.waitFor(COMMAND_SECONDS_MAX, TimeUnit.SECONDS)) {
        jcmd.destroyForcibly();
        throw new IOException("no response from process " + process + " to " + command[0]);
      }
      if (jcmd.exitValue() != 0) {
        throw new IOException("process " + process + " rejected " + command[0]);
      }
    }

    /// Removes its files.
    @Override
    public void close() {
      try {
        Folders.delete(folder);
      } catch (UncheckedIOException left) {
        // A file of a temporary folder that cannot be removed is not worth the figures.
      }
    }
  }

  /// What a node spends processor time on, by the innermost code that belongs to somebody.
  public enum Layer {
    NETWORK,
    PROTOCOL,
    REQUESTS,
    JOURNAL,
    STORE,
    /// The compiler, the collector, and threads of the JVM and of libraries.
    JVM;

    private static final Map<String, Layer> BY_PREFIX =
        Map.ofEntries(
            Map.entry("io.netty.", NETWORK),
            Map.entry("dev.gamut.real.", NETWORK),
            Map.entry("dev.gamut.wire.frame.", NETWORK),
            Map.entry("dev.gamut.protocol.", PROTOCOL),
            Map.entry("dev.gamut.node.", REQUESTS),
            Map.entry("dev.gamut.server.", REQUESTS),
            Map.entry("dev.gamut.storage.journal.", JOURNAL),
            Map.entry("dev.gamut.real.disk.ChannelFile", JOURNAL),
            Map.entry("org.rocksdb.", STORE),
            Map.entry("dev.gamut.rocksdb.", STORE),
            Map.entry("dev.gamut.storage.", STORE));

    public String label() {
      return this == JVM ? name() : name().toLowerCase(java.util.Locale.ROOT);
    }

    /// The layer that a class belongs to, by its longest prefix; null for code that serves any,
    /// such as the JDK's.
    static @Nullable Layer of(String className) {
      Layer best = null;
      int length = 0;
      for (Map.Entry<String, Layer> entry : BY_PREFIX.entrySet()) {
        String prefix = entry.getKey();
        if (prefix.length() > length && className.startsWith(prefix)) {
          best = entry.getValue();
          length = prefix.length();
        }
      }
      return best;
    }

    /// @param classNames of a stack, the innermost first
    static Layer ofStack(Iterable<String> classNames) {
      for (String className : classNames) {
        Layer layer = of(className);
        if (layer != null) {
          return layer;
        }
      }
      return JVM;
    }
  }

  /// How two systems are compared.
  ///
  /// @param load what a round does, and how long
  /// @param warmUp how long each system runs each work first, unmeasured
  /// @param rounds measured rounds a system and work; systems take turns, and medians are reported,
  ///   so that a slow minute of the machine strikes all
  /// @param rest how long the other systems must have been at rest before a round begins
  /// @param works what is measured, in this order
  /// @param lease for how long a lock stays with a holder that died
  /// @param pageCache how the operating system's page cache is limited, in words
  public record ComparisonPlan(
      LoadPlan load,
      Duration warmUp,
      int rounds,
      Duration rest,
      List<OperationType> works,
      Duration lease,
      String pageCache) {
    /// What Gamut's locks have unless they are told otherwise.
    private static final Duration LEASE = Duration.ofSeconds(10);

    public ComparisonPlan(
        LoadPlan load,
        Duration warmUp,
        int rounds,
        Duration rest,
        List<OperationType> works,
        String pageCache) {
      this(load, warmUp, rounds, rest, works, LEASE, pageCache);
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
          "medianSeconds", Measured.rounded(median(), 1000),
          "lowestSeconds", Measured.rounded(seconds.getFirst(), 1000),
          "highestSeconds", Measured.rounded(seconds.getLast(), 1000));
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
