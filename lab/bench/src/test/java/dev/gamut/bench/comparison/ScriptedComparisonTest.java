package dev.gamut.bench.comparison;

import static dev.gamut.bench.OperationType.GET;
import static dev.gamut.bench.OperationType.PUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.comparison.Comparison.ComparisonPlan;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/// The schedule and the report of a comparison, with systems whose loads take no time.
final class ScriptedComparisonTest {
  private static final LoadPlan LOAD = new LoadPlan(4, 50, 32, Duration.ofSeconds(2), 1);

  private final List<String> events = new ArrayList<>();

  private final class Scripted implements SystemUnderTest {
    private final String name;
    private final int capacity;
    private SystemUnderTest cluster = this;
    private List<OperationType> works = List.of(PUT, GET);
    private boolean failsInOpenLoop;
    private boolean losesWrites;
    private boolean hasLostNode;

    Scripted(String name, int capacity) {
      this.name = name;
      this.capacity = capacity;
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
      return "scripted";
    }

    @Override
    public boolean runs(OperationType work) {
      return works.contains(work);
    }

    @Override
    public void start() {
      events.add(name + " start");
    }

    @Override
    public void fill(LoadPlan load, LongConsumer loaded) {
      events.add(name + " fill");
    }

    @Override
    public LoadResult load(OperationType work, LoadPlan load) {
      long seconds = load.duration().toSeconds();
      boolean isOpen = load.perSecond() > 0;
      events.add(
          name + " " + work.label() + " " + seconds + (isOpen ? "@" + load.perSecond() : ""));
      long operations = seconds * (isOpen ? load.perSecond() : capacity);
      long failures = isOpen && failsInOpenLoop ? 1 : 0;
      return new LoadResult(operations, failures, seconds, 500, 2000, 7000, 9000, Optional.empty());
    }

    @Override
    public Optional<String> verify(OperationType work, LoadPlan load) {
      return losesWrites ? Optional.of("a write is lost") : Optional.empty();
    }

    @Override
    public void requireRunning() throws IOException {
      if (hasLostNode) {
        throw new IOException("a node exited");
      }
    }

    @Override
    public double clientCpuSeconds() {
      return 0;
    }

    @Override
    public double cpuSeconds() {
      return 0;
    }

    @Override
    public SystemUnderTest cluster() {
      return cluster;
    }

    @Override
    public void close() {
      events.add(name + " close");
    }
  }

  private static ComparisonPlan plan(OperationType... works) {
    WarmUp warmUp = WarmUp.fixed(Duration.ofSeconds(20));
    return new ComparisonPlan(LOAD, warmUp, 1, Duration.ofNanos(1), List.of(works), "");
  }

  private static ComparisonReport run(ComparisonPlan plan, SystemUnderTest... systems)
      throws IOException, InterruptedException {
    return new Comparison(plan, List.of(systems), _ -> {}).run();
  }

  private static ColdStart cold(int rounds, List<Supplier<SystemUnderTest>> systems)
      throws IOException, InterruptedException {
    return ColdStart.measure(systems, LOAD.lasting(ColdStart.DURATION), rounds, _ -> {});
  }

  private String schedule() {
    return String.join(", ", events);
  }

  @Test
  void theTablesOfOneClusterAreEachLoadedAndShareItsWarmUp() throws Exception {
    Scripted first = new Scripted("gamut", 300);
    Scripted lease = new Scripted("gamut-lease", 500);
    lease.cluster = first;
    lease.works = List.of(GET);
    ComparisonReport report = run(plan(PUT, GET), first, lease, new Scripted("other", 100));
    assertEquals(
        "gamut fill, gamut-lease fill, other fill,"
            + " gamut put 10, gamut put 10, other put 10, other put 10, gamut put 2, other put 2,"
            + " gamut get 5, gamut-lease get 5, gamut get 5, gamut-lease get 5,"
            + " other get 10, other get 10, gamut get 2, gamut-lease get 2, other get 2",
        schedule());
    String json = report.toMap().toString();
    assertTrue(json.contains("ratios={gamut=3.0}"), json);
    assertTrue(json.contains("ratios={gamut=3.0, gamut-lease=5.0}"), json);
  }

  @Test
  void everySystemReceivesHalfThePeersThroughput() throws Exception {
    ComparisonReport report =
        run(
            plan(PUT).withHalfRate(Duration.ofSeconds(5)),
            new Scripted("gamut", 90_000),
            new Scripted("other", 8000));
    assertTrue(
        schedule()
            .endsWith("gamut put 1@4000, gamut put 5@4000, other put 1@4000, other put 5@4000"),
        schedule());
    assertTrue(report.isRight());
    String json = report.toMap().toString();
    assertTrue(
        json.contains(
            "halfRate=[{work=put, rate=4000, seconds=5.0, gamutDetail={requests=20000,"
                + " perSecond=4000.0, p50Millis=0.5, p99Millis=2.0, p999Millis=7.0"),
        json);
    String text = report.toText().replaceAll(" +", " ");
    assertTrue(text.contains("put other 4000 4000 20000 0.50 2.00 7.00 9"), text);
  }

  @Test
  void anOpenLoopIsExtendedToEnoughRequestsForItsHighestPercentile() {
    Duration asked = Duration.ofSeconds(5);
    assertEquals(Duration.ofSeconds(21), HalfRate.load(LOAD, 1000, asked).duration());
    assertEquals(Duration.ofMinutes(1), HalfRate.load(LOAD, 0, asked).duration());
  }

  @Test
  void aFailureInTheOpenLoopFailsTheComparison() throws Exception {
    Scripted gamut = new Scripted("gamut", 9000);
    gamut.failsInOpenLoop = true;
    ComparisonReport report =
        run(plan(PUT).withHalfRate(Duration.ofSeconds(5)), gamut, new Scripted("other", 8000));
    assertFalse(report.isRight());
    assertTrue(report.toText().contains("1 FAILED"), report.toText());
  }

  @Test
  void newClustersAreMeasuredOneAtATimeAndReportedSeparately() throws Exception {
    ComparisonReport warm = run(plan(PUT), new Scripted("gamut", 800), new Scripted("other", 100));
    events.clear();
    ComparisonReport report =
        warm.with(
            cold(2, List.of(() -> new Scripted("gamut", 60), () -> new Scripted("other", 100))));
    String round = "gamut start, gamut put 10, gamut close, other start, other put 10, other close";
    assertEquals(round + ", " + round, schedule());
    assertTrue(report.isRight());
    String json = report.toMap().toString();
    assertTrue(json.contains("rows=[{work=put, gamut=800.0, peer=100.0, ratio=8.0"), json);
    assertTrue(json.contains("cold={work=put, gamut=60.0, peer=100.0, ratio=0.6"), json);
    assertTrue(report.toText().contains("Cold: the first 10 s"), report.toText());
  }

  @Test
  void aNewClusterThatLosesWritesHasNoRatio() throws Exception {
    Scripted gamut = new Scripted("gamut", 60);
    gamut.losesWrites = true;
    Scripted other = new Scripted("other", 100);
    ComparisonReport report =
        run(plan(PUT), other).with(cold(1, List.of(() -> gamut, () -> other)));
    assertFalse(report.isRight());
    assertFalse(report.toMap().toString().contains("ratio="), report.toMap().toString());
  }

  @Test
  void aNewClusterIsStoppedAfterAFailure() {
    Scripted gamut = new Scripted("gamut", 60);
    gamut.hasLostNode = true;
    assertThrows(IOException.class, () -> cold(1, List.of(() -> gamut)));
    assertEquals("gamut close", events.getLast());
  }

  @Test
  void aLimitedWarmUpDoesNotExceedItsLimit() {
    assertEquals(
        new WarmUp(Duration.ofSeconds(10), 4), WarmUp.untilCompiled(Duration.ofSeconds(45)));
    assertEquals(WarmUp.fixed(Duration.ofSeconds(3)), WarmUp.untilCompiled(Duration.ofSeconds(3)));
  }
}
