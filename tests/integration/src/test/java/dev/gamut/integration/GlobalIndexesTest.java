package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.client.Documents;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Query;
import dev.gamut.client.Row;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Indexes with partitions of their own.
@GamutCluster(nodes = 3, http = true, shared = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class GlobalIndexesTest {
  record Order(String customer, String day, int price) {}

  private static Table table(Gamut gamut, String name) {
    return gamut.openTable(TableSpec.consensus(name).withChanges(Duration.ofDays(1)));
  }

  private static List<String> keys(Query<Row> query) {
    return query.stream().map(Row::keyText).sorted().toList();
  }

  /// Waits until queries read the index instead of the table.
  private static void awaitBuild(Gamut gamut, String table, String index) {
    Call query =
        new Call.Query(
            table,
            IndexRange.equalTo(index, List.of(0)),
            PageRequest.first(1),
            ReadTerms.within(TimeUnit.SECONDS.toNanos(60)));
    Reply.Queried page;
    do {
      page = assertInstanceOf(Reply.Queried.class, gamut.call(query));
    } while (page.reads().isEmpty());
  }

  /// What was there before the index is found, and so is what comes later.
  @Test
  void documentsAreFoundByAFieldAndThenByRanges(Gamut gamut) {
    Table table = table(gamut, "orders");
    Documents<Order> orders = table.as(Order.class);
    for (int i = 0; i < 300; i++) {
      orders.put("o" + i, new Order("c" + i % 10, "2026-12-" + (10 + i / 20), i));
    }
    table.openIndex(IndexSpec.global("by-customer", "customer", "day"));
    awaitBuild(gamut, "orders", "by-customer");
    assertEquals(30, keys(table.query("by-customer").equalTo("c3")).size());
    assertEquals(
        List.of("o43", "o53", "o63", "o73"),
        keys(table.query("by-customer").equalTo("c3").from("2026-12-12").to("2026-12-14")));

    Table mine = gamut.session().table("orders");
    for (int i = 0; i < 20; i++) {
      mine.as(Order.class).put("o43", new Order("d" + i, "2026-12-12", 1));
      assertEquals(List.of("o43"), keys(mine.query("by-customer").equalTo("d" + i)));
    }
    mine.delete("o43");
    assertEquals(List.of(), keys(mine.query("by-customer").equalTo("d19")));
    assertEquals(29, keys(mine.query("by-customer").equalTo("c3")).size());
    assertThrows(GamutException.class, () -> keys(table.query("by-customer")));
    assertThrows(GamutException.class, () -> gamut.table("orders.by-customer").put("a", "b"));
    assertThrows(GamutException.class, () -> table.alter(spec -> spec.withChanges(Duration.ZERO)));

    table.dropIndex("by-customer");
    assertThrows(GamutException.class, () -> keys(table.query("by-customer").equalTo("c3")));
    assertTrue(gamut.tables().stream().noneMatch(each -> each.name().startsWith("orders.")));
  }

  /// Changes are kept for less time than it takes to read all documents.
  @Test
  void anIndexIsBuiltWhileItsTableIsWritten(Gamut gamut) throws InterruptedException {
    Table table = gamut.openTable(TableSpec.consensus("busy").withChanges(Duration.ofSeconds(2)));
    for (int from = 0; from < 3_000; from += 1_000) {
      Map<Key, Value> documents = new HashMap<>();
      for (int i = from; i < from + 1_000; i++) {
        documents.put(Key.of("d" + i), Value.document("{\"kind\": " + i % 10 + "}"));
      }
      table.putAll(documents, WriteOptions.DEFAULT);
    }
    AtomicBoolean isDone = new AtomicBoolean();
    Thread writer =
        Thread.ofVirtual()
            .start(
                () -> {
                  for (int i = 0; !isDone.get(); i++) {
                    table.put(
                        Key.of("w" + i % 50), Value.document("{\"kind\": " + (10 + i % 7) + "}"));
                  }
                });
    table.openIndex(IndexSpec.global("by-kind", "kind"));
    awaitBuild(gamut, "busy", "by-kind");
    Table patient = table.within(Duration.ofSeconds(60));
    assertEquals(300, keys(patient.query("by-kind").equalTo(3)).size());
    isDone.set(true);
    writer.join();
  }

  /// Whoever wrote the old one may still be at it.
  @Test
  void anIndexThatIsMadeAnewHasAllDocuments(Gamut gamut) {
    Table table = table(gamut, "anew");
    for (int i = 0; i < 50; i++) {
      table.put(Key.of("d" + i), Value.document("{\"kind\": 1, \"city\": 1}"));
    }
    for (int i = 0; i < 4; i++) {
      table.openIndex(IndexSpec.global("by", i % 2 == 0 ? "kind" : "city"));
      awaitBuild(gamut, "anew", "by");
      assertEquals(50, keys(table.within(Duration.ofSeconds(30)).query("by").equalTo(1)).size());
      table.dropIndex("by");
    }
  }

  @Test
  void aTableThatKeepsNoChangesCannotHaveOne(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.consensus("feedless"));
    GamutException refused =
        assertThrows(GamutException.class, () -> table.openIndex(IndexSpec.global("by-x", "x")));
    assertTrue(
        refused.toString().contains("gamut table alter feedless --changes"), refused.toString());
  }

  /// A page ends when it is large, and the next one goes on behind it.
  @Test
  void largeDocumentsComeInSmallPages(Gamut gamut) {
    Table table = table(gamut, "scans");
    table.openIndex(IndexSpec.global("by-kind", "kind"));
    String pages = "x".repeat(100_000);
    Table mine = gamut.session().table("scans");
    for (int i = 0; i < 40; i++) {
      mine.put(
          Key.of("s" + i),
          Value.document("{\"kind\": " + (i % 2 - 1) + ", \"pages\": \"" + pages + "\"}"));
    }
    assertEquals(20, Set.copyOf(keys(mine.query("by-kind").equalTo(-1))).size());
    assertEquals(20, keys(mine.query("by-kind").equalTo(-1)).size());
    assertThrows(GamutException.class, () -> keys(mine.query("by-kind").to(0)));
  }

  @Test
  void aSessionFindsWhatItsTransactionsWrote(EmbeddedCluster cluster, Gamut gamut)
      throws Exception {
    table(gamut, "pairs").openIndex(IndexSpec.global("by-pair", "pair"));
    String root = "http://" + cluster.httpAddresses().getFirst() + "/v1/";
    String item = "{\"table\": \"pairs\", \"key\": \"%s\", \"document\": {\"pair\": %d}}";
    for (int i = 0; i < 20; i++) {
      String items = Text.format(item, "a", i) + ", " + Text.format(item, "b", i);
      String body = "{\"items\": [" + items + "]}";
      var written = HttpCalls.send("POST", root + "transactions", body, "gamut-session", "new");
      assertEquals(200, written.statusCode(), written.body());
      String session = written.headers().firstValue("gamut-session").orElseThrow();
      String query = root + "tables/pairs/indexes/by-pair/items?equal=" + i;
      var found = HttpCalls.send("GET", query, "", "gamut-session", session);
      assertTrue(found.body().contains("\"key\":\"a\""), found.body());
      assertTrue(found.body().contains("\"key\":\"b\""), found.body());
    }
  }
}
