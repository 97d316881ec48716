package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import org.junit.jupiter.api.Test;

final class ExportQuorumTest {
  @Test
  void anIsolatedReplicaCannotRuleOutConditionalWrites() {
    ThreeSites sites = new ThreeSites();
    Quorums all = new Quorums(1, 3, false, ConflictPolicy.SIBLINGS);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(all));
    NodeId node = new NodeId(3);
    ProgramClient client = sites.clientNear(node);
    ReadTerms terms = ReadTerms.allAcknowledged(ConvertingCluster.TIMEOUT_NANOS);
    Call export = new Call.Scan("t", new ScanRange.All(), PageRequest.first(10), terms);
    assertInstanceOf(Reply.Page.class, client.await(export));
    NetworkPartition _ = sites.isolate(node, client);
    assertInstanceOf(Reply.Failed.class, client.await(export));
  }
}
