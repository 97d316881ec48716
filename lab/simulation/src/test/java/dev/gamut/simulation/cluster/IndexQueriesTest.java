package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.MessageFormat;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class IndexQueriesTest {
  private static final ReadTerms STRONG = new ReadTerms(Level.linearizable(), false, 10 * SECOND);

  private final ThreeSites sites = new ThreeSites();

  private void create(IndexSpec.Scope scope) {
    sites.create(
        TableSpec.consensus("t")
            .withReplicas(3)
            .withPartitions(2)
            .withChanges(Duration.ofHours(1)));
    sites.change(new CatalogChange.CreateIndex("t", IndexSpec.local("i", "a", "b").with(scope)));
  }

  @ParameterizedTest
  @EnumSource
  void queriesFindValuesBeyondTheEntryLimit(IndexSpec.Scope scope) {
    create(scope);
    put("small2", "2");
    put("small4", "4");
    sites.world.runFor(5 * SECOND);
    assertEquals(List.of("small2", "small4"), query(1, 9, 9, STRONG));
    String filler = "0,".repeat(Limits.INDEX_ENTRY_COUNT_MAX);
    put("large1", filler + "7,1");
    put("large3", filler + "3");
    put("large5", "5," + filler + "6");
    put("large8", filler + "8");
    for (int count : List.of(1, 2, 9)) {
      assertEquals(
          List.of("large1", "small2", "large3", "small4", "large5", "large8"),
          query(1, 9, count, STRONG));
    }
    assertEquals(List.of("large5", "large1"), query(6, 8, 9, STRONG));
    put("large5", "5");
    assertEquals(List.of("large1"), query(6, 8, 9, STRONG));
  }

  @Test
  void aFollowerServesASessionAfterAGlobalQuery() {
    create(IndexSpec.Scope.GLOBAL);
    put("k", "1");
    sites.world.runFor(5 * SECOND);
    ReadTerms session = inNewSession();
    assertEquals(List.of("k"), query(1, 2, 9, session));
    sites.world.runFor(SECOND);
    sites.stop(new NodeId(1));
    sites.stop(new NodeId(2));
    assertNotNull(ThreeSites.expect(Reply.Read.class, sites.client, get(session)).item());
  }

  @Test
  void aSessionObservesADeleteThatTheIndexHasNotCheckpointed() {
    create(IndexSpec.Scope.GLOBAL);
    put("k", "1");
    sites.world.runFor(5 * SECOND);
    NodeId stale = new NodeId(3);
    SimulatedApplicationClient isolated = sites.clientOf(stale);
    NetworkPartition _ = sites.isolate(stale, isolated);
    sites.world.runFor(20 * SECOND);
    sites.workerReplies =
        (call, reply) -> {
          if (call instanceof TableBoundCall(_, Call.Delete _)) {
            var nodes = sites.nodes().stream().map(sites::machine).toList();
            sites.world.network().partition(List.of(sites.copier.machine()), nodes);
          }
          return reply;
        };
    ThreeSites.write(
        sites.client, new Call.Delete("t", Key.of("k"), new Condition.Always(), 10 * SECOND));
    sites.world.runFor(10 * SECOND);
    ReadTerms session = inNewSession();
    assertEquals(List.of(), query(1, 2, 9, session));
    var _ = ThreeSites.expect(Reply.Failed.class, isolated, get(session));
  }

  @Test
  void aBuildRecordsItsHorizonBeforeTheIndexServes() {
    List<Key> written = new ArrayList<>();
    sites.workerReplies =
        (call, reply) -> {
          if (call instanceof TableBoundCall(_, Call.Put put)
              && put.key().partitionKey().equals(IndexRows.STATE.partitionKey())) {
            written.add(put.key());
          }
          return reply;
        };
    create(IndexSpec.Scope.GLOBAL);
    sites.world.runFor(5 * SECOND);
    assertEquals(
        List.of(IndexRows.STATE, IndexRows.HORIZON, IndexRows.STATE), written.subList(0, 3));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aQueryIsCompleteIfARebuildStartsBeforeItReadsTheRows(boolean endsAfterRows) {
    create(IndexSpec.Scope.GLOBAL);
    put("k", "1");
    sites.world.runFor(5 * SECOND);
    SimulatedMachine reader = sites.client.machine();
    long oneWay = SECOND / 20;
    LinkProfile link = new LinkProfile(oneWay, 0, 1L << 30, 1L << 26);
    sites.nodes().forEach(node -> sites.world.network().between(reader, sites.machine(node), link));
    IndexRange range = IndexRange.equalTo("i", List.of("y"));
    Call query = new Call.Query("t", range, PageRequest.first(9), ReadTerms.within(30 * SECOND));
    var _ = sites.call(query);

    List<Reply> replies = new ArrayList<>();
    sites.client.submit(query, replies::add);
    sites.world.runFor(oneWay * 3 / 2);
    long pause = SECOND * 3 / 4;
    reader.pause(pause);
    // The worker clears the index repeatedly, for as long as its changes are gone.
    sites.workerReplies =
        (_, reply) ->
            reply instanceof Reply.PartitionChanges page
                ? new Reply.PartitionChanges(List.of(), page.next(), true, "")
                : reply;
    sites.copier.submit(MigratingCluster.put("t", "wake", "", new Condition.Always()), _ -> {});
    sites.world.runFor(pause + oneWay * 3 / 2);
    if (endsAfterRows) {
      reader.pause(pause);
    } else {
      sites.world.runFor(4 * oneWay);
    }
    sites.workerReplies = (_, reply) -> reply;
    sites.world.runFor(5 * SECOND);
    assertEquals(1, assertInstanceOf(Reply.Queried.class, replies.getFirst()).rows().size());
  }

  @Test
  void anEventualQueryWaitsForAFollowerThatHasTheHeaderButNotTheRows() {
    sites.create(
        TableSpec.consensus("t")
            .withReplicas(3)
            .withPartitions(5)
            .withChanges(Duration.ofHours(1)));
    put("k", "1");
    NodeId stale = new NodeId(3);
    SimulatedApplicationClient reader = sites.clientOf(stale);
    sites.copier.machine().pause(5 * SECOND);
    sites.change(new CatalogChange.CreateIndex("t", IndexSpec.global("i", "a", "b")));
    sites.world.runFor(2 * SECOND);
    NetworkPartition cut = sites.isolate(stale);
    sites.world.runFor(30 * SECOND);
    IndexRange range = IndexRange.equalTo("i", List.of("y"));
    Bytes row = Key.of(requireNonNull(range.firstValue())).encodedKey(PartitionBy.HASH);
    long lagging = sites.table("t.i").locate(row).id().value();
    SimulatedWireFormat format = new SimulatedWireFormat(_ -> null);
    sites
        .world
        .network()
        .dropFrames(
            frame ->
                format.split(MessageFormat.Traffic.PEER, frame).stream()
                    .anyMatch(
                        each ->
                            each.partition() == lagging || each.type().startsWith("Channel16")));
    sites.heal(cut);

    List<Reply> replies = new ArrayList<>();
    ReadTerms terms = new ReadTerms(Level.eventual(), false, 20 * SECOND);
    reader.submit(new Call.Query("t", range, PageRequest.first(9), terms), replies::add);
    sites.world.runFor(5 * SECOND);
    sites.world.network().dropFrames(_ -> false);
    sites.world.runFor(15 * SECOND);
    assertEquals(1, assertInstanceOf(Reply.Queried.class, replies.getFirst()).rows().size());
  }

  @Test
  void strongAndSessionQueriesDoNotWaitForAStoppedWorker() {
    create(IndexSpec.Scope.GLOBAL);
    put("kept", "2");
    put("moved", "3");
    put("removed", "4");
    sites.world.runFor(5 * SECOND);
    assertEquals(List.of("kept", "moved", "removed"), query(1, 8, 9, STRONG));
    sites.copier.machine().pause(600 * SECOND);

    put("moved", "5");
    put("moved", "1");
    put("removed", "9");
    put("k", "6,7");
    put("large", "0,".repeat(Limits.INDEX_ENTRY_COUNT_MAX) + "4");

    for (int count : List.of(1, 9)) {
      assertEquals(List.of("moved", "kept", "large", "k"), query(1, 8, count, STRONG));
    }
    ReadTerms session = inNewSession();
    sites.world.runFor(SECOND);
    assertNotNull(ThreeSites.expect(Reply.Read.class, sites.client, get(session)).item());
    assertEquals(List.of("k"), query(6, 8, 9, session));
  }

  private static ReadTerms inNewSession() {
    SessionToken empty = new SessionToken(HybridTime.ZERO, new LinkedHashMap<>(), false, false);
    return new ReadTerms(Level.session(), false, 10 * SECOND).in(new SessionMarks(empty));
  }

  private static Call get(ReadTerms terms) {
    return new Call.Get("t", Key.of("k"), terms);
  }

  private void put(String key, String elements) {
    Value document = Value.document("{\"a\":[\"x\",\"y\"],\"b\":[" + elements + "]}");
    ThreeSites.write(
        sites.client,
        new Call.Put("t", Key.of(key), document, new Condition.Always(), 10 * SECOND));
  }

  private List<String> query(int from, int to, int count, ReadTerms terms) {
    IndexRange range = IndexRange.between("i", List.of("y"), from, to);
    List<String> keys = new ArrayList<>();
    Bytes token = null;
    do {
      Call call = new Call.Query("t", range, new PageRequest(count, 1 << 16, token), terms);
      Reply.Queried page = ThreeSites.expect(Reply.Queried.class, sites.client, call);
      page.rows().forEach(row -> keys.add(row.key().partitionKey().toUtf8()));
      token = page.resume();
    } while (token != null);
    return keys;
  }
}
