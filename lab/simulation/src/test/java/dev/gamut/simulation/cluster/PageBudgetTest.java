package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.model.Condition;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Limits;
import dev.gamut.model.Projection;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Selection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/// A read that filters, counts or projects must complete page by page, even if the whole range
/// takes longer than the timeout.
final class PageBudgetTest {
  private static final ReadTerms TERMS = new ReadTerms(Level.OF_TABLE, false, SECOND);
  private static final TableSpec TABLE =
      TableSpec.consensus("t").withReplicas(1).withChanges(Duration.ofHours(1));

  private final MigratingCluster cluster = new MigratingCluster(3);
  private List<String> keys = List.of();
  private int pageSize = Limits.PAGE_SIZE_MAX;

  @Test
  void aScanOfManyPartitionsRespondsBeforeItsDeadline() {
    String[] points = IntStream.range(101, 130).mapToObj(i -> "k" + i + "0").toArray(String[]::new);
    fill(TABLE.byRange(points), 300, 0);
    check(page -> new Call.Scan("t", new ScanRange.All(), page, TERMS));
  }

  @Test
  void aScanAndALocalQueryOfLargeDocumentsComplete() {
    fill(TABLE.byRange("k1040"), 60, 4_000, IndexSpec.local("by", "all", "n"));
    pageSize = 4_000;
    check(page -> new Call.Query("t", IndexRange.equalTo("by", List.of(1)), page, TERMS));
    check(page -> new Call.Scan("t", new ScanRange.All(), page, TERMS));
  }

  @Test
  void aGlobalQueryOfManyDocumentsCompletes() {
    fill(TABLE.withPartitions(1), 600, 0, IndexSpec.global("by", "all", "n"));
    Function<PageRequest, Call.ItemRead> query =
        page -> new Call.Query("t", IndexRange.equalTo("by", List.of(1)), page, TERMS);
    check(query);
    assertEquals(keys, readAll(query, Selection.ALL));
    assertEquals(keys.reversed(), readAll(query, Selection.ALL.descending()));
  }

  private void fill(TableSpec table, int count, int size, IndexSpec... indexes) {
    cluster.create(table);
    for (IndexSpec index : indexes) {
      cluster.change(new CatalogChange.CreateIndex("t", index));
    }
    keys = IntStream.range(1000, 1000 + count).mapToObj(i -> "k" + i).toList();
    for (String key : keys) {
      Value value =
          Value.document("{\"all\":1,\"n\":\"" + key + "\",\"rest\":\"" + "x".repeat(size) + "\"}");
      ThreeSites.write(
          cluster.client,
          new Call.Put("t", Key.of(key), value, new Condition.Always(), TIMEOUT_NANOS));
    }
    cluster.world.runFor(15 * SECOND);
    cluster.setRoundTrip(SECOND / 16);
  }

  private void check(Function<PageRequest, Call.ItemRead> read) {
    List<String> few = List.of(keys.get(1), keys.get(keys.size() - 2));
    List<Executable> checks = new ArrayList<>();
    for (Selection order : List.of(Selection.ALL, Selection.ALL.descending())) {
      for (Selection selection :
          List.of(
              order.where(Filter.in("n", few)),
              order.counting(),
              order.where(Filter.exists("n")).counting(),
              order.select(Projection.parse("[\"n\"]")))) {
        List<String> wanted = selection.isCount() || selection.filter() == null ? keys : few;
        List<String> expected = order.isDescending() ? wanted.reversed() : wanted;
        checks.add(() -> assertEquals(expected, readAll(read, selection)));
      }
    }
    assertAll(checks);
  }

  private List<String> readAll(Function<PageRequest, Call.ItemRead> read, Selection selection) {
    List<String> found = new ArrayList<>();
    Bytes token = null;
    do {
      long start = cluster.world.nowNanos();
      PageRequest request = new PageRequest(Limits.PAGE_COUNT_MAX, pageSize, token);
      Reply reply = cluster.call(new SelectiveRead(read.apply(request), selection));
      Reply.Page page =
          reply instanceof Reply.Queried queried
              ? new Reply.Page(queried.rows(), queried.resume())
              : assertInstanceOf(Reply.Page.class, reply, reply::toString);
      // The caller of a gateway has the same deadline, and does not receive a later response.
      assertTrue(cluster.world.nowNanos() - start < TERMS.timeoutNanos(), "the page is late");
      page.rows().forEach(row -> found.add(row.key().partitionKey().toUtf8()));
      token = page.resume();
    } while (token != null);
    return found;
  }
}
