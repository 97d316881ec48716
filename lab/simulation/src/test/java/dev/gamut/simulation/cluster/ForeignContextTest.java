package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A context covers the earlier writes of its partition, so only the key that was read accepts it.
final class ForeignContextTest {
  private static final Key READ = Key.of("p", "read");
  private static final Key UNREAD = Key.of("p", "unread");
  private static final TableSpec SIBLINGS =
      TableSpec.leaderless("t").withReplicas(3).withPartitions(1);

  private final MigratingCluster cluster = new ThreeSites();

  @ParameterizedTest
  @CsvSource({
    "siblings, get",
    "siblings, linearizable",
    "siblings, scan",
    "siblings, query",
    "add-wins, get",
    "multi-leader, get"
  })
  void anotherKeyRejectsTheContext(String kind, String read) {
    fill(
        switch (kind) {
          case "add-wins" -> SIBLINGS.addWins();
          case "multi-leader" -> TableSpec.multiLeader("t").withReplicas(1).withPartitions(1);
          default -> SIBLINGS;
        });
    Condition seen = new Condition.Seen(Context.of(read(read)));

    assertRejected(put(UNREAD, 3, seen));
    assertRejected(cluster.call(new Call.Delete("t", UNREAD, seen, TIMEOUT_NANOS)));
    assertEquals(List.of(document(1)), values(UNREAD));
    assertApplied(put(READ, 3, seen));
    assertEquals(List.of(document(3)), values(READ));
  }

  @Test
  void aContextRemainsValidWhenAMigrationEncodesTheKeyDifferently() {
    fill(SIBLINGS);
    Condition seen = new Condition.Seen(Context.of(read("get")));
    cluster.convert(SIBLINGS.byRange());

    assertRejected(put(UNREAD, 3, seen));
    assertApplied(put(READ, 3, seen));
    assertEquals(List.of(document(3)), values(READ));
  }

  private void fill(TableSpec table) {
    cluster.create(table);
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.local("i", "n")));
    assertApplied(put(UNREAD, 1, new Condition.Always()));
    assertApplied(put(READ, 2, new Condition.Always()));
    cluster.world.runFor(5 * SECOND);
  }

  private Item read(String kind) {
    ReadTerms terms = ReadTerms.within(TIMEOUT_NANOS);
    PageRequest page = PageRequest.first(1);
    IndexRange range = IndexRange.equalTo("i", List.of(2));
    return switch (kind) {
      case "scan" ->
          first(
              call(Reply.Page.class, new Call.Scan("t", new ScanRange.All(), page, terms)).rows());
      case "query" ->
          first(call(Reply.Queried.class, new Call.Query("t", range, page, terms)).rows());
      case "linearizable" -> get(READ, new ReadTerms(Level.linearizable(), false, TIMEOUT_NANOS));
      default -> get(READ, terms);
    };
  }

  private <R extends Reply> R call(Class<R> type, Call call) {
    return assertInstanceOf(type, cluster.call(call));
  }

  private static Item first(List<Reply.Row> rows) {
    Reply.Row row = rows.getFirst();
    assertEquals(READ, row.key());
    return row.item();
  }

  private Item get(Key key, ReadTerms terms) {
    return requireNonNull(call(Reply.Read.class, new Call.Get("t", key, terms)).item());
  }

  private List<Value> values(Key key) {
    cluster.world.runFor(SECOND);
    Item item = get(key, ReadTerms.within(TIMEOUT_NANOS));
    return item.siblings().stream().map(Item.Sibling::value).toList();
  }

  private Reply put(Key key, int number, Condition condition) {
    return cluster.call(new Call.Put("t", key, document(number), condition, TIMEOUT_NANOS));
  }

  private static Value document(int number) {
    return Value.document("{\"n\":" + number + "}");
  }

  private static void assertApplied(Reply reply) {
    assertInstanceOf(Outcome.Applied.class, assertInstanceOf(Reply.Written.class, reply).outcome());
  }

  private static void assertRejected(Reply reply) {
    String message = assertInstanceOf(Reply.Failed.class, reply).failure().toString();
    assertTrue(message.contains("the context belongs to another key"), message);
  }
}
