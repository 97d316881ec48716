package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.IndexedCluster.document;
import static dev.gamut.simulation.cluster.IndexedCluster.equalTo;
import static dev.gamut.simulation.cluster.IndexedCluster.put;
import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.model.Change;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.model.TableSpec;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.RangeRead;
import dev.gamut.wire.RedisItems;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Result;
import dev.gamut.wire.Returning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Synchronous indexes in combination with retries, expiration, migration and other features.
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

  @Test
  void aChangeFeedHasOneChangeForEachAppliedWrite() throws MalformedException {
    TableSpec spec = IndexedCluster.TABLE.withPartitions(1).withChanges(Duration.ofHours(1));
    IndexedCluster feed = new IndexedCluster(spec);
    feed.fill(3);
    feed.build(true, "n");
    feed.put("k0", "{'n':10}");
    assertDuplicate(feed.call(put("k1", document("{'n':10}"))));
    Call.Update returning =
        new Call.Update(
            "t",
            Key.of("k1"),
            Change.add("n", 1_000),
            new Condition.Always(),
            TERMS.returning(Returning.NEW));
    var changed = ThreeSites.expect(Reply.Written.class, feed.client, returning).outcome();
    assertInstanceOf(Outcome.Changed.class, changed);
    RangeRead all = new RangeRead(RangePart.spanOf(new ScanRange.All()), null, false, 0, List.of());
    ThreeSites.write(
        feed.client, new Call.Transact(List.of(new RangePart("t", all, true).part()), TERMS));

    PartitionId partition = feed.table("t").partitions().getFirst().id();
    Bytes after = Operation.ReadChanges.FROM_START;
    int count = 0;
    for (int i = 0; i < 20; i++) {
      Call read = new Call.ReadChanges("t", partition, after, 1 << 20, 0, 5 * SECOND);
      Reply.PartitionChanges page =
          ThreeSites.expect(Reply.PartitionChanges.class, feed.client, read);
      for (Result.EncodedChange each : page.records()) {
        count += ChangeRecord.decode(each.record()).changes().size();
      }
      after = page.next();
    }
    assertEquals(3 + 2 + 3, count);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 10, 30, 60})
  void droppingATableDuringACommitLeavesNoLocks(int afterMillis) {
    cluster.build(true, "n");
    cluster.create(TableSpec.consensus("u").withPartitions(1).withReplicas(3));
    cluster.setRoundTrip(20_000_000);
    Call.Put other = MigratingCluster.put("u", "k", "first", new Condition.Always());
    List<Call.Part> parts =
        List.of(Call.Part.of(put("k", document("{'n':1}"))), Call.Part.of(other));
    List<Reply> replies = new ArrayList<>();
    cluster.client.submit(new Call.Transact(parts, TERMS), replies::add);
    cluster.world.runFor(afterMillis * 1_000_000L);

    cluster.change(new CatalogChange.DropTable("t"));

    assertTrue(cluster.holdsWithin(() -> !replies.isEmpty(), 11));
    ThreeSites.write(
        cluster.client, MigratingCluster.put("u", "k", "last", new Condition.Always()));
    assertEquals("last", cluster.read("u", "k"));
  }

  private static void assertDuplicate(Reply reply) {
    assertTrue(reply.toString().contains("duplicate value"), reply::toString);
  }

  @Test
  void aStaleFencingTokenLeavesNoRows() {
    cluster.build(true, "n");
    ThreeSites.write(cluster.client, fenced(2, 1));

    Reply stale = cluster.call(fenced(1, 2));

    assertInstanceOf(Reply.Failed.class, stale, stale::toString);
    assertEquals(1, rowCount());
    cluster.put("other", "{'n':2}");
  }

  private static Call.Put fenced(long token, int value) {
    Condition fence = new Condition.Fenced("lock", token, new Condition.Always());
    return new Call.Put("t", Key.of("k"), document("{'n':" + value + "}"), fence, TERMS);
  }

  @Test
  void aLargeRedisCommitCannotAddDuplicatesToABuiltIndex() {
    IndexedCluster redis = new IndexedCluster(IndexedCluster.TABLE.withPartitions(1));
    redis.fill(1);
    redis.build(true, "n");
    Condition always = new Condition.Always();
    ThreeSites.write(
        redis.client, new Call.Put("t", RedisItems.PENDING, document("{}"), always, TERMS));
    Condition fence = new Condition.Fenced(RedisItems.EXECUTOR_LOCK, 1, always);
    List<Call.Part> parts =
        List.of(
            Call.Part.of(new Call.Put("t", Key.of("k"), document("{'n':0}"), fence, TERMS)),
            new Call.Part("t", RedisItems.PENDING, new Condition.Present(), null));

    assertDuplicate(
        redis.copier.await(new Call.Transact(parts, TERMS.withIntent(RequestIntent.BATCH))));
    assertEquals(SynchronousRows.FIRST_SEAL, IndexRows.seals(redis.table("t.i")).getFirst());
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
