package dev.gamut.simulation.cluster;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.BackupCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.TableSpec;
import dev.gamut.simulation.event.LinkProfile;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Transactions write one number to two tables on different nodes. A backup client is far from one
/// of the nodes, so it opens the two views at different times.
final class ConsistentSnapshotTest {
  private static final long SECOND = MigratingCluster.SECOND;
  private static final long TIMEOUT_NANOS = MigratingCluster.TIMEOUT_NANOS;

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedApplicationClient writer = client("writer");
  private final SimulatedApplicationClient backup = client("backup");
  private final Map<NodeId, String> tables = new TreeMap<>();
  private int committed;

  private SimulatedApplicationClient client(String name) {
    return new SimulatedApplicationClient(
        cluster.world, name, ClientConfig.of(cluster.cluster.addresses()), _ -> {});
  }

  @Test
  void bothViewsContainTheSameTransactions() {
    assertDetected(
        Defect.OPEN_VIEWS_LATE,
        "the last transaction in each view",
        () -> new ConsistentSnapshotTest().assertViewsAgree());
  }

  private void assertViewsAgree() {
    for (int i = 0; tables.size() < 2; i++) {
      cluster.create(TableSpec.consensus("t" + i).withPartitions(1).withReplicas(1));
      tables.putIfAbsent(
          cluster.table("t" + i).partitions().getFirst().replicas().getFirst(), "t" + i);
    }
    cluster.setRoundTrip(10_000_000);
    LinkProfile slow = new LinkProfile(SECOND / 5, 0, 1L << 30, 1L << 26);
    cluster
        .world
        .network()
        .between(backup.machine(), cluster.machine(tables.keySet().iterator().next()), slow);
    commitForever();
    assertTrue(cluster.holdsWithin(() -> committed > 0, 10));
    Reply reply =
        backup.await(new BackupCall.OpenViews(List.copyOf(tables.values()), 1, 60 * SECOND));
    Reply.Views snapshot = assertInstanceOf(Reply.Views.class, reply);
    assertEquals(List.of(), snapshot.gaps());
    assertEquals(
        read(snapshot.views().get(0)),
        read(snapshot.views().get(1)),
        "the last transaction in each view");
  }

  private void commitForever() {
    List<Call.Part> parts =
        tables.values().stream()
            .map(table -> MigratingCluster.put(table, "k", "" + committed, new Condition.Always()))
            .map(Call.Part::of)
            .toList();
    writer.submit(
        new Call.Transact(parts, WriteTerms.within(TIMEOUT_NANOS)),
        reply -> {
          committed += SimulatedColocatedClient.isApplied(reply) ? 1 : 0;
          commitForever();
        });
  }

  private String read(Reply.PartitionView view) {
    Reply page =
        backup.await(new BackupCall.ReadView(view, Bytes.EMPTY, 10, 1 << 16, TIMEOUT_NANOS));
    return assertInstanceOf(Reply.Page.class, page)
        .rows()
        .getFirst()
        .item()
        .single()
        .value()
        .asText();
  }
}
