package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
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
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A session does not record writes that every replica has. A handoff node lacks these writes, so
/// it must not serve the session's reads.
final class SloppySessionTest {
  private static final Key KEY = Key.of("k");
  private static final TableSpec SLOPPY =
      TableSpec.leaderless("t")
          .withReplicas(2)
          .withPartitions(1)
          .with(new Quorums(1, 1, true, ConflictPolicy.SIBLINGS));

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final SessionMarks session = new SessionMarks(SessionToken.EMPTY);

  private void put(WriteTerms terms) {
    Reply reply =
        cluster.call(new Call.Put("t", KEY, Value.text("v"), new Condition.Always(), terms));
    assertTrue(SimulatedColocatedClient.isApplied(reply), reply::toString);
  }

  private Reply get(Level level) {
    return cluster.call(
        new Call.Get("t", KEY, new ReadTerms(level, true, TIMEOUT_NANOS).in(session)));
  }

  private void assertFindsTheItem() {
    assertNotNull(assertInstanceOf(Reply.Read.class, get(Level.session())).item());
  }

  private void assertSessionReadsNeedAReplica() {
    List<NodeId> replicas = cluster.table("t").partitions().getFirst().replicas();
    replicas.forEach(cluster::stop);
    cluster.world.runFor(10 * SECOND);
    Reply reply = get(Level.session());
    assertFalse(reply instanceof Reply.Read, reply::toString);

    Level weaker = Level.session().orElse(Level.eventual());
    Reply.Read read = assertInstanceOf(Reply.Read.class, get(weaker));
    assertEquals(Level.Kind.EVENTUAL, requireNonNull(read.receipt()).level());

    replicas.forEach(node -> cluster.machine(node).restart());
    cluster.world.runFor(10 * SECOND);
    assertFindsTheItem();
  }

  @Test
  void readsAreMonotonicAfterAnItemThatAllReplicasHave() {
    cluster.create(SLOPPY);
    put(WriteTerms.within(TIMEOUT_NANOS));
    cluster.world.runFor(10 * SECOND);
    assertFindsTheItem();
    assertSessionReadsNeedAReplica();
  }

  @Test
  void aHandoffNodeForwardsSessionReads() {
    cluster.create(SLOPPY);
    put(WriteTerms.within(TIMEOUT_NANOS));
    List<NodeId> replicas = cluster.table("t").partitions().getFirst().replicas();
    cluster
        .world
        .network()
        .partition(
            List.of(cluster.client.machine()), replicas.stream().map(cluster::machine).toList());
    cluster.world.runFor(10 * SECOND);
    ReadTerms terms = new ReadTerms(Level.session(), false, TIMEOUT_NANOS).in(session);
    Reply page =
        cluster.call(
            new Call.Scan("t", new ScanRange.All(), new PageRequest(9, 1_000, null), terms));
    assertEquals(1, assertInstanceOf(Reply.Page.class, page, page::toString).rows().size());
    assertFindsTheItem();
    cluster.stop(replicas.getFirst());
    assertFindsTheItem();
  }

  @Test
  void aSessionReadsItsWritesFromBeforeAConversion() {
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    put(WriteTerms.within(TIMEOUT_NANOS).in(session));
    cluster.convert(SLOPPY);
    cluster.world.runFor(10 * SECOND);
    assertSessionReadsNeedAReplica();
  }
}
