package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.StorageImage;
import dev.gamut.wire.LossRange;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// One replica loses writes that it has acknowledged, because its disk is reverted.
final class RevertedReplicaTest {
  /// The leader keeps running, so no election resets its record of the replica's progress.
  ///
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

      StorageImage copy = requireNonNull(StorageImage.of(servers.machine(nodes.get(victim))));
      put(servers, "lost");
      servers.world.runFor(lostSeconds * SECOND + SECOND / 50);
      revert(servers, nodes.get(victim), copy);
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

  /// @param isBehind whether the copy lacks entries of the follower, and so cannot lead again
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAsynchronousLeaderOfTwoReplicasReportsItsLoss(boolean isBehind) {
    for (long seed = 1; seed <= 3; seed++) {
      MigratingCluster servers = new MigratingCluster(3, seed, FaultMix.quiet());
      TableSpec table = TableSpec.singleLeader("t").withReplicas(2).withPartitions(1);
      servers.create(table.with(Acknowledgement.ASYNC));
      put(servers, "first");
      servers.world.runFor(10 * SECOND);
      List<NodeId> nodes = servers.table("t").partitions().getFirst().replicas();
      NodeId leader = nodes.getFirst();
      NodeId follower = nodes.getLast();
      StorageImage copy = requireNonNull(StorageImage.of(servers.machine(leader)));
      if (isBehind) {
        put(servers, "replicated");
      }
      writeElsewhere(servers);
      servers.stop(follower);
      put(servers, "lost");

      revert(servers, leader, copy);
      servers.machine(follower).restart();
      servers.world.runFor(30 * SECOND);
      assertNull(servers.read("t", "lost"));
      Set<LossRange> reported = lossRanges(servers);
      assertTrue(reported.stream().anyMatch(each -> each.isGone() && each.node().equals(leader)));

      // A later election is no further loss.
      put(servers, "later");
      servers.stop(follower);
      servers.world.runFor(5 * SECOND);
      servers.machine(follower).restart();
      servers.world.runFor(20 * SECOND);
      assertEquals(reported.size(), lossRanges(servers).size());
    }
  }

  /// Advances every journal, and gives the peers time to record that.
  private static void writeElsewhere(MigratingCluster servers) {
    servers.create(TableSpec.consensus("other").withReplicas(3).withPartitions(1));
    servers.world.runFor(10 * SECOND);
  }

  private static void revert(MigratingCluster servers, NodeId node, StorageImage copy) {
    SimulatedMachine machine = servers.machine(node);
    servers.stop(node);
    servers.cluster.replaceDisk(machine, copy);
    machine.supervise(true);
    machine.restart();
  }

  private static Set<LossRange> lossRanges(MigratingCluster servers) {
    Reply reply = servers.call(new Call.GetStatus(5 * SECOND));
    return assertInstanceOf(Reply.Statuses.class, reply).members().stream()
        .flatMap(member -> LossRange.of(requireNonNull(member.status())).stream())
        .collect(toSet());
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
