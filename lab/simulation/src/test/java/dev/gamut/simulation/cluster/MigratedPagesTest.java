package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.TIMEOUT_NANOS;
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
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Selection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class MigratedPagesTest {
  private static final ReadTerms TERMS = new ReadTerms(Level.linearizable(), false, TIMEOUT_NANOS);
  private static final TableSpec TABLE =
      TableSpec.consensus("t").withReplicas(1).withChanges(Duration.ofHours(1));
  private static final TableSpec HASH = TABLE.withPartitions(2);
  private static final TableSpec RANGE = TABLE.byRange("k30");

  private final MigratingCluster cluster = new MigratingCluster(3);

  @Test
  void scansAndQueriesReturnEachItemOnceAcrossMigrations() {
    cluster.create(HASH);
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.local("local", "a", "b")));
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.global("global", "a", "b")));
    List<String> keys = IntStream.range(10, 50).mapToObj(i -> "k" + i).toList();
    for (String key : keys) {
      Value document = Value.document("{\"a\":1,\"b\":" + key.hashCode() % 2 + "}");
      ThreeSites.write(
          cluster.client,
          new Call.Put("t", Key.of(key), document, new Condition.Always(), TIMEOUT_NANOS));
    }
    List<Pages> readers =
        List.of(
            new Pages(page -> new Call.Scan("t", new ScanRange.All(), page, TERMS)),
            query("local"),
            query("global"));
    for (List<TableSpec> targets :
        List.of(List.of(RANGE), List.of(HASH), List.of(RANGE, HASH), List.of(RANGE))) {
      readers.forEach(reader -> reader.next(7));
      targets.forEach(cluster::convert);
    }
    for (Pages reader : readers) {
      reader.next(3);
      reader.next(keys.size());
      assertEquals(keys, reader.keys.stream().sorted().toList());
    }
    Comparator<String> byHash =
        Comparator.comparing(key -> Key.of(key).encodedKey(PartitionBy.HASH));
    assertEquals(keys.stream().sorted(byHash).toList(), readers.getFirst().keys);

    // Release 0.5.0 reads formats 1 to 3. Only a read that spans a reordering needs another.
    for (Pages reader : readers) {
      Pages fresh = new Pages(reader.call);
      fresh.next(7);
      assertTrue(fresh.token != null && fresh.token.get(0) <= 3, () -> "token " + fresh.token);
    }
  }

  @Test
  void descendingReadsWithAFilterReturnEachItemOnceAcrossMigrations() {
    cluster.create(HASH);
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.local("local", "a", "b")));
    cluster.change(new CatalogChange.CreateIndex("t", IndexSpec.global("global", "a", "b")));
    for (int i = 10; i < 70; i++) {
      Value document = Value.document("{\"a\":1,\"b\":" + i % 2 + ",\"c\":" + i % 3 + "}");
      for (Key key : List.of(Key.of("k" + i), Key.of("k", "" + i))) {
        Value value = key.sortKey().isEmpty() ? document : Value.document("{\"c\":" + i % 3 + "}");
        ThreeSites.write(
            cluster.client, new Call.Put("t", key, value, new Condition.Always(), TIMEOUT_NANOS));
      }
    }
    Selection selection = Selection.ALL.descending().where(Filter.ne("c", 0));
    ScanRange within = new ScanRange.Within(Bytes.utf8("k"), Bytes.EMPTY);
    List<Pages> readers =
        Stream.of(
                new Pages(page -> new Call.Scan("t", within, page, TERMS)),
                query("local"),
                query("global"))
            .map(
                plain ->
                    new Pages(
                        page ->
                            new SelectiveRead((Call.ItemRead) plain.call.apply(page), selection)))
            .toList();
    for (List<TableSpec> targets :
        List.of(List.of(RANGE), List.of(HASH), List.of(RANGE, HASH), List.of(RANGE))) {
      readers.forEach(reader -> reader.next(7));
      targets.forEach(cluster::convert);
    }
    List<String> keys =
        IntStream.range(10, 70).filter(i -> i % 3 != 0).mapToObj(i -> "k" + i).toList();
    for (Pages reader : readers) {
      reader.next(3);
      reader.next(keys.size());
      assertEquals(keys, reader.keys.stream().sorted().toList());
    }
    assertEquals(keys.reversed(), readers.getFirst().keys);
  }

  private Pages query(String index) {
    return new Pages(
        page -> new Call.Query("t", IndexRange.equalTo(index, List.of(1)), page, TERMS));
  }

  private final class Pages {
    private final Function<PageRequest, Call> call;
    private final List<String> keys = new ArrayList<>();
    private @Nullable Bytes token;

    Pages(Function<PageRequest, Call> call) {
      this.call = call;
    }

    void next(int count) {
      Reply reply = cluster.call(call.apply(new PageRequest(count, 1 << 16, token)));
      Reply.Page page =
          reply instanceof Reply.Queried found
              ? new Reply.Page(found.rows(), found.resume())
              : assertInstanceOf(Reply.Page.class, reply, reply::toString);
      page.rows()
          .forEach(
              row -> keys.add(row.key().partitionKey().toUtf8() + row.key().sortKey().toUtf8()));
      token = page.resume();
    }
  }
}
