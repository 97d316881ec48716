package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.StorageImage;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// One replica loses a write that it has acknowledged, while the others keep running. It must catch
/// up without an election, whether or not its peers know that its disk was reverted.
final class RevertedReplicaTest {
  /// @param lostSeconds the age of the copy; peers may not detect the loss of the last two seconds
  @ParameterizedTest
  @CsvSource({
    "CONSENSUS, 2, 0",
    "CONSENSUS, 2, 10",
    "CONSENSUS, 3, 0",
    "SINGLE_LEADER, 2, 10",
    "SINGLE_LEADER, 3, 0",
    "LEADERLESS, 3, 0"
  })
  void catchesUp(StrategyKind strategy, int replicas, int lostSeconds) {
    for (int victim = 0; victim < replicas; victim++) {
      MigratingCluster servers = new MigratingCluster(3);
      servers.create(spec(strategy).withReplicas(replicas).withPartitions(1));
      put(servers, "first");
      servers.world.runFor(10 * SECOND);
      List<NodeId> nodes = servers.table("t").partitions().getFirst().replicas();
      SimulatedMachine machine = servers.machine(nodes.get(victim));

      StorageImage copy = requireNonNull(StorageImage.of(machine));
      put(servers, "lost");
      servers.world.runFor(lostSeconds * SECOND + SECOND / 50);
      servers.stop(nodes.get(victim));
      servers.cluster.replaceDisk(machine, copy);
      machine.supervise(true);
      machine.restart();
      servers.world.runFor(30 * SECOND);
      if (replicas > 2) {
        // The quorum now needs the reverted replica.
        servers.stop(nodes.get((victim + 1) % replicas));
        servers.world.runFor(10 * SECOND);
      }

      put(servers, "later");
      for (String key : List.of("first", "lost", "later")) {
        assertEquals(key, servers.read("t", key));
      }
    }
  }

  private static TableSpec spec(StrategyKind strategy) {
    return switch (strategy) {
      case SINGLE_LEADER -> TableSpec.singleLeader("t");
      case LEADERLESS -> TableSpec.leaderless("t");
      default -> TableSpec.consensus("t");
    };
  }

  private static void put(MigratingCluster servers, String key) {
    Reply reply = servers.call(MigratingCluster.put("t", key, key, new Condition.Always()));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }
}
