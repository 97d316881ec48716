package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Documents;
import dev.gamut.client.Gamut;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.wire.ClientApi;
import dev.gamut.world.ClientWorld;
import dev.gamut.world.Loop;
import dev.gamut.world.Steps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// With W = 1, `Documents.update` is atomic whenever a majority of the replicas is reachable.
final class LeaderlessUpdateTest {
  private final ConvertingCluster cluster = new ConvertingCluster(3);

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
    SimulatedProcess process = requireNonNull(cluster.client.machine().process());
    Loop loop = process.loops().getFirst();
    Steps steps = process.steps();
    Gamut gamut =
        Gamut.simulated(
            ClientOptions.of(ClientConfig.of(cluster.cluster.addresses()), ClientApi.JAVA)
                .withDeadline(Duration.ofSeconds(seconds)),
            new ClientWorld(
                loop, process.clock(), process.entropy(), process.dialer(), _ -> {}, () -> {}),
            steps);
    cluster.world.runFor(10 * SECOND);
    Documents<Integer> plain = gamut.table("t").as(Integer.class);
    Documents<Integer> counts = isMerging ? plain.merging(Math::max) : plain;
    List<Integer> results = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      loop.post(() -> steps.start(() -> counts.update("k", 0, count -> count + 1), results::add));
    }
    assertTrue(cluster.holdsWithin(() -> results.size() == 2, seconds), results::toString);
    return results.stream().sorted().toList();
  }
}
