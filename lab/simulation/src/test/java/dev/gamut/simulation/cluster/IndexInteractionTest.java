package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.IndexedCluster.document;
import static dev.gamut.simulation.cluster.IndexedCluster.equalTo;
import static dev.gamut.simulation.cluster.IndexedCluster.put;
import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Synchronous indexes in combination with retries, expiration and migration.
final class IndexInteractionTest {
  private static final WriteTerms TERMS = WriteTerms.within(10 * SECOND);

  private final IndexedCluster cluster = new IndexedCluster();

  private static Call.Update add(int key) {
    return new Call.Update(
        "t", Key.of("k" + key), Change.add("n", 100), new Condition.Always(), TERMS);
  }

  private Outcome send(Call write, long sequence) {
    Call named =
        new Call.Named(write, new OperationId(77, sequence, 1, HybridTime.ofMillis(1L << 44)));
    Reply reply = cluster.call(named);
    return assertInstanceOf(Reply.Written.class, reply, reply::toString).outcome();
  }

  private void apply(String event) {
    switch (event) {
      case "create" -> cluster.build(true, "n");
      case "drop" -> cluster.change(new CatalogChange.DropIndex("t", "i"));
      case "migrate" -> cluster.convert(IndexedCluster.TABLE.withPartitions(2));
      case "restart" -> {
        for (int node = 1; node <= 3; node++) {
          cluster.machine(new NodeId(node)).kill();
          cluster.machine(new NodeId(node)).restart();
        }
      }
      default -> throw new IllegalArgumentException(event);
    }
    cluster.world.runFor(5 * SECOND);
  }

  @ParameterizedTest
  @ValueSource(strings = {"create", "drop", "migrate", "restart"})
  void aRetryIsNotAppliedAgain(String event) {
    cluster.fill(8);
    if (!event.equals("create")) {
      apply("create");
    }
    Call transaction =
        new Call.Transact(
            IntStream.range(1, 8).mapToObj(n -> Call.Part.of(add(n))).toList(), TERMS);
    List<Outcome> first = List.of(send(add(0), 1), send(transaction, 2));
    first.forEach(outcome -> assertNotNull(outcome.written(), outcome::toString));

    apply(event);

    assertEquals(first, List.of(send(add(0), 1), send(transaction, 2)));
    for (int n = 0; n < 8; n++) {
      assertEquals("{\"a\":1,\"n\":" + (100 + n) + "}", cluster.read("t", "k" + n));
      if (!event.equals("drop")) {
        assertEquals(List.of("k" + n), cluster.keys(equalTo(100 + n)));
      }
    }
  }

  @Test
  void theRowsOfDocumentsThatExpiredBeforeAMigrationAreReclaimed() {
    cluster.build(true, "n");
    for (int n = 0; n < 10; n++) {
      ThreeSites.write(cluster.client, put("k" + n, document("{'n':" + n + "}").withTtl(2_000)));
    }
    Table rows = cluster.table("t.i");
    assertEquals(10, rowCount());
    AtomicBoolean isDown = new AtomicBoolean(true);
    cluster
        .world
        .network()
        .dropFrames(frame -> isDown.get() && MigratingCluster.hasMessageOf(rows, frame));
    cluster.world.runFor(5 * SECOND);

    cluster.convert(IndexedCluster.TABLE.withPartitions(2));
    isDown.set(false);

    cluster.world.runFor(5 * SECOND);
    assertTrue(cluster.holdsWithin(() -> rowCount() == 0, 30));
  }

  private long rowCount() {
    Call scan =
        new Call.Scan(
            "t.i", new ScanRange.All(), PageRequest.first(500), ReadTerms.within(10 * SECOND));
    return ThreeSites.expect(Reply.Page.class, cluster.client, scan).rows().stream()
        .filter(row -> SynchronousRows.isRow(row.key(), 1))
        .count();
  }
}
