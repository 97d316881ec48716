package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An `eventual` read through a handoff node needs one replica, whatever the read quorum is.
final class HandoffReadTest {
  private static final Key KEY = Key.of("k");

  private final ThreeSites sites = new ThreeSites(5);

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aReadFindsAConvergedValueOnTheOnlyReachableReplica(int handoffCount) {
    Quorums quorums = new Quorums(3, 1, true, ConflictPolicy.SIBLINGS);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(quorums));
    List<NodeId> replicas = sites.table("t").partitions().getFirst().replicas();
    List<NodeId> handoff =
        sites.nodes().stream()
            .filter(node -> !replicas.contains(node))
            .limit(handoffCount)
            .toList();
    WriteTerms write = WriteTerms.within(TIMEOUT_NANOS);
    Call put = new Call.Put("t", KEY, Value.text("v"), new Condition.Always(), write);
    ThreeSites.write(sites.client, put);
    var client = sites.clientOf(handoff.getFirst());
    sites.world.runFor(30 * SECOND);

    sites.setRoundTrip(SECOND / 100);
    List<NodeId> side = Stream.concat(handoff.stream(), Stream.of(replicas.getLast())).toList();
    var others = sites.nodes().stream().filter(node -> !side.contains(node));
    var _ =
        sites
            .world
            .network()
            .partition(
                side.stream().map(sites::machine).toList(), others.map(sites::machine).toList());
    sites.world.runFor(10 * SECOND);

    Call get = new Call.Get("t", KEY, new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS));
    for (int i = 0; i < 20; i++) {
      assertNotNull(ThreeSites.expect(Reply.Read.class, client, get).item());
    }
  }
}
