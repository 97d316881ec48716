package dev.gamut.integration;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Row;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Context;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Documents are found by their fields, under every strategy.
@GamutCluster(nodes = 3, shared = true)
@Timeout(value = 120, unit = TimeUnit.SECONDS)
@Tag("slow")
final class IndexesTest {

  private static List<TableSpec> specs(String name) {
    return List.of(
        TableSpec.consensus(name + "-raft"),
        TableSpec.consensus(name + "-range").byRange("h", "p"),
        TableSpec.singleLeader(name + "-led").with(Acknowledgement.ASYNC),
        TableSpec.leaderless(name + "-leaderless"),
        TableSpec.local(name + "-local"));
  }

  private static List<String> found(Iterable<Row> rows) {
    List<String> keys = new java.util.ArrayList<>();
    rows.forEach(row -> keys.add(row.keyText()));
    keys.sort(null);
    return keys;
  }

  /// A query of a leaderless table reads one replica, which may be behind.
  private static void assertFinds(List<String> wanted, Iterable<Row> query) {
    Await.equal(wanted, () -> found(query));
  }

  @Test
  void whatIsWrittenBeforeAndAfterAnIndexIsFound(Gamut gamut) {
    for (TableSpec spec : specs("found")) {
      Table cities = gamut.openTable(spec);
      cities.putJson("bern", "{\"country\": \"CH\", \"people\": 134000, \"tags\": [\"capital\"]}");
      cities.putJson("oslo", "{\"country\": \"NO\", \"people\": 700000, \"tags\": [\"port\"]}");
      cities.put("note", "no document");
      cities.createIndex("by-country", "country");
      cities.createIndex("by-people", "people");
      cities.createIndex("by-tag-and-country", "tags", "country");
      cities.putJson("thun", "{\"country\": \"CH\", \"people\": 43000}");
      assertFinds(List.of("bern", "thun"), cities.query("by-country").equalTo("CH"));
      assertFinds(List.of("bern", "oslo"), cities.query("by-people").from(100_000));
      assertFinds(List.of("bern"), cities.query("by-people").from(100_000).to(134_000.5));
      assertFinds(List.of("oslo"), cities.query("by-tag-and-country").equalTo("port"));
      assertFinds(List.of("bern"), cities.query("by-tag-and-country").equalTo("capital", "CH"));
      Context seen = cities.get("thun").context();
      cities.putJson("thun", "{\"country\": \"XX\"}", WriteOptions.seen(seen));
      cities.delete("oslo");
      assertFinds(List.of("bern"), cities.query("by-country").equalTo("CH"));
      assertFinds(List.of("bern", "thun"), cities.query("by-country"));
      cities.dropIndex("by-country");
      assertThrows(
          GamutException.NoSuchIndexException.class,
          () -> cities.query("by-country").iterator().hasNext());
    }
  }

  @Test
  void documentsComeInTheOrderOfTheIndexFromAllPartitions(Gamut gamut) {
    Table numbers = gamut.openTable(TableSpec.consensus("sorted").withPartitions(16));
    Map<Key, Value> values = new LinkedHashMap<>();
    for (int i = 0; i < 500; i++) {
      values.put(Key.of("k" + i), Value.document("{\"n\": " + (i * 7919 % 500) + "}"));
    }
    numbers.putAll(values, WriteOptions.DEFAULT);
    numbers.createIndex("by-n", "n");
    List<String> all = numbers.query("by-n").stream().map(Row::text).toList();
    for (int i = 0; i < 500; i++) {
      assertEquals("{\"n\": " + i + "}", all.get(i));
    }
    List<String> few = numbers.query("by-n").from(100).limit(3).stream().map(Row::text).toList();
    assertEquals(List.of("{\"n\": 100}", "{\"n\": 101}", "{\"n\": 102}"), few);
  }

  /// Each has far more entries than one page of a query looks at.
  @Test
  void documentsWithLongListsComeOnce(Gamut gamut) {
    for (TableSpec spec : List.of(TableSpec.consensus("lists"), TableSpec.leaderless("bags"))) {
      Table lists = gamut.openTable(spec.withPartitions(1));
      lists.createIndex("by-n", "n");
      String numbers = IntStream.range(0, 900).mapToObj(i -> "" + i).collect(joining(","));
      List<String> keys = IntStream.range(10, 30).mapToObj(i -> "k" + i).toList();
      keys.forEach(key -> lists.putJson(key, "{\"n\": [" + numbers + "]}"));
      assertFinds(keys, lists.query("by-n"));
      assertFinds(keys, lists.query("by-n").from(7));
      assertFinds(keys, lists.query("by-n").equalTo(899));
      lists.putJson("k10", "{\"n\": [5, 950]}", WriteOptions.seen(lists.get("k10").context()));
      assertFinds(keys, lists.query("by-n").from(5));
      assertFinds(List.of("k10"), lists.query("by-n").from(900));
    }
  }

  @Test
  void concurrentValuesAreFoundEach(Gamut gamut) {
    Table bags = gamut.openTable(TableSpec.leaderless("siblings"));
    bags.createIndex("by-owner", "owner");
    bags.putJson("b", "{\"owner\": \"ann\"}");
    bags.putJson("b", "{\"owner\": \"bob\"}");
    assertFinds(List.of("b"), bags.query("by-owner").equalTo("ann"));
    assertFinds(List.of("b"), bags.query("by-owner").equalTo("bob"));
    assertFinds(List.of("b"), bags.query("by-owner"));
  }

  @Test
  void whatCannotBeAskedIsRefusedWithItsReason(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.consensus("refusals"));
    table.createIndex("by-a", "a");
    assertThrows(
        GamutException.IndexExistsException.class, () -> table.createIndex("by-a", "other"));
    assertThrows(GamutException.NoSuchIndexException.class, () -> table.dropIndex("by-b"));
    assertThrows(IllegalArgumentException.class, () -> table.query("by-a").equalTo(new Object()));
    GamutException tooMany =
        assertThrows(
            GamutException.BadRequestException.class,
            () -> table.query("by-a").equalTo(1, 2).iterator().hasNext());
    assertTrue(String.valueOf(tooMany.getMessage()).contains("one field, a"), tooMany.toString());
  }

  @Test
  void itemsAreGoneWhenTheirTimeIsUp(Gamut gamut) {
    WriteOptions soon = WriteOptions.expiringAfter(Duration.ofMillis(700)).withReceipt();
    ReadOptions receipt = ReadOptions.DEFAULT.withReceipt();
    for (TableSpec spec : specs("expiring")) {
      Table sessions = gamut.openTable(spec.withTtl(Duration.ofHours(1)));
      sessions.createIndex("by-user", "user");
      sessions.putJson("short", "{\"user\": 1}", soon);
      sessions.putJson("long", "{\"user\": 1}");
      sessions.putJson("ever", "{\"user\": 1}", WriteOptions.expiringAfter(Duration.ZERO));
      long left = sessions.get(Key.of("long"), receipt).receipt().orElseThrow().expiresInMillis();
      assertTrue(left > 3_500_000 && left <= 3_600_000, spec.name() + " " + left);
      assertEquals(
          0, sessions.get(Key.of("ever"), receipt).receipt().orElseThrow().expiresInMillis());
      while (sessions.get("short").item().isPresent()) {
        Thread.onSpinWait();
      }
      assertFinds(List.of("ever", "long"), sessions.query("by-user").equalTo(1));
      Await.scanned(spec, List.of("ever", "long"), () -> found(sessions.scan()));
      assertTrue(sessions.put("short", "again", WriteOptions.ifAbsent()).isApplied(), spec.name());
    }
  }

  @Test
  void anUpdateLeavesTheTimeThatAnItemHas(Gamut gamut) {
    for (TableSpec spec : specs("updated")) {
      Table sessions = gamut.openTable(spec.withTtl(Duration.ofHours(1)));
      sessions.put("ever", "a", WriteOptions.expiringAfter(Duration.ZERO));
      sessions.put("short", "a", WriteOptions.expiringAfter(Duration.ofMinutes(10)));
      sessions.put("table", "a");
      for (String key : List.of("ever", "short", "table")) {
        sessions.update(key, value -> Value.text(value.asText() + "b"));
        sessions.update(key, value -> value);
        assertEquals("ab", sessions.get(key).text().orElseThrow());
      }
      assertEquals(0, left(sessions, "ever"), spec.name());
      assertBetween(590_000, 600_000, left(sessions, "short"));
      assertBetween(3_590_000, 3_600_000, left(sessions, "table"));
      sessions.update("ever", value -> value.expiringAfter(Duration.ofMinutes(5)));
      assertBetween(290_000, 300_000, left(sessions, "ever"));
    }
  }

  private static long left(Table table, String key) {
    ReadResult found = table.get(Key.of(key), ReadOptions.DEFAULT.withReceipt());
    return found.receipt().orElseThrow().expiresInMillis();
  }

  private static void assertBetween(long least, long most, long found) {
    assertTrue(found > least && found <= most, "" + found);
  }
}
