package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A leader that steps down immediately rejects the requests that it has not logged.
final class FormerLeaderRequestsTest {
  private final ThreeSites cluster = new ThreeSites();
  private final List<Reply> replies = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"consensus", "single-leader"})
  void writesDoNotWaitForTheSnapshotOfAFormerLeader(String strategy) {
    createTables(strategy);
    SimulatedApplicationClient backup = cluster.clientNear(new NodeId(1));
    Call open = new BackupCall.OpenViews(List.of("home", "other"), 1, TIMEOUT_NANOS);
    assertInstanceOf(Reply.Views.class, backup.await(open));
    cluster.nodes().forEach(node -> delay(backup.machine(), node, SECOND / 5));
    backup.submit(new BackupCall.OpenViews(List.of("home", "other"), 2, TIMEOUT_NANOS), _ -> {});
    for (int i = 0; i < 100; i++) {
      replies.clear();
      cluster.client.submit(put("home", "plain"), replies::add);
      cluster.world.runFor(SECOND / 20);
      if (replies.isEmpty()) {
        break;
      }
    }
    cluster.client.submit(transaction("k"), replies::add);
    cluster.world.runFor(SECOND / 20);
    assertEquals(List.of(), replies, "the snapshot delays both writes");
    backup.machine().pause(60 * SECOND);

    chooseLeader("home", 2);
    cluster.world.runFor(SECOND / 10);
    assertEquals(2, replies.size());
    replies.forEach(
        reply -> assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString));
  }

  @ParameterizedTest
  @ValueSource(strings = {"consensus", "single-leader"})
  void aFormerLeaderDoesNotWaitForParticipants(String strategy) {
    createTables(strategy);
    delay(cluster.machine(new NodeId(1)), new NodeId(3), SECOND / 5);
    cluster.client.submit(transaction("k"), replies::add);
    cluster.world.runFor(SECOND / 100);
    chooseLeader("home", 2);
    cluster.world.runFor(SECOND / 10);
    assertEquals(1, replies.size());
    assertTrue(SimulatedColocatedClient.isApplied(replies.getFirst()), replies::toString);
  }

  @Test
  void aTransactionStartsAgainInTheNextTableWithTheName() {
    createTables("consensus");
    Reply reply = replaceHomeDuring(transaction("k"));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }

  @Test
  void aReleasedTransactionStartsAgainWithTheOperationIdOfItsCaller() {
    createTables("consensus");
    var grant = (Reply.Granted) cluster.call(new Call.GrantClient(600_000, TIMEOUT_NANOS));
    OperationId id = new OperationId(grant.client(), 1, 1, grant.expires());
    Reply reply = replaceHomeDuring(new Call.Named(transaction("k"), id, AttemptAge.first(0)));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
    assertEquals("v", cluster.read("home", "k"));
    assertEquals("v", cluster.read("other", "k"));
  }

  /// Transfers the leadership and replaces the table before the client can retry.
  private Reply replaceHomeDuring(Call transaction) {
    SimulatedApplicationClient operator = cluster.clientNear(new NodeId(2));
    TableSpec next = TableSpec.consensus("home").withPartitions(1).withReplicas(3);
    delay(cluster.machine(new NodeId(1)), new NodeId(3), SECOND / 50);
    cluster.client.submit(transaction, replies::add);
    cluster.world.runFor(SECOND / 100);
    cluster.client.machine().pause(60 * SECOND);
    for (Call command :
        List.of(
            new Call.ChooseLeader("home", new NodeId(2), TIMEOUT_NANOS),
            new Call.Change(new CatalogChange.DropTable("home"), TIMEOUT_NANOS),
            new Call.CreateTable(next, TIMEOUT_NANOS))) {
      assertInstanceOf(Reply.Changed.class, operator.await(command));
    }
    cluster.world.runFor(SECOND / 10);
    // The participant releases its locks before the transaction starts again.
    cluster.nodes().forEach(node -> delay(cluster.client.machine(), node, SECOND / 8));
    cluster.client.machine().resume();
    cluster.world.runFor(TIMEOUT_NANOS);
    return replies.getFirst();
  }

  private void createTables(String strategy) {
    for (String name : List.of("home", "other")) {
      cluster.create(
          TableOptions.create(name, Map.of("strategy", strategy, "replicas", "3"))
              .withPartitions(1));
    }
    cluster.world.runFor(10 * SECOND);
    chooseLeader("home", 1);
    chooseLeader("other", 3);
    ThreeSites.write(cluster.client, transaction("before"));
  }

  private void chooseLeader(String table, int node) {
    assertInstanceOf(
        Reply.Changed.class,
        cluster.call(new Call.ChooseLeader(table, new NodeId(node), TIMEOUT_NANOS)));
  }

  private void delay(SimulatedMachine from, NodeId to, long nanos) {
    cluster
        .world
        .network()
        .between(from, cluster.machine(to), new LinkProfile(nanos, 0, 1L << 30, 1L << 26));
  }

  private static Call transaction(String key) {
    return new Call.Transact(
        List.of(Call.Part.of(put("home", key)), Call.Part.of(put("other", key))),
        WriteTerms.within(TIMEOUT_NANOS));
  }

  private static Call.Put put(String table, String key) {
    return MigratingCluster.put(table, key, "v", new Condition.Always());
  }
}
