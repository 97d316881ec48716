package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.SelectiveRead;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.Key;
import dev.gamut.model.SynchronousIndex.State;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// A cluster with a table `t`, on which tests create the synchronous index `i`.
final class IndexedCluster extends MigratingCluster {
  static final TableSpec TABLE = TableSpec.consensus("t").withPartitions(3).withReplicas(3);

  IndexedCluster() {
    this(TABLE);
  }

  IndexedCluster(TableSpec table) {
    super(3);
    create(table);
  }

  static CatalogChange creation(boolean isUnique, String... fields) {
    return new CatalogChange.CreateSynchronousIndex("t", IndexSpec.global("i", fields), isUnique);
  }

  /// Returns a document whose JSON has single quotes in place of double ones.
  static Value document(String json) {
    return Value.document(json.replace('\'', '"'));
  }

  static Call.Put put(String key, Value value) {
    return new Call.Put("t", Key.of(key), value, new Condition.Always(), TIMEOUT_NANOS);
  }

  void put(String key, String json) {
    ThreeSites.write(client, put(key, document(json)));
  }

  void delete(String key) {
    ThreeSites.write(
        client, new Call.Delete("t", Key.of(key), new Condition.Always(), TIMEOUT_NANOS));
  }

  /// Writes the documents `k0`, `k1` and so on, with the number in the field `n`.
  void fill(int count) {
    for (int from = 0; from < count; from += 100) {
      List<Call.Entry> entries =
          IntStream.range(from, Math.min(count, from + 100))
              .mapToObj(n -> Call.Entry.of(Key.of("k" + n), document("{'a':1,'n':" + n + "}")))
              .toList();
      var _ =
          ThreeSites.expect(
              Reply.Many.class, client, new Call.PutMany("t", entries, TIMEOUT_NANOS));
    }
  }

  IndexStatus status(String table, long waitNanos) {
    Call call = new IndexCall.GetStatus(table, "i", waitNanos, waitNanos + TIMEOUT_NANOS);
    return ThreeSites.expect(Reply.IndexIs.class, client, call).status();
  }

  IndexStatus await() {
    return status("t", 30 * SECOND);
  }

  void build(boolean isUnique, String... fields) {
    change(creation(isUnique, fields));
    assertEquals(State.READY, await().state());
  }

  static Call query(IndexRange range, PageRequest page, Selection selection) {
    ReadTerms terms = ReadTerms.within(TIMEOUT_NANOS);
    return SelectiveRead.of(new Call.Query("t", range, page, terms), selection);
  }

  static IndexRange equalTo(Object... values) {
    return IndexRange.equalTo("i", List.of(values));
  }

  static List<String> keys(Reply.Queried page) {
    return page.rows().stream().map(row -> row.key().partitionKey().toUtf8()).toList();
  }

  Reply.Queried page(IndexRange range, PageRequest page, Selection selection) {
    return ThreeSites.expect(Reply.Queried.class, client, query(range, page, selection));
  }

  /// Returns the keys of all remaining pages of a query.
  List<String> keys(IndexRange range, PageRequest first, Selection selection) {
    List<String> keys = new ArrayList<>();
    for (PageRequest request = first; ; ) {
      Reply.Queried page = page(range, request, selection);
      assertTrue(page.rows().size() <= first.countMax());
      keys.addAll(keys(page));
      Bytes token = page.resume();
      if (token == null) {
        return keys;
      }
      request = request.after(token);
    }
  }

  List<String> keys(IndexRange range) {
    return keys(range, PageRequest.first(500), Selection.ALL);
  }

  static void assertFails(Failure.Reason reason, String part, Reply reply) {
    Failure failure = assertInstanceOf(Reply.Failed.class, reply, reply::toString).failure();
    assertEquals(reason, failure.reason(), failure::message);
    assertTrue(failure.message().contains(part), failure::message);
  }
}
