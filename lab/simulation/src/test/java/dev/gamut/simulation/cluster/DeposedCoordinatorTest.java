package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.TableSpec;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A coordinator that has already lost its majority leaves no locks in other partitions.
final class DeposedCoordinatorTest {
  private static final WriteTerms TERMS = WriteTerms.within(5 * SECOND);

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void theParticipantStaysAvailableAndARetryCommits(int replica) {
    ThreeSites cluster = new ThreeSites();
    cluster.create(TableSpec.consensus("home").withPartitions(1).withReplicas(2));
    cluster.create(TableSpec.consensus("other").withPartitions(1).withReplicas(3));
    cluster.world.runFor(10 * SECOND);
    Call both =
        new Call.Transact(
            List.of(Call.Part.of(increment("home")), Call.Part.of(increment("other"))), TERMS);
    ThreeSites.write(cluster.client, both);
    var granted = (Reply.Granted) cluster.call(new Call.GrantClient(3_600_000, 5 * SECOND));
    Call named = new Call.Named(both, new OperationId(granted.client(), 1, 1, granted.expires()));
    NodeId node = cluster.table("home").partitions().getFirst().replicas().get(replica);
    cluster.world.runFor(SECOND);

    var cut = cluster.cutFromPeers(node);
    var _ = cluster.call(named);
    ThreeSites.expect(Reply.Written.class, cluster.client, increment("other"));
    assertEquals("2", cluster.read("other", "n"));

    cluster.heal(cut);
    ThreeSites.write(cluster.client, named);
    assertEquals("2", cluster.read("home", "n"));
    assertEquals("3", cluster.read("other", "n"));
  }

  private static Call.Update increment(String table) {
    return new Call.Update(table, Key.of("n"), Change.add(1), new Condition.Always(), TERMS);
  }
}
