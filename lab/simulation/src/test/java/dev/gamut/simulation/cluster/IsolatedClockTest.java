package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Quorums;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.NetworkPartition;
import java.time.Duration;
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
  private final ProgramClient wrong = sites.clientOf(WRONG);
  private final ProgramClient right = sites.clientOf(RIGHT);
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
      for (ProgramClient client : List.of(wrong, right)) {
        put(client, name, "after", "v", session);
        Condition condition =
            table.equals(SITES)
                ? new Condition.Seen(Context.of(item(client, name)))
                : new Condition.Present();
        ThreeSites.write(client, ConvertingCluster.put(name, "k", "healed", condition));
        sites.world.runFor(SECOND);
        assertEquals(List.of("healed"), values(wrong, name), name);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, -1})
  void aSessionWritesInOrderOnBothSidesOfThePartition(long hoursAhead) {
    create(SITES);
    NetworkPartition cut = restartInIsolation(hoursAhead);
    put(hoursAhead > 0 ? wrong : right, "t", "k", "first", session);
    put(hoursAhead > 0 ? right : wrong, "t", "k", "second", session);
    sites.heal(cut);
    assertEquals(List.of("second"), values(wrong, "t"));
    assertEquals(List.of("second"), values(right, "t"));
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
    put(right, "t", "k", "old", session);
    put(wrong, "t", "k", "new", session);
    ChangePosition saved = mirror.catchUp(wrong, ChangePosition.START);
    var _ = mirror.catchUp(right, saved);
    assertEquals(List.of("old"), mirror.items.get("k"));
    sites.heal(cut);
    var _ = mirror.catchUp(wrong, saved);
    assertEquals(List.of("new"), mirror.items.get("k"));
  }

  @Test
  void aForgedContextDoesNotAdvanceTheClock() {
    create(SITES);
    Condition forged = new Condition.Seen(new Context(Frontier.EMPTY, new HybridTime(-1)));
    assertFalse(NodeClient.isApplied(right.await(ConvertingCluster.put("t", "k", "v", forged))));
    put(right, "t", "k", "v", plain);
    assertEquals(0, (item(right, "t").time().millis() - sites.world.wallMillis()) / 1_000);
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
    var _ = wrong.await(get("t"));
    return cut;
  }

  private void replicateFutureWrite(String table) {
    NetworkPartition cut = restartInIsolation(1);
    put(wrong, table, "future", "v", plain);
    sites.heal(cut);
  }

  private static void put(
      ProgramClient client, String table, String key, String text, WriteTerms terms) {
    ThreeSites.write(
        client, new Call.Put(table, Key.of(key), Value.text(text), new Condition.Always(), terms));
  }

  private static Call get(String table) {
    return new Call.Get(table, Key.of("k"), new ReadTerms(Level.eventual(), false, 5 * SECOND));
  }

  private static Item item(ProgramClient client, String table) {
    Reply.Read read = ThreeSites.expect(Reply.Read.class, client, get(table));
    return Objects.requireNonNullElse(read.item(), Item.NOTHING);
  }

  private static List<String> values(ProgramClient client, String table) {
    return item(client, table).siblings().stream().map(each -> each.value().asText()).toList();
  }
}
