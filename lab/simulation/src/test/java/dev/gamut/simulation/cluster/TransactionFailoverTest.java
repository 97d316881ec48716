package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A transaction commits although one of its partitions must first elect a leader.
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
    // With the caller's own ID, the client cannot start the transaction again after an abort.
    var granted = (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, TIMEOUT_NANOS));
    OperationId id = new OperationId(granted.client(), 1, 1, granted.expires());
    var _ = cluster.isolate(new NodeId(node));
    ThreeSites.write(cluster.client, new Call.Named(transaction("during"), id));
  }

  private static Call transaction(String prefix) {
    return new Call.Transact(
        IntStream.range(0, 12)
            .mapToObj(i -> Key.of(prefix + i))
            .map(
                key ->
                    new Call.Put("t", key, Value.text("v"), new Condition.Always(), TIMEOUT_NANOS))
            .map(Call.Part::of)
            .toList(),
        WriteTerms.within(TIMEOUT_NANOS));
  }
}
