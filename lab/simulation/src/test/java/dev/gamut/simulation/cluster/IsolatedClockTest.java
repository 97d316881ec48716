package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.wire.CatalogChange;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node restarts without a majority, so it cannot correct its wrong clock.
final class IsolatedClockTest {
  private static final NodeId WRONG = new NodeId(1);
  private static final NodeId RIGHT = new NodeId(2);
  private static final Quorums ONE = Quorums.majorities(3).with(3, 1);
  private static final TableSpec SITES =
      TableSpec.multiLeader("t").withReplicas(1).lastWriterWins();
  private static final TableSpec SIBLINGS = TableSpec.leaderless("s").withReplicas(3).with(ONE);
  private static final Duration RETENTION = Duration.ofMinutes(10);

  private final ThreeSites sites = new ThreeSites();
  private final SimulatedApplicationClient wrong = sites.clientOf(WRONG);
  private final SimulatedApplicationClient right = sites.clientOf(RIGHT);
  private final WriteTerms plain = WriteTerms.within(5 * SECOND);
  private final WriteTerms session = plain.in(new SessionMarks(SessionToken.EMPTY));
  private final FeedMirror mirror = new FeedMirror(sites.world);

  @ParameterizedTest
  @ValueSource(longs = {1, -1, 10_000, -10_000})
  void tablesConvergeAndStayWritable(long hoursAhead) {
    List<TableSpec> tables =
        List.of(
            SITES,
            SIBLINGS,
            TableSpec.multiLeader("siblings").withReplicas(1),
            TableSpec.multiLeader("adds").withReplicas(1).addWins(),
            TableSpec.leaderless("latest").withReplicas(3).with(ONE).lastWriterWins(),
            TableSpec.leaderless("sloppy").withReplicas(3).with(ONE.orSloppy()).addWins());
    tables.forEach(this::create);
    create(TableSpec.multiLeader("other").withReplicas(1).lastWriterWins());
    tables.forEach(table -> put(wrong, table.name(), "before", "v", session));
    NetworkPartition cut = restartInIsolation(hoursAhead);
    tables.forEach(table -> put(wrong, table.name(), "k", "isolated", session));
    sites.heal(cut);

    put(right, "other", "k", "v", session);
    for (TableSpec table : tables) {
      String name = table.name();
      assertEquals(List.of("isolated"), values(right, name), name);
      for (SimulatedApplicationClient client : List.of(wrong, right)) {
        put(client, name, "after", "v", session);
        assertCurrent(client, name, "after");
        Condition condition =
            table.strategy().isOfSites()
                ? new Condition.Seen(Context.of(item(client, name)))
                : new Condition.Present();
        ThreeSites.write(client, MigratingCluster.put(name, "k", "healed", condition));
        sites.world.runFor(SECOND);
        assertEquals(List.of("healed"), values(wrong, name), name);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, -1})
  void countersConverge(long hoursAhead) {
    create(TableSpec.multiLeader("t").withReplicas(1).counters());
    Call add = new Call.Update("t", Key.of("k"), Change.add(1), new Condition.Always(), plain);
    NetworkPartition cut = restartInIsolation(hoursAhead);
    ThreeSites.expect(Reply.Written.class, wrong, add);
    sites.heal(cut);
    ThreeSites.expect(Reply.Written.class, wrong, add);
    ThreeSites.expect(Reply.Written.class, right, add);
    assertConverges("3");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlowNodeOrdersAWriteAfterItsUnreachablePast(boolean hasContext) {
    create(SITES);
    NetworkPartition cut = restartInIsolation(-1);
    put(right, "t", "k", "first", session);
    if (hasContext) {
      Condition seen = new Condition.Seen(Context.of(item(right, "t")));
      ThreeSites.write(wrong, MigratingCluster.put("t", "k", "second", seen));
    } else {
      put(wrong, "t", "k", "second", session);
    }
    sites.heal(cut);
    assertConverges("second");
  }

  @Test
  void aPlainWriteReplacesAFutureValueAndOtherKeysKeepTheirOrder() {
    create(SITES);
    replicateFutureWrite("t");
    sites.restart(RIGHT);
    sites.world.runFor(10 * SECOND);
    Item future = item(right, "t", "future");
    put(right, "t", "future", "new", session);
    assertTrue(item(right, "t", "future").time().compareTo(future.time()) > 0);
    NetworkPartition cut = sites.cutFromPeers(RIGHT);
    put(right, "t", "k", "first", session);
    put(right, "t", "k", "second", session);
    sites.world.runFor(2 * SECOND);
    put(wrong, "t", "k", "third", plain);
    sites.heal(cut);
    assertConverges("third");
  }

  @Test
  void aSessionWithAFutureTimestampLosesNoWriteToItsUnreachablePast() {
    create(SITES);
    NetworkPartition cut = restartInIsolation(1);
    put(wrong, "t", "k", "first", session);
    Call second =
        new Call.Put("t", Key.of("k"), Value.text("second"), new Condition.Always(), session);
    boolean isApplied = SimulatedColocatedClient.isApplied(right.await(second));
    sites.heal(cut);
    assertConverges(isApplied ? "second" : "first");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOverflowedSessionWritesAfterAFutureTimestamp(boolean addsWin) {
    create(addsWin ? SITES.addWins() : SITES);
    replicateFutureWrite("t");
    HybridTime future = item(right, "t", "future").time();
    var token = new SessionToken(future, new LinkedHashMap<>(), true, false);
    put(right, "t", "k", "v", plain.in(new SessionMarks(token)));
    assertCurrent(right, "t", "k");
  }

  @Test
  void aFutureTimestampDelaysNoMigration() {
    create(SITES);
    replicateFutureWrite("t");
    for (TableSpec target :
        List.of(TableSpec.leaderless("t").lastWriterWins(), TableSpec.consensus("t"))) {
      sites.convert(target.withReplicas(3).withPartitions(1));
      put(right, "t", "future", target.strategy().name(), session);
      assertEquals(target.strategy().name(), sites.read("t", "future"));
    }
  }

  @Test
  void aFutureTimestampExpiresNoSibling() {
    create(SIBLINGS.withTtl(RETENTION));
    put(right, "s", "k", "old", plain);
    replicateFutureWrite("s");
    put(right, "s", "k", "new", plain);
    assertEquals(List.of("old", "new"), values(right, "s"));
  }

  @Test
  void aFutureTimestampTrimsNoChangeFeed() {
    create(SITES.withChanges(RETENTION));
    ChangePosition start = mirror.catchUp(right, ChangePosition.START);
    put(right, "t", "k", "v", plain);
    replicateFutureWrite("t");
    var _ = mirror.catchUp(right, start);
    assertEquals(Map.of("k", List.of("v"), "future", List.of("v")), mirror.items);
  }

  @Test
  void aFeedEndsWithTheFinalStateAfterAFailoverAmongFutureTimestamps() {
    create(SITES.withChanges(RETENTION));
    replicateFutureWrite("t");
    NetworkPartition cut = sites.cutFromPeers(RIGHT);
    put(right, "t", "future", "old", plain);
    put(wrong, "t", "future", "newer", plain);
    put(wrong, "t", "future", "new", plain);
    ChangePosition saved = mirror.catchUp(wrong, ChangePosition.START);
    var _ = mirror.catchUp(right, saved);
    assertEquals(List.of("old"), mirror.items.get("future"));
    sites.heal(cut);
    var _ = mirror.catchUp(wrong, saved);
    assertEquals(List.of("new"), mirror.items.get("future"));
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, Long.MAX_VALUE, 1L << 60})
  void aForgedTokenDoesNotAdvanceTheClock(long time) {
    create(SITES);
    NetworkPartition _ = restartInIsolation(0);
    HybridTime forged = new HybridTime(time);
    Condition context = new Condition.Seen(new Context(Frontier.EMPTY, forged));
    for (SimulatedApplicationClient client : List.of(wrong, right)) {
      var marks = new SessionMarks(new SessionToken(forged, new LinkedHashMap<>(), true, false));
      var _ = client.await(MigratingCluster.put("t", "k", "v", context));
      var _ =
          client.await(
              new Call.Put(
                  "t", Key.of("x"), Value.text("v"), new Condition.Always(), plain.in(marks)));
      put(client, "t", "k", "v", plain);
      assertCurrent(client, "t", "k");
    }
  }

  @Test
  void anUnconfirmedClockFollowsNoTokenThatItsPartitionCanRefute() {
    createOn(WRONG, "t", Quorums.majorities(1));
    NetworkPartition _ = restartInIsolation(0);
    put(wrong, "t", "k", "v", plain);
    Dot unknown = new Dot(item(wrong, "t").single().dot().origin(), 1L << 30);
    Context altered = new Context(Frontier.of(unknown), new HybridTime(1L << 60));
    var _ = wrong.await(MigratingCluster.put("t", "k", "v", new Condition.Seen(altered)));
    put(wrong, "t", "k", "v", plain);
    assertCurrent(wrong, "t", "k");
  }

  @Test
  void aHandoffNodeServesASessionWhoseFutureTimestampIsFromAnotherTable() {
    create(SITES);
    createOn(WRONG, "s", Quorums.majorities(1).orSloppy());
    NodeId handoff = sites.table("s").partitions().getFirst().peers().fallbacks().getFirst();
    SimulatedApplicationClient client = sites.clientOf(handoff);
    put(client, "s", "k", "old", plain);
    replicateFutureWrite("t");
    put(client, "t", "future", "v", session);
    NetworkPartition cut = sites.cutFromPeers(handoff);
    sites.world.runFor(10 * SECOND);
    put(client, "s", "k", "first", session);
    put(client, "s", "k", "second", session);
    sites.heal(cut);
    assertEquals(List.of("second"), values(wrong, "s"));
    assertTrue(item(wrong, "s").time().millis() < sites.world.wallMillis());
  }

  private void createOn(NodeId node, String table, Quorums quorums) {
    create(TableSpec.leaderless(table).withReplicas(1).with(quorums).lastWriterWins());
    PartitionDescriptor partition = sites.table(table).partitions().getFirst();
    NodeId from = partition.replicas().getFirst();
    if (!from.equals(node)) {
      sites.change(new CatalogChange.MoveReplica(partition.id(), from, node, false));
      sites.world.runFor(15 * SECOND);
    }
  }

  private void assertCurrent(SimulatedApplicationClient client, String table, String key) {
    long aheadMillis = item(client, table, key).time().millis() - sites.world.wallMillis();
    assertEquals(0, aheadMillis / 1_000, table);
  }

  private void assertConverges(String value) {
    sites.world.runFor(SECOND);
    assertEquals(List.of(value), values(wrong, "t"));
    assertEquals(List.of(value), values(right, "t"));
  }

  private void create(TableSpec table) {
    sites.create(table.withPartitions(1));
    sites.world.runFor(3 * SECOND);
  }

  private NetworkPartition restartInIsolation(long hoursAhead) {
    NetworkPartition cut = sites.isolate(WRONG, wrong);
    sites.machine(WRONG).setClock(Duration.ofHours(hoursAhead).toMillis());
    sites.restart(WRONG);
    sites.world.runFor(10 * SECOND);
    // The client discovers its broken connection here, so that no write becomes a retry.
    var _ = wrong.await(get("t", "k"));
    return cut;
  }

  private void replicateFutureWrite(String table) {
    NetworkPartition cut = restartInIsolation(1);
    put(wrong, table, "future", "v", plain);
    sites.heal(cut);
  }

  private static void put(
      SimulatedApplicationClient client, String table, String key, String text, WriteTerms terms) {
    ThreeSites.write(
        client, new Call.Put(table, Key.of(key), Value.text(text), new Condition.Always(), terms));
  }

  private static Call get(String table, String key) {
    return new Call.Get(table, Key.of(key), new ReadTerms(Level.eventual(), false, 5 * SECOND));
  }

  private static Item item(SimulatedApplicationClient client, String table) {
    return item(client, table, "k");
  }

  private static Item item(SimulatedApplicationClient client, String table, String key) {
    Reply.Read read = ThreeSites.expect(Reply.Read.class, client, get(table, key));
    return Objects.requireNonNullElse(read.item(), Item.NOTHING);
  }

  private static List<String> values(SimulatedApplicationClient client, String table) {
    return item(client, table).siblings().stream().map(each -> each.value().asText()).toList();
  }
}
