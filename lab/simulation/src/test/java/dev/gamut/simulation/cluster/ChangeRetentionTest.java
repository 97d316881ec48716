package dev.gamut.simulation.cluster;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.world.SimulatedFault;
import dev.gamut.wire.Operation;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A consumer receives every change after its position, or learns that some have expired.
final class ChangeRetentionTest {
  private static final long SECOND = MigratingCluster.SECOND;

  private final MigratingCluster cluster = new MigratingCluster(3);

  @Test
  void theConsumerLearnsThatItHasMissedChanges() {
    cluster.create(
        TableSpec.consensus("t")
            .withPartitions(1)
            .withReplicas(3)
            .withChanges(Duration.ofSeconds(10)));
    cluster.world.runFor(2 * SECOND);
    put("first");
    Bytes position = readChanges(Operation.ReadChanges.FROM_NOW).next();
    put("missed");
    assertEquals(1, readChanges(position).records().size());
    cluster.world.runFor(20 * SECOND);
    put("later");
    assertTrue(readChanges(position).isGone(), "the gap is reported");
  }

  @ParameterizedTest
  @MethodSource("strategies")
  void anIdleTableDropsExpiredChanges(TableSpec spec) {
    cluster.create(spec.withPartitions(1).withChanges(Duration.ofSeconds(10)));
    cluster.world.runFor(2 * SECOND);
    Bytes before = readChanges(Operation.ReadChanges.FROM_NOW).next();
    put("only");
    Reply.PartitionChanges first = readChanges(before);
    assertEquals(1, first.records().size());
    cluster.world.runFor(45 * SECOND);
    assertTrue(readChanges(before).isGone());
    assertFalse(readChanges(first.next()).isGone());
    put("later");
    assertEquals(1, readChanges(first.next()).records().size());
  }

  @ParameterizedTest
  @MethodSource("singleReplicas")
  void theCurrentPositionPrecedesAWriteThatTheStoreHasNotAccepted(TableSpec spec) {
    cluster.create(spec.withPartitions(1).withChanges(Duration.ofMinutes(10)));
    cluster.world.runFor(2 * SECOND);
    put("first");
    stallStores(cluster.world.fault(FaultKind.STORE_STALLED));
    Call put = MigratingCluster.put("t", "k", "v".repeat(500), new Condition.Always());
    for (int i = 0; SimulatedColocatedClient.isApplied(cluster.call(put)); i++) {
      assertTrue(i < 1_000, "the write buffer fills up");
    }
    Bytes position = readChanges(Operation.ReadChanges.FROM_NOW).next();
    stallStores(null);
    cluster.world.runFor(5 * SECOND);
    assertFalse(readChanges(position).records().isEmpty());
  }

  static List<TableSpec> singleReplicas() {
    return List.of(TableSpec.local("t"), TableSpec.leaderless("t").withReplicas(1).forNodes(3));
  }

  private void stallStores(@Nullable SimulatedFault fault) {
    for (NodeId node : cluster.table("t").partitions().getFirst().replicas()) {
      requireNonNull(cluster.machine(node).process()).stores().forEach(store -> store.stall(fault));
    }
  }

  static List<TableSpec> strategies() {
    return List.of(
        TableSpec.consensus("t").withReplicas(3),
        TableSpec.singleLeader("t").withReplicas(3),
        TableSpec.local("t"),
        TableSpec.leaderless("t").withReplicas(3));
  }

  private void put(String key) {
    assertTrue(
        SimulatedColocatedClient.isApplied(
            cluster.call(MigratingCluster.put("t", key, "v", new Condition.Always()))));
    cluster.world.runFor(SECOND);
  }

  private Reply.PartitionChanges readChanges(Bytes after) {
    PartitionId partition = cluster.table("t").partitions().getFirst().id();
    Reply reply = cluster.call(new Call.ReadChanges("t", partition, after, 1 << 16, 0, 5 * SECOND));
    return assertInstanceOf(Reply.PartitionChanges.class, reply, reply::toString);
  }
}
