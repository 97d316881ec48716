package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Member;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An acknowledged catalog change holds on a node that applies it later than the catalog leader.
/// Each test runs for all three nodes, of which at least two are followers.
final class LaggingCatalogTest {
  private static final LinkProfile SLOW = new LinkProfile(SECOND / 5, 0, 1L << 30, 1L << 26);

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SimulatedApplicationClient reader =
      new SimulatedApplicationClient(
          cluster.world, "reader", ClientConfig.of(cluster.cluster.addresses()), _ -> {});

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void anotherClientQueriesARecreatedIndex(int nodeNumber) {
    NodeId node = nodes().get(nodeNumber);
    String table = createTableOn(node);
    Value document = Value.document("{\"a\":\"old\",\"b\":\"new\"}");
    cluster.call(new Call.Put(table, Key.of("k"), document, new Condition.Always(), TIMEOUT_NANOS));
    cluster.change(new CatalogChange.CreateIndex(table, IndexSpec.local("i", "a")));
    cluster.world.runFor(SECOND);
    assertEquals(1, count(table, "old"));
    slowDown(node);

    cluster.change(new CatalogChange.DropIndex(table, "i"));
    cluster.change(new CatalogChange.CreateIndex(table, IndexSpec.local("i", "b")));

    assertEquals(0, count(table, "old"));
    assertEquals(1, count(table, "new"));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aNewChangeFeedHasTheNextWrite(int nodeNumber) {
    NodeId node = nodes().get(nodeNumber);
    String table = createTableOn(node);
    PartitionId partition = cluster.table(table).partitions().getFirst().id();
    cluster.call(MigratingCluster.put(table, "before", "v", new Condition.Always()));
    slowDown(node);

    cluster.change(
        new CatalogChange.AlterTable(table, TableAlteration.parse(Map.of("changes", "1h"))));
    cluster.call(MigratingCluster.put(table, "after", "v", new Condition.Always()));

    cluster.world.runFor(2 * SECOND);
    Bytes start = changes(table, partition, Operation.ReadChanges.FROM_START).next();
    assertEquals(1, changes(table, partition, start).records().size());
  }

  private Reply.PartitionChanges changes(String table, PartitionId partition, Bytes after) {
    Reply reply =
        reader.await(new Call.ReadChanges(table, partition, after, 1 << 16, 0, TIMEOUT_NANOS));
    return assertInstanceOf(Reply.PartitionChanges.class, reply, reply::toString);
  }

  private List<NodeId> nodes() {
    return cluster.catalog().members().stream().map(Member::id).toList();
  }

  private void slowDown(NodeId node) {
    for (NodeId other : nodes()) {
      if (!other.equals(node)) {
        cluster.world.network().between(cluster.machine(node), cluster.machine(other), SLOW);
      }
    }
  }

  private String createTableOn(NodeId node) {
    for (int i = 0; i < 10; i++) {
      String name = "t" + i;
      cluster.create(TableSpec.consensus(name).withPartitions(1).withReplicas(1));
      if (cluster.table(name).partitions().getFirst().replicas().contains(node)) {
        return name;
      }
    }
    throw new AssertionError("no table was placed on " + node);
  }

  private int count(String table, String value) {
    Call query =
        new Call.Query(
            table,
            IndexRange.equalTo("i", List.of(value)),
            PageRequest.first(10),
            ReadTerms.within(TIMEOUT_NANOS));
    Reply reply = reader.await(query);
    return assertInstanceOf(Reply.Queried.class, reply, reply::toString).rows().size();
  }
}
