package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import dev.gamut.client.PerItem;
import dev.gamut.client.Query;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.testkit.GamutCluster;
import dev.gamut.testkit.NewTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Sort key ranges, descending order, filters, projections and counts of scans and queries.
@GamutCluster
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class SelectiveReadsTest {
  private static final Filter THIRD = Filter.eq("third", 0);

  private static void fill(Table table, int count) {
    Map<Key, Value> values = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      values.put(
          Key.of("k" + i % 4, Text.format("%05d", i)),
          Value.document(
              Text.format(
                  "{\"n\":%d,\"third\":%d,\"all\":1,\"tags\":[%d,%d]}", i, i % 3, i % 5, i % 7)));
      if (values.size() == 1_000 || i == count - 1) {
        table.putAll(values, WriteOptions.DEFAULT).forEach(PerItem::get);
        values.clear();
      }
    }
  }

  private static List<Integer> numbers(Stream<Row> rows) {
    return rows.map(row -> Integer.valueOf(row.sortKeyText())).toList();
  }

  private static List<Integer> paged(
      Supplier<Scan.Page<Row>> first, Function<String, Scan.Page<Row>> next) {
    Scan.Page<Row> page = first.get();
    List<Row> rows = new ArrayList<>(page.items());
    while (page.next().isPresent()) {
      page = next.apply(page.next().get());
      rows.addAll(page.items());
    }
    return numbers(rows.stream());
  }

  private static List<Integer> paged(Scan<Row> scan) {
    return paged(() -> scan.page(7), token -> scan.page(7, token));
  }

  private static List<Integer> paged(Query<Row> query) {
    return paged(() -> query.page(7), token -> query.page(7, token));
  }

  private static void check(Scan<Row> scan) {
    List<Integer> all = numbers(scan.stream());
    List<Integer> thirds = all.stream().filter(n -> n % 3 == 0).toList();
    assertTrue(thirds.size() > 7);
    assertEquals(all.reversed(), paged(scan.descending()));
    assertEquals(thirds, paged(scan.where(THIRD)));
    assertEquals(thirds.reversed(), paged(scan.descending().where(THIRD).select("n")));
    assertEquals(thirds.subList(0, 5), numbers(scan.where(THIRD).limit(5).stream()));
    assertEquals(all.size(), scan.count());
    assertEquals(thirds.size(), scan.where(THIRD).count());
    assertEquals(4, scan.where(THIRD).limit(4).count());
    Row first = scan.where(THIRD).select("n").iterator().next();
    assertEquals("{\"n\":" + thirds.getFirst() + "}", first.text());
    String token = scan.where(THIRD).page(1).next().orElseThrow();
    for (Scan<Row> other : List.of(scan, scan.where(THIRD).descending())) {
      assertThrows(GamutException.BadRequestException.class, () -> other.page(1, token));
    }
  }

  private static void check(Query<Row> query) {
    List<Integer> all = numbers(query.stream());
    List<Integer> thirds = all.stream().filter(n -> n % 3 == 0).toList();
    assertTrue(thirds.size() > 7);
    assertEquals(all, paged(query));
    assertEquals(all.reversed(), paged(query.descending()));
    assertEquals(thirds, paged(query.where(THIRD)));
    assertEquals(thirds.reversed(), paged(query.descending().where(THIRD).select("n")));
    assertEquals(thirds.size(), query.where(THIRD).count());
    Row first = query.where(THIRD).select("n").iterator().next();
    assertEquals("{\"n\":" + thirds.getFirst() + "}", first.text());
    String token = query.where(THIRD).page(1).next().orElseThrow();
    for (Query<Row> other : List.of(query, query.where(THIRD).descending())) {
      assertThrows(GamutException.BadRequestException.class, () -> other.page(1, token));
    }
  }

  @Test
  void everyStrategyReversesFiltersAndCounts(
      @NewTable(
              partitionBy = PartitionBy.RANGE,
              splitAt = {"k1", "k3"})
          Table consensus,
      @NewTable(strategy = StrategyKind.LEADERLESS, partitionBy = PartitionBy.RANGE, splitAt = "k2")
          Table leaderless,
      @NewTable(strategy = StrategyKind.SINGLE_LEADER, partitions = 2) Table singleLeader,
      @NewTable(strategy = StrategyKind.LOCAL) Table local) {
    for (Table table : List.of(consensus, leaderless, singleLeader, local)) {
      fill(table, 200);
      IntStream.range(25, 40).forEach(i -> table.delete(Key.of("k0", Text.format("%05d", 4 * i))));
      table.createIndex("tags", "tags");
      check(table.scan(KeyRange.within("k0")));
      check(table.query("tags").from(2).to(6));
      check(table.query("tags"));
    }
    for (Table table : List.of(consensus, leaderless)) {
      check(table.scan());
      check(table.scan(KeyRange.between("k1", "k3")));
    }
  }

  @Test
  void indexesReturnDocumentsWithTooManyEntriesInBothDirections(Gamut gamut) {
    Table table = gamut.openTable(TableSpec.consensus("overflow").withChanges(Duration.ofHours(1)));
    table.openIndex(IndexSpec.global("global", "all", "tags"));
    table.openIndex(IndexSpec.local("local", "all", "tags"));
    fill(table, 100);
    for (int n : List.of(300, 301, 303)) {
      List<Integer> tags = IntStream.rangeClosed(-5_000, n - 298).boxed().toList();
      String json = Text.format("{\"n\":%d,\"third\":%d,\"all\":1,\"tags\":%s}", n, n % 3, tags);
      table.put(Key.of("large", Integer.toString(n)), Value.document(json));
    }
    for (String index : List.of("local", "global")) {
      Query<Row> query =
          table.query(index).equalTo(1).from(2).with(ReadOptions.DEFAULT.at(Level.linearizable()));
      assertTrue(numbers(query.stream()).containsAll(List.of(300, 301, 303)));
      check(query);
    }
  }

  @Test
  void sortKeyBoundsNarrowARange(Table table) {
    fill(table, 120);
    KeyRange range = KeyRange.within("k0").sortFrom("00008").sortTo("00020");
    assertEquals(List.of(16, 12, 8), numbers(table.scan(range).descending().stream()));
    KeyRange prefixed = KeyRange.within("k0", "0001").sortFrom("00013");
    assertEquals(List.of(16), numbers(table.scan(prefixed).stream()));
    assertEquals(0, table.scan(range.sortFrom("00030")).descending().count());
    assertThrows(IllegalArgumentException.class, () -> KeyRange.all().sortTo("a"));
    assertThrows(GamutException.BadRequestException.class, () -> table.scan().descending().page(1));
  }

  @Test
  void aFilteredPageEndsAfterBoundedWork(@NewTable(partitions = 1) Table table) {
    table.createIndex("n", "n");
    String padding = "x".repeat(200_000);
    for (int i = 0; i < 320; i++) {
      String json = Text.format("{\"n\":%d,\"padding\":\"%s\"}", i, padding);
      table.put(Key.of("k", Text.format("%05d", i)), Value.document(json));
    }
    Scan<Row> scan = table.scan(KeyRange.within("k")).descending().where(Filter.eq("n", 0));
    Query<Row> query = table.query("n").descending().where(Filter.eq("n", 0));
    for (Scan.Page<Row> page : List.of(scan.page(7), query.page(7))) {
      assertTrue(page.items().isEmpty() && page.next().isPresent());
    }
    assertEquals(List.of(0), paged(scan));
    assertEquals(List.of(0), paged(query));
  }
}
