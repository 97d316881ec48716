package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Session;
import dev.gamut.client.Table;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Levels between linearizable and eventual, on real nodes.
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class SessionTest {
  private static EmbeddedCluster cluster;
  private static Gamut gamut;
  private static Gamut other;

  @BeforeAll
  static void start() {
    cluster = Gamut.embedded(EmbeddedConfig.inMemory().withNodes(3));
    gamut = cluster.client();
    other = Gamut.connect(cluster.addresses().toArray(String[]::new));
    gamut.createTable(TableSpec.consensus("stock").withPartitions(2));
    gamut.createTable(TableSpec.leaderless("carts").withPartitions(2));
    gamut.createTable(TableSpec.local("cache"));
  }

  @AfterAll
  static void stop() {
    other.close();
    cluster.close();
  }

  @Test
  void aSessionSeesItsWritesWhoeverGoesOnWithIt() {
    Session session = gamut.session();
    for (int i = 1; i <= 200; i++) {
      for (String table : new String[] {"stock", "carts", "cache"}) {
        Table written = session.table(table);
        String key = "k" + i % 7;
        written.delete(key);
        written.put(key, "v" + i);
        assertEquals("v" + i, written.get(key).text().orElseThrow(), table);
        Table elsewhere = other.session(session.token()).table(table);
        assertEquals("v" + i, elsewhere.get(key).text().orElseThrow(), table);
      }
    }
    assertTrue(session.token().length() < 1_024);
    assertThrows(IllegalArgumentException.class, () -> gamut.session("x" + session.token()));
  }

  @Test
  void aTransactionBelongsToTheSessionsOfItsTables() {
    List<Session> sessions = List.of(gamut.session(), gamut.session());
    for (int i = 0; i < 50; i++) {
      String value = "v" + i;
      gamut.transaction(
          tx -> {
            tx.in(sessions.getFirst().table("stock")).put("first", Value.text(value));
            tx.in(sessions.getLast().table("stock")).put("second", Value.text(value));
          });
      for (Session session : sessions) {
        assertEquals(
            value,
            other.session(session.token()).table("stock").get("second").text().orElseThrow());
      }
    }
  }

  @Test
  void aReadWithABoundIsSoonAnsweredByFollowers() {
    Table stock = gamut.table("stock");
    stock.put("apples", "3");

    ReadOptions within = ReadOptions.DEFAULT.at(Level.bounded(Duration.ofSeconds(30)));
    Await.until(
        () -> {
          ReadResult found = stock.get("apples", within.withReceipt());
          boolean isBounded = found.receipt().orElseThrow().level() == Level.Kind.BOUNDED;
          // The write is younger than the bound, so a bounded read may miss it.
          if (found.isPresent() || !isBounded) {
            assertEquals("3", found.text().orElseThrow());
          }
          return isBounded && found.isPresent();
        });
  }

  @Test
  void everyLevelWorksOrSaysWhyNot() {
    for (String table : new String[] {"stock", "carts", "cache"}) {
      gamut.table(table).put("a", "1");
      for (String level :
          new String[] {"linearizable", "causal", "session", "bounded=5s", "eventual"}) {
        ReadOptions options = ReadOptions.DEFAULT.at(Level.parse(level)).withReceipt();
        assertTrue(gamut.table(table).get("a", options).receipt().isPresent(), table + " " + level);
      }
    }
  }
}
