package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.ConflictPolicy;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A session continues from its token on the other side of a network partition.
final class TransferredSessionsTest {
  private static final Key KEY = Key.of("k");

  private final ThreeSites cluster = new ThreeSites();
  private final SimulatedApplicationClient isolated =
      new SimulatedApplicationClient(
          cluster.world, "isolated", ClientConfig.of(cluster.cluster.addresses()), _ -> {});
  private SessionMarks session = new SessionMarks(SessionToken.EMPTY);

  private void create(String name, String strategy) {
    cluster.create(
        TableOptions.create(name, Map.of("strategy", strategy, "partitions", "1")).forNodes(3));
  }

  /// Separates a replica of the table, and the second client, from all other machines.
  private NetworkPartition isolate() {
    cluster.world.runFor(2 * SECOND);
    assertInstanceOf(Reply.CatalogIs.class, isolated.await(new Call.GetCatalog(TIMEOUT_NANOS)));
    NodeId node = cluster.table("t").partitions().getFirst().replicas().getFirst();
    NetworkPartition cut = cluster.isolate(node, isolated);
    cluster.world.runFor(10 * SECOND);
    // An idle client has not noticed the partition.
    for (SimulatedApplicationClient client : List.of(cluster.client, isolated)) {
      Reply _ = client.await(new Call.GetStatus(2 * SECOND));
    }
    return cut;
  }

  private void put(SimulatedApplicationClient client, String table, Key key) {
    WriteTerms terms = WriteTerms.within(TIMEOUT_NANOS).in(session);
    Reply reply =
        client.await(new Call.Put(table, key, Value.text("v"), new Condition.Always(), terms));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
    session = new SessionMarks(SessionToken.parse(session.token().text()));
  }

  private Reply get(Level level) {
    return isolated.await(
        new Call.Get("t", KEY, new ReadTerms(level, true, TIMEOUT_NANOS).in(session)));
  }

  private Reply scan() {
    ReadTerms terms = ReadTerms.within(TIMEOUT_NANOS).in(session);
    return isolated.await(new Call.Scan("t", new ScanRange.All(), PageRequest.first(9), terms));
  }

  @ParameterizedTest
  @CsvSource({"consensus, true", "leaderless, true", "leaderless, false"})
  void theFormerTableOfANameDoesNotServeIt(String strategy, boolean isRenamed) {
    create("next", strategy);
    create("t", strategy);
    NetworkPartition cut = isolate();
    cluster.change(new CatalogChange.DropTable("t"));
    if (isRenamed) {
      cluster.change(new CatalogChange.RenameTable("next", "t"));
    } else {
      create("t", strategy);
    }
    put(cluster.client, "t", KEY);
    assertInstanceOf(Reply.Failed.class, get(Level.session()));
    assertInstanceOf(Reply.Failed.class, scan());
    assertInstanceOf(Reply.Read.class, get(Level.session().orElse(Level.eventual())));
    cluster.heal(cut);
    assertNotNull(assertInstanceOf(Reply.Read.class, get(Level.session())).item());
  }

  @ParameterizedTest
  @ValueSource(strings = {"consensus", "leaderless", "local"})
  void theFormerTableDoesNotServeItIfItsTokenOmitsTheName(String strategy) {
    create("t", strategy);
    var _ = isolate();
    Reply _ =
        cluster.client.await(new AdminCall(new CatalogChange.DropTable("t"), true, 15 * SECOND));
    create("t", "consensus");
    put(cluster.client, "t", KEY);
    for (int i = 0; i < 8; i++) {
      create("later" + i, "consensus");
      put(cluster.client, "later" + i, KEY);
    }
    assertEquals(0, session.tables().generationOf("t"));
    assertInstanceOf(Reply.Failed.class, get(Level.session()));
    assertInstanceOf(Reply.Failed.class, scan());
  }

  @Test
  void aFollowerServesItAlthoughItHasUsedANewerTable() {
    create("t", "consensus");
    put(cluster.client, "t", KEY);
    var _ = isolate();
    create("newer", "consensus");
    put(cluster.client, "newer", KEY);
    assertNotNull(assertInstanceOf(Reply.Read.class, get(Level.session())).item());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void afterAnOverflowItReadsOnlyWhileAllNodesAreReachable(boolean isSloppy) {
    TableSpec table = isSloppy ? TableSpec.leaderless("t") : TableSpec.multiLeader("t");
    cluster.create(
        table
            .withReplicas(1)
            .withPartitions(1)
            .with(new Quorums(1, 1, isSloppy, ConflictPolicy.SIBLINGS)));
    NetworkPartition cut = isolate();
    put(cluster.client, "t", KEY);
    session =
        new SessionMarks(
            new SessionToken(session.token().stamp(), new LinkedHashMap<>(), true, false));
    put(isolated, "t", Key.of("other"));
    assertInstanceOf(Reply.Failed.class, get(Level.session()));
    assertInstanceOf(Reply.Failed.class, scan());
    cluster.heal(cut);
    assertNotNull(assertInstanceOf(Reply.Read.class, get(Level.session())).item());
    assertEquals(2, assertInstanceOf(Reply.Page.class, scan()).rows().size());
  }
}
