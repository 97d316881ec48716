package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.ConvertingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.WriteTerms;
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
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A node restarts without a majority, so it cannot correct its wrong clock.
final class IsolatedClockTest {
  private static final NodeId WRONG = new NodeId(1);
  private static final NodeId RIGHT = new NodeId(2);
  private static final Quorums ONE = Quorums.majorities(3).with(3, 1);
  private static final TableSpec LATEST =
      TableSpec.leaderless("t").withReplicas(3).with(ONE).lastWriterWins();

  private final ThreeSites sites = new ThreeSites();
  private final ProgramClient wrong = sites.clientOf(WRONG);
  private final ProgramClient right = sites.clientOf(RIGHT);
  private final WriteTerms plain = WriteTerms.within(5 * SECOND);
  private final WriteTerms session = plain.in(new SessionMarks(SessionToken.EMPTY));

  @ParameterizedTest
  @ValueSource(longs = {1, -1, 10_000, -10_000})
  void otherKeysExpireOnTimeAfterHealing(long hoursAhead) {
    create(LATEST.withTtl(Duration.ofSeconds(5)));
    writeInIsolationAndHeal(hoursAhead);
    for (ProgramClient client : List.of(right, wrong)) {
      ThreeSites.write(client, put("k", "v", plain));
      sites.world.runFor(4 * SECOND);
      assertEquals(List.of("v"), values(client));
      sites.world.runFor(2 * SECOND);
      assertEquals(List.of(), values(client));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, -1, 10_000, -10_000})
  void theLastWriteOfAnotherKeyWinsAfterHealing(long hoursAhead) {
    create(LATEST);
    writeInIsolationAndHeal(hoursAhead);
    NetworkPartition cut = sites.cutFromPeers(RIGHT);
    // These would win if the clocks only counted upward from a future timestamp.
    for (int i = 0; i < 5; i++) {
      ThreeSites.write(right, put("k", "earlier", plain));
    }
    sites.world.runFor(10 * SECOND);
    ThreeSites.write(wrong, put("k", "later", plain));
    sites.heal(cut);
    assertEquals(List.of("later"), values(right));
    assertEquals(List.of("later"), values(wrong));
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1})
  void aForgedContextDoesNotAdvanceTheClock(long hoursAhead) {
    create(LATEST);
    ThreeSites.write(wrong, put("k", "before", plain));
    var _ = restartInIsolation(WRONG, wrong, hoursAhead);
    HybridTime future = HybridTime.ofMillis(sites.world.wallMillis() + 3_600_000);
    assertFalse(NodeClient.isApplied(wrong.await(replace(new Context(Frontier.EMPTY, future)))));
    ThreeSites.write(wrong, replace(Context.of(item(wrong))));
    assertTrue(item(wrong).time().millis() < sites.world.wallMillis() + 1_000);
  }

  @ParameterizedTest
  @ValueSource(longs = {0, -1})
  void aSessionDoesNotSpreadAFutureTimestamp(long hoursAhead) {
    create(LATEST);
    ThreeSites.write(wrong, put("k", "before", plain));
    ThreeSites.write(right, put("k", "before", plain));
    var _ = restartInIsolation(WRONG, wrong, 1);
    ThreeSites.write(wrong, put("isolated", "v", session));
    var _ = restartInIsolation(RIGHT, right, hoursAhead);
    var _ = right.await(put("other", "v", session));
    ThreeSites.write(right, put("k", "after", plain));
    assertTrue(item(right).time().millis() < sites.world.wallMillis() + 1_000);
  }

  private void create(TableSpec table) {
    sites.create(table.withPartitions(1));
    sites.world.runFor(3 * SECOND);
  }

  private NetworkPartition restartInIsolation(NodeId node, ProgramClient client, long hoursAhead) {
    NetworkPartition cut = sites.isolate(node, client);
    sites.machine(node).setClock(Duration.ofHours(hoursAhead).toMillis());
    sites.restart(node);
    sites.world.runFor(10 * SECOND);
    // The client discovers its broken connection here, so that no write becomes a retry.
    var _ = item(client);
    return cut;
  }

  private void writeInIsolationAndHeal(long hoursAhead) {
    ThreeSites.write(wrong, put("before", "v", session));
    NetworkPartition cut = restartInIsolation(WRONG, wrong, hoursAhead);
    ThreeSites.write(wrong, put("isolated", "v", session));
    sites.heal(cut);
  }

  private static Call put(String key, String text, WriteTerms terms) {
    return new Call.Put("t", Key.of(key), Value.text(text), new Condition.Always(), terms);
  }

  private static Call replace(Context context) {
    return ConvertingCluster.put("t", "k", "v", new Condition.Seen(context));
  }

  private static Item item(ProgramClient client) {
    Call get = new Call.Get("t", Key.of("k"), new ReadTerms(Level.eventual(), false, 5 * SECOND));
    Reply.Read read = ThreeSites.expect(Reply.Read.class, client, get);
    return Objects.requireNonNullElse(read.item(), Item.NOTHING);
  }

  private static List<String> values(ProgramClient client) {
    return item(client).live().stream().map(each -> each.value().asText()).toList();
  }
}
