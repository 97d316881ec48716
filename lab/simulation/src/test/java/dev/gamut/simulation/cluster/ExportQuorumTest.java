package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Flag;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ExportQuorumTest {
  @Test
  void anIsolatedReplicaCannotRuleOutConditionalWrites() {
    ThreeSites sites = new ThreeSites();
    Quorums all = new Quorums(1, 3, false, ConflictPolicy.SIBLINGS);
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1).with(all));
    NodeId node = new NodeId(3);
    SimulatedApplicationClient client = sites.clientNear(node);
    ReadTerms terms = ReadTerms.allAcknowledged(MigratingCluster.TIMEOUT_NANOS);
    Call export = new Call.Scan("t", new ScanRange.All(), PageRequest.first(10), terms);
    assertInstanceOf(Reply.Page.class, client.await(export));
    NetworkPartition _ = sites.isolate(node, client);
    assertInstanceOf(Reply.Failed.class, client.await(export));
  }

  @Test
  void aSnapshotReadsTheReplicasWhileScansAreOff() {
    ThreeSites sites = new ThreeSites();
    sites.create(TableSpec.leaderless("t").withReplicas(3).withPartitions(1));
    sites.change(new CatalogChange.SetFlag(Flag.on("lite")));
    sites.change(
        new CatalogChange.AlterTable(
            "t", TableAlteration.parse(Map.of("whenOverloaded", "scans=off, flag=lite"))));
    long timeout = MigratingCluster.TIMEOUT_NANOS;
    Call scan =
        new Call.Scan("t", new ScanRange.All(), PageRequest.first(10), ReadTerms.within(timeout));
    Call snapshot =
        new BackupCall.ScanReplicas(
            sites.table("t").id(), Bytes.EMPTY, List.of(), List.of(), 10, 1 << 10, timeout);

    assertInstanceOf(Reply.Failed.class, sites.call(scan));
    assertTrue(ThreeSites.expect(Reply.MergedPage.class, sites.client, snapshot).isComplete());
  }
}
