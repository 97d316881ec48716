package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.LeaseCluster.MILLI;
import static dev.gamut.simulation.cluster.LeaseCluster.ROUND_TRIP;
import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Defect;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Level;
import dev.gamut.model.TableAlteration;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Lease reads take no round trip, and are linearizable if clocks drift by at most 10%.
final class LeaseReadsTest {
  private static final Map<String, String> LEASE = Map.of("reads", "lease");

  @ParameterizedTest
  @CsvSource({
    "consensus, lease, 0.2",
    "consensus, quorum, 1.2",
    "single-leader, lease, 0.2",
    "single-leader, quorum, 1.2"
  })
  void concurrentReadsStayWithinTheirRoundTrips(String strategy, String reads, double limit) {
    long nanos = slowestRead(new LeaseCluster(1, Map.of("strategy", strategy, "reads", reads)));
    assertTrue(nanos <= limit * ROUND_TRIP, nanos + " ns");
  }

  @Test
  void theLeaseCanBeTurnedOnAndOffOnline() {
    LeaseCluster cluster = new LeaseCluster(1, Map.of());
    alter(cluster, "lease");
    assertTrue(slowestRead(cluster) < ROUND_TRIP / 5);
    alter(cluster, "quorum");
    assertTrue(slowestRead(cluster) >= ROUND_TRIP);
  }

  @Test
  void aFailoverTakesAtMostOneLeaseLonger() {
    long without = failoverNanos(new LeaseCluster(1, Map.of()));
    long with = failoverNanos(new LeaseCluster(1, LEASE));
    assertTrue(with - without <= 1_500 * MILLI, with + " against " + without);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void readsAreLinearizableAtTheDriftBoundUnderPausesAndPartitions(long seed) {
    LeaseCluster cluster = new LeaseCluster(seed, LEASE);
    setClockRates(cluster, 0.9, 1.1);
    cluster.startLoad();
    RandomSource random = RandomSource.seeded(seed);
    for (int round = 0; round < 8; round++) {
      int node = random.chance(0.7) ? cluster.leader : random.below(3);
      SimulatedMachine machine = cluster.nodes.get(node);
      long nanos = random.between(SECOND / 2, 4 * SECOND);
      if (random.chance(0.7)) {
        cluster.isolate(node, nanos + SECOND);
      }
      switch (random.below(4)) {
        case 0 -> machine.pause(nanos);
        case 1 -> machine.suspend(nanos);
        case 2 -> restart(cluster.nodes.get((node + 1) % 3));
        default -> {}
      }
      cluster.world.runFor(nanos + random.between(SECOND, 6 * SECOND));
    }
    cluster.assertLinearizable();
  }

  @Test
  void theCheckerDetectsDriftBeyondTheBound() {
    isolateLeader(0.9, _ -> {});
    AssertionError failure = assertThrows(AssertionError.class, () -> isolateLeader(0.2, _ -> {}));
    assertTrue(failure.toString().contains("no linearization"), failure::toString);
  }

  @Test
  void theCheckerDetectsAClockThatStopsDuringSuspension() {
    assertDetected(
        Defect.LEASE_ON_MONOTONIC_CLOCK,
        "no linearization",
        () -> isolateLeader(1, machine -> machine.suspend(8 * SECOND)));
  }

  @Test
  void aSuspendedFollowerDoesNotServeBoundedReads() {
    LeaseCluster cluster = new LeaseCluster(1, Map.of());
    int follower = (cluster.leader + 1) % 3;
    SimulatedApplicationClient client = cluster.clientOf(follower);
    Call read = LeaseCluster.get(Level.parse("bounded=5s"));
    for (int i = 0; i < 3; i++) {
      ThreeSites.expect(Reply.Read.class, client, read);
      cluster.world.runFor(SECOND);
    }
    cluster.isolate(follower, 60 * SECOND);
    ThreeSites.expect(Reply.Read.class, client, read);

    cluster.nodes.get(follower).suspend(20 * SECOND);
    ThreeSites.write(cluster.clientOf(cluster.leader), LeaseCluster.put("second"));
    cluster.world.runFor(20 * SECOND);

    ThreeSites.expect(Reply.Failed.class, client, read);
  }

  private static void alter(LeaseCluster cluster, String reads) {
    var change = new CatalogChange.AlterTable("t", TableAlteration.parse(Map.of("reads", reads)));
    ThreeSites.expect(Reply.Changed.class, cluster.remote, new Call.Change(change, 10 * SECOND));
    cluster.world.runFor(SECOND);
  }

  /// Starts a read beside the leader every 7 ms, and returns the longest latency.
  private static long slowestRead(LeaseCluster cluster) {
    List<Long> latencies = new ArrayList<>();
    for (int i = 0; i < 300; i++) {
      long start = cluster.world.nowNanos();
      cluster
          .clientOf(cluster.leader)
          .submit(
              LeaseCluster.get(Level.linearizable()),
              reply -> {
                assertInstanceOf(Reply.Read.class, reply);
                latencies.add(cluster.world.nowNanos() - start);
              });
      cluster.world.runFor(7 * MILLI);
    }
    cluster.world.runFor(SECOND);
    assertEquals(300, latencies.size());
    return latencies.stream().max(Long::compare).orElseThrow();
  }

  private static long failoverNanos(LeaseCluster cluster) {
    cluster.nodes.get(cluster.leader).supervise(false);
    cluster.nodes.get(cluster.leader).kill();
    long start = cluster.world.nowNanos();
    ThreeSites.write(cluster.remote, LeaseCluster.put("second"));
    return cluster.world.nowNanos() - start;
  }

  private static void isolateLeader(double clockRate, Consumer<SimulatedMachine> fault) {
    LeaseCluster cluster = new LeaseCluster(1, LEASE);
    setClockRates(cluster, clockRate, 1.1);
    cluster.startLoad();
    cluster.world.runFor(2 * SECOND);
    cluster.isolate(cluster.leader, 12 * SECOND);
    fault.accept(cluster.nodes.get(cluster.leader));
    cluster.world.runFor(15 * SECOND);
    cluster.assertLinearizable();
  }

  private static void setClockRates(LeaseCluster cluster, double leader, double followers) {
    for (int node = 0; node < 3; node++) {
      cluster.nodes.get(node).runClockAt(node == cluster.leader ? leader : followers, null);
    }
  }

  private static void restart(SimulatedMachine machine) {
    machine.kill();
    machine.restart();
  }
}
