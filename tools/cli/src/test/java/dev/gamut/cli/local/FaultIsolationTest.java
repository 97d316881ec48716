package dev.gamut.cli.local;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.local.SteadyLoad.Sample;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.TableSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// What one frozen node, or one flooded table, does to requests that have nothing to do with it:
/// three processes as `gamut up` starts them, and real sockets.
///
/// Latencies on a busy machine vary by themselves. So every round measures before and during the
/// trouble, and the medians of the rounds are compared. The tests that compare latencies need an
/// otherwise idle machine and are tagged `benchmark`. `-Dgamut.isolation.rounds=N` sets the number
/// of rounds.
@Tag("alone")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(PreparedNodes.class)
final class FaultIsolationTest {
  private static final int ROUNDS = Integer.getInteger("gamut.isolation.rounds", 3);
  private static final long ROUND_MILLIS = 2_000;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// How many times its value before a 99th percentile may be.
  private static final double GROWTH_MAX = 1.5;

  /// A 99th percentile below this is good in any case.
  private static final double GOOD_MILLIS = 25;

  private static final double FROZEN_LEADER_SECONDS_MAX = 1.5;

  private static final int LEADERLESS_CALLERS = 12;
  private static final int LEADERLESS = -1;
  private static final int FLOODING_CALLS = 10_000;
  private static final long FLOOD_MILLIS = 15_000;
  private static final long WARM_UP_MILLIS = 30_000;

  private final ScratchCluster scratch;
  private final TcpClient client;

  FaultIsolationTest(@TempDir Path folder) throws IOException, InterruptedException {
    scratch = ScratchCluster.start(Files.createDirectories(folder.resolve("cluster")));
    client = scratch.connect();
  }

  @AfterAll
  void end() {
    client.close();
    scratch.close();
  }

  private void create(TableSpec spec) throws InterruptedException {
    Reply created = client.ask(new Call.CreateTable(spec.forNodes(3), TIMEOUT_NANOS));
    assertTrue(created instanceof Reply.Changed, () -> "not created: " + created);
  }

  /// Whether the tables are there for whom nodes are frozen.
  private boolean isMade;

  /// Before the trouble, and from its begin to its end.
  ///
  /// @param led by the frozen node, the places of partitions in their table
  private record Round(long begunNanos, long troubledNanos, long endedNanos, Set<Integer> led) {}

  /// What callers saw while one node after the other was frozen.
  private record Frozen(List<Sample> samples, List<Round> rounds) {}

  @Test
  void aFrozenNodeHoldsUpWhatItLedForASecond() throws Exception {
    Frozen frozen = freeze();
    judgeOutages(frozen.samples(), frozen.rounds());
  }

  /// Latencies of some milliseconds need a machine that does nothing else.
  @Test
  @Tag("benchmark")
  void aFrozenNodeHoldsUpNothingElse() throws Exception {
    Frozen frozen = freeze();
    judgeOthers(frozen.samples(), frozen.rounds());
  }

  private Frozen freeze() throws Exception {
    if (!isMade) {
      isMade = true;
      create(RecordedLoad.spec("orders"));
      create(TableSpec.leaderless("carts").lastWriterWins());
    }
    Leaders leaders = new Leaders(client, "orders");
    List<Round> rounds = new ArrayList<>();
    SteadyLoad load = new SteadyLoad(client);
    for (int i = 0; i < RecordedLoad.PARTITIONS; i++) {
      load.start(i, "orders", Character.toString('a' + i));
    }
    startLeaderless(load, "carts");
    for (int i = 0; i < ROUNDS; i++) {
      LocalNode victim = scratch.cluster().nodes().get(i % scratch.cluster().nodes().size());
      Set<Integer> led = leaders.awaitLedBy(victim);
      long begun = System.nanoTime();
      load.goOn(ROUND_MILLIS);
      long frozen = System.nanoTime();
      scratch.cluster().pause(victim);
      load.goOn(ROUND_MILLIS);
      rounds.add(new Round(begun, frozen, System.nanoTime(), led));
      scratch.cluster().resume(victim);
    }
    load.end();
    return new Frozen(load.samples(), rounds);
  }

  private static void startLeaderless(SteadyLoad load, String table) {
    for (int i = 0; i < LEADERLESS_CALLERS; i++) {
      load.start(LEADERLESS, table, "key " + i);
    }
  }

  private static void judgeOutages(List<Sample> samples, List<Round> rounds) {
    List<Double> seconds = new ArrayList<>();
    for (Round round : rounds) {
      for (int partition : round.led()) {
        seconds.add(longestMillis(samples, partition, round.troubledNanos()) / 1e3);
      }
    }
    seconds.sort(null);
    System.out.println("requests to what a frozen node led waited for " + seconds + " s");
    assertTrue(
        seconds.get(seconds.size() / 2) <= FROZEN_LEADER_SECONDS_MAX,
        () -> "requests waited for too long when their leader froze: " + seconds);
  }

  private static double longestMillis(List<Sample> samples, int partition, long frozenNanos) {
    return samples.stream()
        .filter(sample -> sample.caller() == partition)
        .filter(sample -> sample.isWithin(frozenNanos, frozenNanos + ROUND_MILLIS * 500_000))
        .mapToDouble(Sample::millis)
        .max()
        .orElse(0);
  }

  /// With one queue for all tables, every request would wait as long as those of the flood.
  @Test
  @Tag("benchmark")
  void aFloodedTableLeavesOthersTheirShare() throws Exception {
    create(TableSpec.leaderless("events").lastWriterWins());
    create(TableSpec.leaderless("settings").lastWriterWins());
    try (TcpClient second = scratch.connect()) {
      SteadyLoad load = new SteadyLoad(second);
      startLeaderless(load, "settings");
      Flood flood = new Flood(client, "events", FLOODING_CALLS);
      load.goOn(WARM_UP_MILLIS);
      long completedBefore = flood.completed();
      long begun = System.nanoTime();
      load.goOn(FLOOD_MILLIS);
      long ended = System.nanoTime();
      // Little's law.
      double floodMillis =
          FLOODING_CALLS * (ended - begun) / 1e6 / (flood.completed() - completedBefore);
      flood.end();
      load.end();
      double otherMillis = percentile(0.9, load.samples(), begun, ended);
      String found =
          Text.format(
              "latency of the flood: mean %.0f ms; of the other table: p90 %.0f ms, p99 %.0f ms",
              floodMillis, otherMillis, percentile(0.99, load.samples(), begun, ended));
      System.out.println(found);
      assertTrue(Double.isFinite(floodMillis) && otherMillis <= floodMillis / 2, found);
    }
  }

  private static void judgeOthers(List<Sample> samples, List<Round> rounds) {
    List<Double> before = new ArrayList<>();
    List<Double> during = new ArrayList<>();
    for (Round round : rounds) {
      List<Sample> others =
          samples.stream().filter(sample -> !round.led().contains(sample.caller())).toList();
      before.add(percentile(0.99, others, round.begunNanos(), round.troubledNanos()));
      during.add(percentile(0.99, others, round.troubledNanos(), round.endedNanos()));
    }
    String found =
        Text.format(
            "p99 without the frozen node, ms: before %.1f of %s, during %.1f of %s",
            median(before), before, median(during), during);
    System.out.println(found);
    assertTrue(Double.isFinite(median(during)), found);
    assertTrue(median(during) <= Math.max(GOOD_MILLIS, GROWTH_MAX * median(before)), found);
  }

  private static double percentile(
      double share, List<Sample> samples, long fromNanos, long toNanos) {
    List<Double> millis =
        samples.stream()
            .filter(sample -> sample.isWithin(fromNanos, toNanos))
            .map(Sample::millis)
            .sorted()
            .toList();
    return millis.get((int) Math.ceil(share * millis.size()) - 1);
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }
}
