package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RangeRead;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Transactions with ranges, writes of index rows, and the writes that compete with them all
/// succeed under contention.
final class RangeTransactionProgressTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final ScanRange ALL = new ScanRange.All();
  private static final WriteTerms TERMS = WriteTerms.within(10 * SECOND);

  private final MigratingCluster cluster = new MigratingCluster(3);
  private final Map<String, Integer> counts = new TreeMap<>();
  private final List<Reply> failures = new ArrayList<>();
  private long longestScanNanos;

  private void create(int roundTripMillis, boolean isIndexed) {
    cluster.create(TableSpec.consensus("t").withReplicas(3).withPartitions(3));
    if (isIndexed) {
      cluster.change(
          new CatalogChange.CreateSynchronousIndex("t", IndexSpec.global("i", "n"), true));
    }
    cluster.world.runFor(5 * SECOND);
    cluster.setRoundTrip(roundTripMillis * 1_000_000L);
    cluster.world.runFor(5 * SECOND);
  }

  private static Call.Put put(String key) {
    return new Call.Put("t", Key.of(key), Value.document("{}"), ALWAYS, TERMS);
  }

  private static Call.Update add(String key, long amount) {
    return new Call.Update("t", Key.of(key), Change.add("n", amount), ALWAYS, TERMS);
  }

  private void count(String name, Reply reply) {
    if (reply instanceof Reply.Written written && written.outcome().written() != null) {
      counts.merge(name, 1, Integer::sum);
    } else if (!(reply instanceof Reply.Written(Outcome.Aborted why, _) && why.isCollision())) {
      failures.add(reply);
    }
  }

  /// Repeats a write until the test ends, and counts its successes.
  private void repeat(String name, Supplier<Call> call) {
    cluster.client.submit(
        call.get(),
        reply -> {
          count(name, reply);
          repeat(name, call);
        });
  }

  /// Repeats a transaction that reads the whole table and writes one key, with a client of its own.
  private void repeatTransaction(String name, String key) {
    repeatTransaction(
        new SimulatedApplicationClient(
            cluster.world, name, ClientConfig.of(cluster.cluster.addresses()), _ -> {}),
        name,
        key);
  }

  private void repeatTransaction(SimulatedApplicationClient client, String name, String key) {
    long startNanos = cluster.world.nowNanos();
    client.submit(
        new Call.Scan("t", ALL, PageRequest.first(500), ReadTerms.within(10 * SECOND)),
        scanned -> {
          longestScanNanos = Math.max(longestScanNanos, cluster.world.nowNanos() - startNanos);
          if (!(scanned instanceof Reply.Page page)) {
            failures.add(scanned);
            return;
          }
          client.submit(
              transaction(page, key),
              reply -> {
                count(name, reply);
                repeatTransaction(client, name, key);
              });
        });
  }

  private static Call transaction(Reply.Page read, String key) {
    List<Call.Part> parts = new ArrayList<>();
    for (Reply.Row row : read.rows()) {
      Condition unchanged = new Condition.VersionIs(row.item().single().version());
      parts.add(
          new Call.Part(
              "t", row.key(), unchanged, row.key().equals(Key.of(key)) ? put(key) : null));
    }
    List<Integer> listed = IntStream.range(0, parts.size()).boxed().toList();
    if (parts.stream().allMatch(part -> part.write() == null)) {
      parts.add(Call.Part.of(put(key)));
    }
    RangeRead range = new RangeRead(RangePart.spanOf(ALL), null, false, 0, listed);
    parts.add(new RangePart("t", range, false).part());
    return new Call.Transact(parts, TERMS);
  }

  /// Checks that each of the callers succeeds repeatedly, and that none fails except by a conflict.
  private void assertProgress(int roundTripMillis, String... names) {
    cluster.world.runFor(2 * SECOND + roundTripMillis * SECOND / 2);
    assertEquals(List.of(), failures.stream().distinct().toList(), counts::toString);
    for (String name : names) {
      assertTrue(counts.getOrDefault(name, 0) > 1, () -> name + " starves: " + counts);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 60})
  void steadyWritesToARangeDoNotStarveItsReader(int roundTripMillis) {
    create(roundTripMillis, false);
    for (int i = 0; i < 6; i++) {
      String key = "k" + i;
      repeat("write", () -> put(key));
    }
    repeatTransaction("reader", "total");
    assertProgress(roundTripMillis, "write", "reader");
  }

  @Test
  void aRerunDoesNotWaitForItsOwnReservationOfAnItemThatExpires() {
    create(60, false);
    for (int i = 0; i < 40; i++) {
      Value value = Value.document("{}").withTtl(6_000 + 600 * i);
      count("create", cluster.call(new Call.Put("t", Key.of("e" + i), value, ALWAYS, TERMS)));
    }
    repeat("write", () -> put("k"));
    repeatTransaction("reader", "total");
    assertProgress(60, "write", "reader");
    assertTrue(longestScanNanos < 6 * 60_000_000L, "a scan took " + longestScanNanos + " ns");
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 60})
  void eachRivalForARangeGetsItsTurn(int roundTripMillis) {
    create(roundTripMillis, false);
    String[] rivals = {"a", "b", "c", "d"};
    for (String rival : rivals) {
      repeatTransaction(rival, rival);
    }
    assertProgress(roundTripMillis, rivals);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 60})
  void overlappingRangeLocksDoNotStarveAWrite(int roundTripMillis) {
    create(roundTripMillis, false);
    RangeRead none = new RangeRead(RangePart.spanOf(ALL), Filter.eq("n", -1), false, 0, List.of());
    for (int i = 0; i < 8; i++) {
      repeat(
          "lock", () -> new Call.Transact(List.of(new RangePart("t", none, false).part()), TERMS));
      cluster.world.runFor(roundTripMillis * 300_000L);
    }
    Value matching = Value.document("{\"n\":-1}");
    int[] sent = {0};
    repeat(
        "write",
        () ->
            sent[0]++ % 2 == 0
                ? new Call.Put("t", Key.of("k"), matching, ALWAYS, TERMS)
                : add("k", 1));
    assertProgress(roundTripMillis, "lock", "write");
    assertTrue(counts.getOrDefault("write", 0) > 10, counts::toString);
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 60})
  void steadyInsertsDoNotStarveARangeDelete(int roundTripMillis) {
    create(roundTripMillis, false);
    int[] sent = {0};
    for (int i = 0; i < 3; i++) {
      repeat("insert", () -> put("k" + sent[0]++ % 300));
    }
    RangeRead all = new RangeRead(RangePart.spanOf(ALL), null, false, 0, List.of());
    repeat("delete", () -> new Call.Transact(List.of(new RangePart("t", all, true).part()), TERMS));
    assertProgress(roundTripMillis, "insert", "delete");
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 60})
  void allWritersOfAHotIndexedFieldSucceed(int roundTripMillis) {
    create(roundTripMillis, true);
    for (String key : List.of("hot", "other")) {
      Value document = Value.document("{\"n\":" + (key.equals("hot") ? 1 : -1) + "}");
      count("create", cluster.call(new Call.Put("t", Key.of(key), document, ALWAYS, TERMS)));
    }
    String[] writers = IntStream.range(0, 6).mapToObj(i -> "w" + i).toArray(String[]::new);
    for (String writer : writers) {
      repeat(writer, () -> add("hot", 1));
    }
    repeat(
        "transaction",
        () ->
            new Call.Transact(
                List.of(Call.Part.of(add("hot", 1)), Call.Part.of(add("other", -1))), TERMS));
    assertProgress(roundTripMillis, writers);
    assertTrue(counts.containsKey("transaction"), counts::toString);
  }
}
