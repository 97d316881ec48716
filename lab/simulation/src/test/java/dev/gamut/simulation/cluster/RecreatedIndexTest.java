package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static dev.gamut.simulation.cluster.ConvertingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.NodeId;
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
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An index is dropped and created again under the same name, on another field.
final class RecreatedIndexTest {
  private static final LinkProfile SLOW = new LinkProfile(SECOND / 5, 0, 1L << 30, 1L << 26);

  private final ConvertingCluster cluster = new ConvertingCluster(3);
  private final ProgramClient reader =
      new ProgramClient(
          cluster.world, "reader", ClientConfig.of(cluster.cluster.addresses()), _ -> {});

  /// At least two of the three nodes do not lead the catalog, and so learn of a drop late.
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void anotherClientQueriesTheNewIndex(int nodeNumber) {
    List<NodeId> nodes = cluster.catalog().members().stream().map(Member::id).toList();
    NodeId node = nodes.get(nodeNumber);
    String table = createTableOn(node);
    Value document = Value.document("{\"a\":\"old\",\"b\":\"new\"}");
    cluster.call(new Call.Put(table, Key.of("k"), document, new Condition.Always(), TIMEOUT_NANOS));
    cluster.change(new CatalogChange.CreateIndex(table, IndexSpec.local("i", "a")));
    cluster.world.runFor(SECOND);
    assertEquals(1, count(table, "old"));
    for (NodeId other : nodes) {
      if (!other.equals(node)) {
        cluster.world.network().between(cluster.machine(node), cluster.machine(other), SLOW);
      }
    }

    cluster.change(new CatalogChange.DropIndex(table, "i"));
    cluster.change(new CatalogChange.CreateIndex(table, IndexSpec.local("i", "b")));

    assertEquals(0, count(table, "old"));
    assertEquals(1, count(table, "new"));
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
