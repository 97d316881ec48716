package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import org.junit.jupiter.api.Test;

/// What the retry of an add-wins put replaces.
final class RetriedAddTest {
  private static final Condition ALWAYS = new Condition.Always();

  /// The restarted nodes do not know that every replica has the value.
  @Test
  void aConvergedValueDoesNotReturnWhenItsReplacementExpires() {
    ThreeSites sites = new ThreeSites();
    sites.create(
        TableSpec.leaderless("t")
            .withReplicas(3)
            .withPartitions(1)
            .with(new Quorums(2, 2, false, ConflictPolicy.ADD_WINS)));
    ThreeSites.write(sites.client, ConvertingCluster.put("t", "k", "old", ALWAYS));
    sites.world.runFor(31 * SECOND);
    sites.stop(new NodeId(3));
    sites.restart(new NodeId(1));
    sites.restart(new NodeId(2));
    sites.world.runFor(15 * SECOND);
    Reply.Granted id =
        ThreeSites.expect(
            Reply.Granted.class, sites.client, new Call.GrantClient(600_000, 10 * SECOND));
    Call put =
        new Call.Put("t", Key.of("k"), Value.text("new").withTtl(1_000), ALWAYS, 10 * SECOND);

    ThreeSites.write(
        sites.client,
        new Call.Named(
            put,
            new OperationId(id.client(), 1, 1, id.expires()),
            AttemptAge.repeated(SECOND / 10)));
    sites.machine(new NodeId(3)).restart();
    sites.world.runFor(60 * SECOND);

    assertNull(sites.read("t", "k"));
  }
}
