package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// While W is being lowered, a node with an older catalog still reads too few replicas.
final class LoweredQuorumCausalityTest {
  private final ThreeSites sites = new ThreeSites();
  private final SessionMarks reader = new SessionMarks(SessionToken.EMPTY);

  @Test
  void aWriteWithTheLowerQuorumRemainsADependency() {
    Quorums all = Quorums.majorities(3).with(1, 3);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(all));
    WriteTerms one = new WriteTerms(true, 1, 10 * SECOND);
    List<SimulatedApplicationClient> clients =
        sites.warmClientsOf(sites.nodes(), put("other", one));
    SimulatedApplicationClient outdated = clients.getLast();
    NetworkPartition cut = sites.isolate(new NodeId(3), outdated);
    sites.world.runFor(10 * SECOND);
    Map<String, String> lower = Map.of("readQuorum", "3", "writeQuorum", "1");
    var alter = new CatalogChange.AlterTable("t", TableAlteration.parse(lower));
    var _ = sites.call(new AdminCall(alter, false, 10 * SECOND));
    expect(Reply.CatalogIs.class, clients.getFirst(), new Call.GetCatalog(10 * SECOND));

    WriteTerms author = one.in(new SessionMarks(SessionToken.EMPTY));
    write(clients.getFirst(), put("cause", author));
    write(outdated, put("effect", author));

    assertNotNull(expect(Reply.Read.class, outdated, get("effect")).item());
    expect(Reply.Failed.class, outdated, get("cause"));
    sites.heal(cut);
    assertNotNull(expect(Reply.Read.class, outdated, get("cause")).item());
  }

  private static Call put(String key, WriteTerms terms) {
    return new Call.Put("t", Key.of(key), Value.text("v"), new Condition.Always(), terms);
  }

  private Call get(String key) {
    return new Call.Get(
        "t", Key.of(key), new ReadTerms(Level.causal(), true, 5 * SECOND).in(reader));
  }
}
