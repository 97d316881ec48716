package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static dev.gamut.simulation.cluster.ThreeSites.expect;
import static dev.gamut.simulation.cluster.ThreeSites.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableOptions;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.simulation.world.NetworkPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An operation ID identifies one write, even where items, tokens or memory no longer list it.
final class ConvergentOperationIdsTest {
  private static final Key KEY = Key.of("k");
  private static final Condition ALWAYS = new Condition.Always();
  private static final WriteTerms TERMS = WriteTerms.within(TIMEOUT_NANOS / 2);
  private static final ReadTerms READ = new ReadTerms(Level.eventual(), false, TIMEOUT_NANOS);
  private static final AttemptAge FIRST = AttemptAge.first(0);
  private static final Call PUT = put("k", "v", TERMS);
  private static final Call DELETE = new Call.Delete("t", KEY, ALWAYS, TERMS);

  private final ThreeSites cluster = new ThreeSites();
  private final List<SimulatedApplicationClient> clients = new ArrayList<>();
  private final SessionMarks session = new SessionMarks(SessionToken.EMPTY);
  private List<NodeId> nodes = List.of();

  private void create(String kind, String policy) {
    Map<String, String> options =
        new TreeMap<>(Map.of("strategy", "leaderless", "conflict", policy));
    options.putAll(
        switch (kind) {
          case "sloppy" -> Map.of("replicas", "1", "sloppy", "true");
          case "one copy" -> Map.of("replicas", "3", "writeQuorum", "1", "readQuorum", "1");
          case "majority" -> Map.of("replicas", "3");
          default -> Map.of("replicas", "1", "strategy", kind);
        });
    cluster.create(TableOptions.create("t", options).withPartitions(1));
    nodes = cluster.table("t").partitions().getFirst().participants();
    for (NodeId node : nodes) {
      clients.add(cluster.clientOf(node));
      write(clients.getLast(), put("other", "v", TERMS));
    }
    cluster.world.runFor(12 * SECOND);
  }

  private static Call put(String key, String value, WriteTerms terms) {
    return new Call.Put("t", Key.of(key), Value.text(value), ALWAYS, terms);
  }

  private static Call numbered(Call write, AttemptAge age) {
    return numbered(write, 9, 2, age);
  }

  private static Call numbered(Call write, long client, long number, AttemptAge age) {
    return new Call.Named(
        write, new OperationId(client, number, 1, HybridTime.ofMillis(1L << 44)), age);
  }

  private NetworkPartition isolate(int node) {
    NetworkPartition cut = cluster.cutFromPeers(nodes.get(node));
    cluster.world.runFor(11 * SECOND);
    return cut;
  }

  /// Leaves about 18 bytes of markers per put.
  private void overwrite(int node, int count) {
    for (int i = 1; i <= count; i++) {
      write(clients.get(node), numbered(put("k", "v" + i, TERMS), (1L << 40) * i, 1L << 50, FIRST));
    }
  }

  private void displaceSessionPuts(int node) {
    for (int i = 1; i <= 16; i++) {
      write(clients.get(node), numbered(put("k" + i, "v", TERMS.in(session)), 10, i, FIRST));
    }
  }

  private Item read(int node, ReadTerms terms) {
    Item item = expect(Reply.Read.class, clients.get(node), new Call.Get("t", KEY, terms)).item();
    return item == null ? Item.NOTHING : item;
  }

  private void assertShows(int node, String... values) {
    assertEquals(
        List.of(values),
        read(node, READ).siblings().stream().map(each -> each.value().asText()).toList());
  }

  private void assertReused(int node, Call write) {
    Reply reply = clients.get(node).await(write);
    assertEquals(
        Failure.Reason.OPERATION_ID_REUSED,
        assertInstanceOf(Reply.Failed.class, reply, reply::toString).failure().reason());
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({"multi-leader", "sloppy", "one copy"})
  void aPutStaysDeletedOnAKeyWithManyMarkers(String kind) {
    create(kind, "add-wins");
    NetworkPartition cut = isolate(0);
    cluster.world.runFor(kind.equals("sloppy") ? 100 * SECOND : SECOND);
    overwrite(0, 600);
    write(clients.get(0), numbered(PUT, AttemptAge.UNKNOWN));
    write(clients.get(0), DELETE);
    write(clients.get(1), numbered(PUT, AttemptAge.UNKNOWN));
    cluster.world.runFor(40 * SECOND);
    cluster.heal(cut);
    assertShows(0);
  }

  @ParameterizedTest
  @CsvSource({"siblings", "last-writer-wins"})
  void aLaggingReplicaAsksAMajorityBeforeAPutWithoutAnAge(String policy) {
    create("majority", policy);
    write(clients.get(0), numbered(put("other", "v", TERMS), 9, 1, AttemptAge.UNKNOWN));
    var _ = cluster.cutFromPeers(nodes.getFirst());
    write(clients.get(1), numbered(PUT, FIRST));
    write(clients.get(1), DELETE);
    var _ = clients.get(0).await(numbered(PUT, AttemptAge.UNKNOWN));
    assertShows(0);
  }

  @ParameterizedTest
  @CsvSource({"1, 600", "0, 40"})
  void aContextReplacesTheRetryOfAPutOnABusyKey(int busyNode, int overwrites) {
    create("multi-leader", "add-wins");
    isolate(0);
    write(clients.get(0), numbered(PUT, FIRST));
    overwrite(busyNode, overwrites);
    Condition seen = new Condition.Seen(Context.of(read(0, READ)));
    write(clients.get(1), new Call.Put("t", KEY, Value.text("later"), seen, TERMS));
    var _ = clients.get(1).await(numbered(PUT, AttemptAge.UNKNOWN));
    assertShows(1, "later");
  }

  @Test
  @Tag("slow")
  void anIsolatedSiteKeepsAcceptingFirstAttempts() {
    create("multi-leader", "add-wins");
    isolate(0);
    overwrite(0, 16_000);
    assertShows(0, "v16000");
  }

  @Test
  void aClientsOwnResendDoesNotRestoreAPutThatTheTokenOmits() {
    create("sloppy", "siblings");
    isolate(0);
    long sentNanos = cluster.world.nowNanos();
    write(clients.get(0), numbered(PUT, WriteName.OWN_CLIENT_MIN, 1, FIRST));
    read(0, READ.in(session));
    displaceSessionPuts(0);
    write(clients.get(1), new Call.Delete("t", KEY, ALWAYS, TERMS.in(session)));
    AttemptAge age = AttemptAge.repeated(cluster.world.nowNanos() - sentNanos);
    var _ = clients.get(1).await(numbered(PUT, WriteName.OWN_CLIENT_MIN, 1, age));
    assertShows(1);
  }

  @Test
  void aRetryThatMissedASessionsDeleteIsRemovedAfterThePartition() {
    create("multi-leader", "siblings");
    List<NetworkPartition> cuts = List.of(isolate(0), isolate(1));
    write(clients.get(0), numbered(put("k", "v", TERMS.in(session)), FIRST));
    displaceSessionPuts(0);
    write(clients.get(2), new Call.Delete("t", KEY, ALWAYS, TERMS.in(session)));
    write(clients.get(1), numbered(PUT, AttemptAge.UNKNOWN));
    cluster.world.runFor(40 * SECOND);
    cuts.forEach(cluster::heal);
    assertShows(1);
  }

  @ParameterizedTest
  @CsvSource({"majority, siblings", "multi-leader, last-writer-wins"})
  void anIdIsRejectedForAnotherKey(String kind, String policy) {
    create(kind, policy);
    write(clients.get(0), numbered(PUT, FIRST));
    cluster.world.runFor(SECOND);
    for (AttemptAge age : List.of(FIRST, AttemptAge.UNKNOWN, AttemptAge.repeated(2 * SECOND))) {
      assertReused(1, numbered(put("another", "v", TERMS), age));
    }
    write(clients.get(1), numbered(PUT, AttemptAge.UNKNOWN));
  }

  @ParameterizedTest
  @CsvSource({"majority, siblings", "multi-leader, last-writer-wins"})
  void aRestartedReplicaRejectsTheIdOfAStoredValue(String kind, String policy) {
    create(kind, policy);
    write(clients.get(0), numbered(PUT, FIRST));
    cluster.world.runFor(SECOND);
    nodes.forEach(cluster::restart);
    cluster.world.runFor(15 * SECOND);
    for (int node = 0; node < 2; node++) {
      assertShows(node, "v");
      assertReused(node, numbered(put("k", "different", TERMS), FIRST));
      assertReused(node, numbered(DELETE, AttemptAge.UNKNOWN));
    }
  }

  @Test
  void aReplicaThatKnowsOnlyTheMarkerOfAPutRejectsItsId() {
    create("one copy", "siblings");
    NetworkPartition cut = isolate(0);
    write(clients.get(1), numbered(PUT, FIRST));
    write(clients.get(1), DELETE);
    cluster.heal(cut);
    assertReused(0, numbered(put("k", "different", TERMS), AttemptAge.repeated(16 * SECOND)));
  }
}
