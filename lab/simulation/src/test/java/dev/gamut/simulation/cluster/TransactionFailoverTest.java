package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.MigrationRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction commits although one of its partitions must first elect a leader or be unlocked.
final class TransactionFailoverTest {
  private static final long TIMEOUT_NANOS = 5 * SECOND;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aTransactionOutlastsTheIsolationOfAnyLeader(int node) {
    ThreeSites cluster = new ThreeSites();
    cluster.create(TableSpec.consensus("t").withPartitions(3).withReplicas(3));
    cluster.world.runFor(10 * SECOND);
    ThreeSites.write(cluster.client, transaction("before"));
    cluster.world.runFor(SECOND);
    Call during = named(cluster, transaction("during"));
    var _ = cluster.isolate(new NodeId(node));
    ThreeSites.write(cluster.client, during);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void aPreparedTransactionOutlastsTheIsolationOfItsCoordinator(int node) {
    ThreeSites cluster = new ThreeSites();
    cluster.create(TableSpec.consensus("t").withPartitions(3).withReplicas(3));
    cluster.setRoundTrip(SECOND / 100);
    cluster.world.runFor(10 * SECOND);
    ThreeSites.write(cluster.client, transaction("before"));
    List<Call> calls =
        IntStream.range(0, 20).mapToObj(i -> named(cluster, transaction(i + "-"))).toList();
    List<Reply> replies = new ArrayList<>();
    for (Call call : calls) {
      cluster.client.submit(call, replies::add);
      cluster.world.runFor(SECOND / 500);
    }
    var _ = cluster.cutFromPeers(new NodeId(node));
    cluster.world.runFor(TIMEOUT_NANOS);
    assertEquals(calls.size(), replies.size());
    replies.forEach(
        reply -> assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString));
  }

  @Test
  void aTransactionOutlastsAnAbandonedCutover() {
    ThreeSites cluster = new ThreeSites();
    TableSpec spec = TableSpec.consensus("t").withPartitions(3).withReplicas(3);
    cluster.create(spec);
    ThreeSites.write(cluster.client, transaction("before"));
    Call during = named(cluster, transaction("during"));
    List<Call> locks = new ArrayList<>();
    cluster.workerReplies =
        (call, reply) -> {
          if (TableBoundCall.unbound(call) instanceof MigrationCall.SendRequest ask
              && ask.request() instanceof MigrationRequest.LockAll) {
            locks.add(call);
          }
          return reply;
        };
    var original = cluster.begin(spec.withPartitions(2)).id();
    cluster.change(
        new CatalogChange.AdvanceMigration(
            original, CatalogChange.MigrationStep.EXTEND_BUDGET, 3_000));
    assertTrue(
        cluster.world.runUntil(() -> locks.size() >= 3, cluster.world.nowNanos() + 60 * SECOND));
    cluster.copier.machine().pause(600 * SECOND);
    ThreeSites.write(cluster.client, during);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionOutlastsAStallOfMoreThanHalfItsTimeout(boolean isNamed) {
    ThreeSites cluster = new ThreeSites();
    cluster.create(TableSpec.consensus("t").withPartitions(3).withReplicas(1));
    for (NodeId node : cluster.nodes()) {
      cluster.world.runFor(10 * SECOND);
      Call call = isNamed ? named(cluster, transaction("k", 3 * SECOND)) : transaction("k");
      ThreeSites.write(cluster.client, transaction("before"));
      cluster.machine(node).pause((isNamed ? 17 : 35) * SECOND / 10);
      ThreeSites.write(cluster.client, call);
    }
  }

  /// With the caller's own ID, the client cannot start the transaction again after an abort.
  private static Call named(ThreeSites cluster, Call transaction) {
    var granted = (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, TIMEOUT_NANOS));
    return new Call.Named(transaction, new OperationId(granted.client(), 1, 1, granted.expires()));
  }

  private static Call transaction(String prefix) {
    return transaction(prefix, TIMEOUT_NANOS);
  }

  private static Call transaction(String prefix, long timeoutNanos) {
    return new Call.Transact(
        IntStream.range(0, 12)
            .mapToObj(i -> Key.of(prefix + i))
            .map(
                key ->
                    new Call.Put("t", key, Value.text("v"), new Condition.Always(), timeoutNanos))
            .map(Call.Part::of)
            .toList(),
        WriteTerms.within(timeoutNanos));
  }
}
