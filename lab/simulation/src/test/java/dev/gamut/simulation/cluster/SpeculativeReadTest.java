package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A leaderless read asks another replica in time, however slow the replicas have been before.
final class SpeculativeReadTest {
  @ParameterizedTest
  @CsvSource({"1, 2", "1, 3", "800, 2", "800, 3"})
  void aReadOutlastsAFrozenReplicaAfterAStall(long roundTripMillis, int frozen) {
    long roundTripNanos = roundTripMillis * 1_000_000;
    ThreeSites sites = new ThreeSites();
    sites.create(
        TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(Quorums.majorities(3)));
    SimulatedApplicationClient client = sites.clientOf(new NodeId(1));
    Call get = new Call.Get("t", Key.of("k"), ReadTerms.within(5 * SECOND + 20 * roundTripNanos));
    sites.setRoundTrip(roundTripNanos);
    sites.world.runFor(10 * SECOND);
    ThreeSites.expect(Reply.Read.class, client, get);

    sites.machine(new NodeId(2)).pause(2 * SECOND);
    sites.machine(new NodeId(3)).pause(2 * SECOND);
    ThreeSites.expect(Reply.Read.class, client, get);
    sites.world.runFor(15 * SECOND);

    sites.machine(new NodeId(frozen)).pause(60 * SECOND);
    ThreeSites.expect(Reply.Read.class, client, get);
  }
}
