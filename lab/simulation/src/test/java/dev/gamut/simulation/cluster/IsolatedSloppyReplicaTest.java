package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A write on an isolated replica alone would block its retries where W has been lowered.
final class IsolatedSloppyReplicaTest {
  @ParameterizedTest
  @ValueSource(ints = {3, 4})
  void aWriteIsRejectedIfNoHandoffNodeCanCompleteItsQuorum(int nodes) {
    ThreeSites sites = new ThreeSites(nodes);
    Quorums sloppy = Quorums.majorities(3).orSloppy();
    sites.create(
        TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(sloppy).lastWriterWins());
    Call put = MigratingCluster.put("t", "k", "v", new Condition.Always());
    SimulatedApplicationClient client = sites.warmClientsOf(sites.nodes(), put).getFirst();
    var _ = sites.cutFromPeers(sites.nodes().getFirst());
    sites.world.runFor(11 * SECOND);

    ThreeSites.expect(Reply.Failed.class, client, put);
  }
}
