package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.MigrationRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A worker saves a checkpoint on one replica of a leaderless table, copies an older value from
/// another, and stops. Its successor resumes on the first replica.
final class MigrationFailoverTest {
  private static final long SECOND = MigratingCluster.SECOND;

  private final MigratingCluster cluster = new MigratingCluster(6);
  private final List<NetworkPartition> cuts = new ArrayList<>();
  private final List<String> copied = new ArrayList<>();

  private NetworkPartition cut(SimulatedMachine one, SimulatedMachine... others) {
    NetworkPartition cut = cluster.world.network().partition(List.of(one), List.of(others));
    cuts.add(cut);
    return cut;
  }

  private void mend(NetworkPartition cut) {
    cuts.remove(cut);
    cluster.world.network().mend(cut);
  }

  private void put(String key, String text) {
    Reply reply = cluster.call(MigratingCluster.put("t", key, text, new Condition.Always()));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }

  /// Records the copied values, and ends the worker's turn once the target has `old`.
  private Reply stopAfterOldValue(Call call, Reply reply) {
    if (call instanceof TableBoundCall(_, MigrationCall.SendRequest asked)
        && asked.request() instanceof MigrationRequest.Adopt adopt
        && !(reply instanceof Reply.Failed)) {
      boolean hadOld = copied.contains("old");
      for (MigrationRequest.Adopted each : adopt.items()) {
        Item item = each.item();
        if (item != null) {
          copied.add(item.single().value().asText());
        }
      }
      if (!hadOld && copied.contains("old")) {
        return Reply.Failed.of(Failure.Reason.BAD_REQUEST, "the worker stops");
      }
    }
    return reply;
  }

  private void awaitCopied(String value) {
    long untilNanos = cluster.world.nowNanos() + 60 * SECOND;
    assertTrue(cluster.world.runUntil(() -> copied.contains(value), untilNanos), copied::toString);
  }

  @Test
  void aSuccessorRestoresAValueThatTheFirstReplicaHadBeyondAGap() {
    cluster.create(
        TableSpec.leaderless("t")
            .lastWriterWins()
            .withReplicas(3)
            .withPartitions(1)
            .withChanges(Duration.ofHours(1)));
    List<SimulatedMachine> replicas =
        cluster.table("t").partitions().getFirst().replicas().stream()
            .map(cluster::machine)
            .toList();
    SimulatedMachine first = replicas.get(0);
    SimulatedMachine coordinator = replicas.get(1);
    SimulatedMachine lagging = replicas.get(2);
    cluster.disableRelays();
    cut(cluster.client.machine(), first, lagging);
    cut(first, lagging);
    NetworkPartition gap = cut(first, coordinator);
    cluster.world.runFor(20 * SECOND);
    put("other", "missed");
    put("k", "old");
    cut(coordinator, lagging);
    cluster.world.runFor(20 * SECOND);
    mend(gap);
    put("k", "new");
    cut(first, coordinator);

    cluster.workerReplies = this::stopAfterOldValue;
    SimulatedMachine worker = cluster.copier.machine();
    cut(worker, coordinator);
    NetworkPartition fromLagging = cut(worker, lagging);
    Table before = cluster.begin(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    awaitCopied("new");
    cluster.world.runFor(2 * SECOND);
    assertEquals(List.of("new"), copied, "the first replica has no gap");

    mend(fromLagging);
    NetworkPartition fromFirst = cut(worker, first);
    awaitCopied("old");
    mend(fromFirst);
    cut(worker, lagging);
    cluster.world.runFor(20 * SECOND);
    List.copyOf(cuts).forEach(this::mend);

    assertTrue(cluster.isReplacedWithin(before, 90));
    assertEquals("new", cluster.read("t", "k"), copied::toString);
    assertEquals("missed", cluster.read("t", "other"));
  }
}
