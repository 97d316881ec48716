package dev.gamut.bench.comparison;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.Comparison.ComparisonPlan;
import dev.gamut.bench.comparison.Comparison.Takeover;
import dev.gamut.bench.comparison.SystemUnderTest.LockService;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class ComparisonTest {
  private static final Duration LEASE = Duration.ofMillis(40);
  private static final ComparisonPlan PLAN =
      new ComparisonPlan(
          new LoadPlan(4, 50, 32, Duration.ofMillis(20), 1),
          WarmUp.fixed(Duration.ofMillis(10)),
          3,
          Duration.ofMillis(1),
          List.of(OperationType.PUT, OperationType.GET, OperationType.GET_ONE, OperationType.LOCK),
          LEASE,
          "not limited",
          Duration.ZERO);

  /// Who waits for a lock comes after the last one that did.
  private static final class QueuedLocks implements LockService {
    private final Map<String, CompletableFuture<@Nullable Void>> last = new ConcurrentHashMap<>();
    private final Map<Integer, CompletableFuture<@Nullable Void>> held = new ConcurrentHashMap<>();

    @Override
    public CompletableFuture<@Nullable Void> acquire(int client, String lock, Duration lease) {
      CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
      CompletableFuture<@Nullable Void> before = last.put(lock, end);
      return (before == null ? CompletableFuture.<@Nullable Void>completedFuture(null) : before)
          .thenApply(
              _ -> {
                held.put(client, end);
                end.completeOnTimeout(null, lease.toNanos(), TimeUnit.NANOSECONDS);
                return null;
              });
    }

    @Override
    public CompletableFuture<@Nullable Void> release(int client, String lock) {
      Objects.requireNonNull(held.remove(client)).complete(null);
      return CompletableFuture.completedFuture(null);
    }
  }

  /// A peer without processes: a map.
  private static final class MapPeer extends ClientSystem {
    private final String name;
    private final boolean forgets;
    private final Map<String, byte[]> map = new ConcurrentHashMap<>();
    private final LockService locks = new QueuedLocks();
    private boolean hasLostNode;

    /// Of the plans that it was given.
    private final List<Long> seeds = new ArrayList<>();

    MapPeer(String name, boolean forgets) {
      this.name = name;
      this.forgets = forgets;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public String version() {
      return "1";
    }

    @Override
    public String setting() {
      return "a map";
    }

    @Override
    public void start() {}

    @Override
    protected int keys(LoadPlan load) {
      seeds.add(load.seed());
      return load.keys();
    }

    @Override
    protected CompletableFuture<@Nullable Void> put(int client, byte[] key, byte[] value) {
      map.put(new String(key, StandardCharsets.UTF_8), value);
      return CompletableFuture.completedFuture(null);
    }

    @Override
    protected CompletableFuture<byte @Nullable []> get(int client, byte[] key) {
      byte[] value = forgets ? null : map.get(new String(key, StandardCharsets.UTF_8));
      return CompletableFuture.completedFuture(value);
    }

    @Override
    protected CompletableFuture<byte @Nullable []> getOne(int client, byte[] key) {
      return get(client, key);
    }

    @Override
    public LockService locks() {
      return locks;
    }

    @Override
    public double cpuSeconds() {
      return 0;
    }

    @Override
    public void requireRunning() throws IOException {
      if (hasLostNode) {
        throw new IOException("a node exited");
      }
    }

    @Override
    public void close() {}
  }

  @Test
  void reportsBothSidesAndTheirRatio() throws Exception {
    List<String> progress = new ArrayList<>();
    ComparisonReport report =
        new Comparison(
                PLAN,
                List.of(new MapPeer("gamut", false), new MapPeer("other", false)),
                progress::add)
            .run();
    assertTrue(report.isRight());
    assertEquals(4, report.rows().size());
    assertTrue(progress.stream().anyMatch(line -> line.startsWith("other get, round 3 of 3")));
    String rows = String.valueOf(report.toMap().get("rows"));
    assertTrue(rows.matches("\\[\\{work=put, gamut=[0-9.E]+, peer=[0-9.E]+, ratio=.*"), rows);
    assertTrue(report.toText().contains("ratio"), report.toText());
  }

  @Test
  void theLockOfADeadHolderPassesOnWithItsLease() throws Exception {
    ComparisonReport report =
        new Comparison(PLAN, List.of(new MapPeer("other", false)), _ -> {}).run();
    Takeover takeover = report.rows().getLast().takeovers().get("other");
    assertNotNull(takeover);
    assertTrue(takeover.seconds().getFirst() >= LEASE.toMillis() / 1e3 * 0.9, takeover.toString());
    assertTrue(report.toText().contains("other reassigns the lock of a failed holder"));
    assertTrue(report.toMap().toString().contains("otherTakeover={leaseSeconds=0.04, median"));
  }

  @Test
  void eachApiHasItsOwnRatioInAnOpenLoop() throws Exception {
    ComparisonPlan plan =
        new ComparisonPlan(
            PLAN.load().atRate(5000),
            PLAN.warmUp(),
            1,
            PLAN.rest(),
            List.of(OperationType.GET),
            "");
    List<SystemUnderTest> systems =
        List.of(
            new MapPeer("gamut", false),
            new MapPeer("gamut-grpc", false),
            new MapPeer("other", false));
    ComparisonReport report = new Comparison(plan, systems, _ -> {}).run();
    assertTrue(report.isRight());
    assertTrue(report.toText().contains("open loop at 5000 op/s"), report.toText());
    String json = report.toMap().toString();
    assertTrue(json.matches(".*ratios=\\{gamut=[0-9.]+, gamut-grpc=[0-9.]+}.*p999Millis=.*"), json);
    assertTrue(json.contains("maxMillis="), json);
    assertTrue(json.contains("jitPercent=0.0, stealPercent="), json);
  }

  /// Otherwise, a get would find in the caches what another API or the puts had just used.
  @Test
  void noLoadRepeatsTheKeysOfAnother() throws Exception {
    MapPeer first = new MapPeer("gamut", false);
    MapPeer second = new MapPeer("gamut-grpc", false);
    var _ = new Comparison(PLAN, List.of(first, second), _ -> {}).run();
    // The first plan of each only fills it.
    List<Long> seeds = Stream.of(first, second).flatMap(p -> p.seeds.stream().skip(1)).toList();
    assertEquals(seeds.stream().distinct().toList(), seeds);
  }

  @Test
  void aSystemThatLostANodeIsNotReported() {
    MapPeer peer = new MapPeer("other", false);
    peer.hasLostNode = true;
    assertThrows(IOException.class, () -> new Comparison(PLAN, List.of(peer), _ -> {}).run());
  }

  @Test
  void aPeerThatForgetsIsSeen() throws Exception {
    ComparisonReport report =
        new Comparison(PLAN, List.of(new MapPeer("other", true)), _ -> {}).run();
    assertFalse(report.isRight());
    assertTrue(report.toText().contains("FAILED"), report.toText());
  }

  @Test
  void failuresAreReportedInTheWarmUpAndSuppressTheRatio() throws Exception {
    List<String> progress = new ArrayList<>();
    List<SystemUnderTest> systems =
        List.of(new MapPeer("gamut", true), new MapPeer("other", false));
    ComparisonReport report = new Comparison(PLAN, systems, progress::add).run();
    List<?> rows = (List<?>) Objects.requireNonNull(report.toMap().get("rows"));
    assertTrue(((Map<?, ?>) rows.get(3)).containsKey("ratio"), "locks succeed");
    assertFalse(((Map<?, ?>) rows.get(0)).containsKey("ratio"), "puts cannot be read");
    assertTrue(report.toText().contains("an acknowledged write of key"), report.toText());
    assertFalse(((Map<?, ?>) rows.get(1)).containsKey("ratio"), "gets fail");
    assertTrue(progress.toString().contains("failed during the warm-up"), progress.toString());
  }
}
