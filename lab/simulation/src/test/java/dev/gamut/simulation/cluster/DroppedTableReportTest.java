package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Node;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node stops around the time of a table's drop. The next table of that name must reject retries
/// of earlier writes and accept the same client's new ones, and the dropped table must not serve.
final class DroppedTableReportTest {
  private static final long MILLISECOND = SECOND / 1_000;

  private final MigratingCluster cluster = new MigratingCluster(3);

  @ParameterizedTest
  @ValueSource(strings = {"leaderless", "consensus", "single-leader"})
  void aNodeThatWasDownReportsItsWriteNumbers(String strategy) {
    Reply.Granted id = createAndWrite(strategy);
    NodeId owner = owner();
    cluster.stop(owner);
    cluster.world.runFor(5 * SECOND);
    assertInstanceOf(Reply.Confirmed.class, cluster.call(drop()));
    cluster.machine(owner).restart();

    assertOnlyNewWritesApply(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"leaderless", "consensus", "single-leader"})
  void aNodeThatCrashesBeforeItsReportIsCommittedRepeatsIt(String strategy) {
    Reply.Granted id = createAndWrite(strategy);
    NodeId owner = owner();
    cluster.setRoundTrip(30 * MILLISECOND);
    cluster.client.submit(drop(), _ -> {});
    killOnceDropped(owner);
    cluster.machine(owner).restart();

    assertOnlyNewWritesApply(id);
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "true"})
  void retainedReplicasFormNoQuorumWithANodeThatMissedTheDrop(String sloppy) {
    cluster.create(
        TableOptions.create(
                "t", Map.of("strategy", "leaderless", "replicas", "3", "sloppy", sloppy))
            .withPartitions(3));
    SimulatedMachine stale = cluster.machine(owner());
    SimulatedApplicationClient writer =
        new SimulatedApplicationClient(
            cluster.world, "writer", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
    Call put = MigratingCluster.put("t", "k", "v", new Condition.Always());
    ThreeSites.write(writer, put);
    var _ = cluster.world.network().partition(List.of(writer.machine()), othersThan(stale));
    for (int i = 0; i < 5; i++) {
      var _ = writer.await(put);
    }
    ThreeSites.write(writer, put);
    stale.pause(200 * SECOND);
    Call drop = new AdminCall(new CatalogChange.DropTable("t"), false, 60 * SECOND);
    assertInstanceOf(Reply.Confirmed.class, cluster.call(drop));

    List<Reply> replies = new ArrayList<>();
    writer.submit(put, replies::add);
    cluster.world.runFor(MILLISECOND);
    stale.resume();
    cluster.world.runFor(2 * TIMEOUT_NANOS);

    assertFalse(
        replies.getFirst() instanceof Reply.Written(Outcome.Applied _, _), replies::toString);
  }

  private List<SimulatedMachine> othersThan(SimulatedMachine machine) {
    return cluster.cluster.machines().stream().filter(each -> each != machine).toList();
  }

  /// Isolates a node as soon as it has applied the drop, so that its report is lost, and kills it.
  private void killOnceDropped(NodeId owner) {
    Node node = requireNonNull(cluster.cluster.node(owner));
    long limitNanos = cluster.world.nowNanos() + 20 * SECOND;
    assertTrue(cluster.world.runUntil(() -> node.catalog().table("t") == null, limitNanos));
    List<SimulatedMachine> others = othersThan(cluster.machine(owner));
    NetworkPartition cut =
        cluster.world.network().partition(List.of(cluster.machine(owner)), others);
    cluster.world.runFor(60 * SECOND);
    cluster.stop(owner);
    cluster.world.runFor(5 * SECOND);
    cluster.world.network().mend(cut);
  }

  private Reply.Granted createAndWrite(String strategy) {
    Map<String, String> options = Map.of("strategy", strategy, "replicas", "1", "partitions", "1");
    cluster.create(TableOptions.create("t", options));
    Reply.Granted id = (Reply.Granted) cluster.call(new Call.GrantClient(600_000, TIMEOUT_NANOS));
    assertInstanceOf(Outcome.Applied.class, put(id, 2, AttemptAge.first(0)));
    return id;
  }

  private NodeId owner() {
    return cluster.table("t").partitions().getFirst().replicas().getFirst();
  }

  private static Call drop() {
    return new AdminCall(new CatalogChange.DropTable("t"), true, 60 * SECOND);
  }

  private void assertOnlyNewWritesApply(Reply.Granted id) {
    cluster.world.runFor(20 * SECOND);
    cluster.create(TableSpec.consensus("t").withPartitions(1).withReplicas(3));

    assertEquals(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), put(id, 2, AttemptAge.UNKNOWN));
    assertNull(cluster.read("t", "k2"));
    assertInstanceOf(Outcome.Applied.class, put(id, 3, AttemptAge.first(0)));
    assertInstanceOf(Outcome.Applied.class, put(id, 4, AttemptAge.UNKNOWN));
  }

  private Outcome put(Reply.Granted grant, long number, AttemptAge age) {
    OperationId id = new OperationId(grant.client(), number, 1, grant.expires());
    Call put = MigratingCluster.put("t", "k" + number, "v", new Condition.Always());
    Reply reply = cluster.call(new Call.Named(put, id, age));
    return assertInstanceOf(Reply.Written.class, reply, reply::toString).outcome();
  }
}
