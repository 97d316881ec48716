package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// A client's cached catalog forbids a call that a conversion has made valid.
final class UnconfirmedRejectionTest {
  private static final Call TRANSACTION =
      new Call.Transact(
          List.of(Call.Part.of(MigratingCluster.put("t", "k", "w", new Condition.Always()))),
          WriteTerms.within(TIMEOUT_NANOS));

  @Test
  void aClientThatReachesNoNodeReportsUnavailable() {
    ThreeSites sites = new ThreeSites();
    sites.create(
        TableOptions.create(
            "t", Map.of("strategy", "multi-leader", "replicas", "1", "partitions", "1")));
    SimulatedApplicationClient client = sites.clientNear(new NodeId(1));
    ThreeSites.write(client, MigratingCluster.put("t", "k", "v", new Condition.Always()));
    assertEquals(Failure.Reason.BAD_REQUEST, failure(client));

    NetworkPartition cut =
        sites.world.network().partition(List.of(client.machine()), sites.cluster.machines());
    sites.convert(TableSpec.consensus("t").withPartitions(1).withReplicas(3));
    assertEquals(Failure.Reason.UNAVAILABLE, failure(client));

    sites.heal(cut);
    ThreeSites.write(client, TRANSACTION);
  }

  private static Failure.Reason failure(SimulatedApplicationClient client) {
    return ThreeSites.expect(Reply.Failed.class, client, TRANSACTION).failure().reason();
  }
}
