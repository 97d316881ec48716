package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.Documents;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// With W = 1, `Documents.update` is atomic whenever a majority of the replicas is reachable.
final class LeaderlessUpdateTest {
  private final MigratingCluster cluster = new MigratingCluster(3);

  LeaderlessUpdateTest() {
    cluster.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .with(new Quorums(1, 1, false, ConflictPolicy.SIBLINGS)));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void concurrentUpdatesAreSerializedWhileOneReplicaIsDown(boolean isMerging) {
    cluster.stop(new NodeId(3));
    assertEquals(List.of(1, 2), incrementTwice(isMerging, 5));
  }

  @Test
  void concurrentUpdatesAreSerializedBetweenDistantSites() {
    cluster.setRoundTrip(800_000_000);
    assertEquals(List.of(1, 2), incrementTwice(true, 60));
  }

  @Test
  void mergingUpdatesProceedWithoutAMajority() {
    cluster.stop(new NodeId(2));
    cluster.stop(new NodeId(3));
    assertEquals(1, incrementTwice(true, 5).getFirst());
  }

  private List<Integer> incrementTwice(boolean isMerging, int seconds) {
    cluster.world.runFor(10 * SECOND);
    SimulatedApplication app =
        new SimulatedApplication(
            cluster, options -> options.withDeadline(Duration.ofSeconds(seconds)));
    cluster.world.runFor(10 * SECOND);
    Documents<Integer> plain = app.gamut.table("t").as(Integer.class);
    Documents<Integer> counts = isMerging ? plain.merging(Math::max) : plain;
    List<Integer> results = app.start(2, () -> counts.update("k", 0, count -> count + 1));
    assertTrue(cluster.holdsWithin(() -> results.size() == 2, seconds), results::toString);
    return results.stream().sorted().toList();
  }
}
