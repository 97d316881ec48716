package dev.gamut.simulation.cluster;

import static dev.gamut.simulation.cluster.IndexedCluster.document;
import static dev.gamut.simulation.cluster.IndexedCluster.equalTo;
import static dev.gamut.simulation.cluster.IndexedCluster.put;
import static dev.gamut.simulation.cluster.MigratingCluster.SECOND;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.RangePart;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.index.IndexRows;
import dev.gamut.io.Loop;
import dev.gamut.jobs.TableJobSupervisor;
import dev.gamut.jobs.lease.JobContext;
import dev.gamut.model.Condition;
import dev.gamut.model.Filter;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Outcome;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.internal.DuplicateValue;
import dev.gamut.model.internal.SynchronousRows;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.RangeRead;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Ranges and index rows at their maximum sizes, and malformed ones, get a definite response.
final class ConstraintLimitsTest {
  private static final WriteTerms TERMS = WriteTerms.within(10 * SECOND);

  private final SimulatedWorld world = new SimulatedWorld(1, FaultMix.quiet());
  private final SimulatedApplicationClient client;

  /// Starts a cluster with the size limits of real nodes.
  ConstraintLimitsTest() {
    SimulatedServerCluster cluster =
        new SimulatedServerCluster(
            world,
            3,
            new SimulatedServerCluster.Setup() {
              @Override
              public JournalConfig journal() {
                return JournalConfig.production(16 << 20);
              }
            });
    cluster.start();
    world.runFor(3 * SECOND);
    client =
        new SimulatedApplicationClient(
            world, "client", ClientConfig.of(cluster.addresses()), _ -> {});
    create(LocksTable.spec().withReplicas(3));
    create(IndexedCluster.TABLE.withPartitions(1));
    SimulatedProcess process = requireNonNull(client.machine().process());
    Loop loop = process.loops().getFirst();
    JobContext jobs =
        new JobContext(
            client::submit,
            loop,
            process.clock(),
            process.entropy(),
            "client",
            10_000,
            JobContext.ENTRY_BYTES);
    loop.post(() -> new TableJobSupervisor(jobs).start());
  }

  private void create(TableSpec table) {
    assertInstanceOf(Reply.Changed.class, client.await(new Call.CreateTable(table, 10 * SECOND)));
  }

  private void build(boolean isUnique, String... fields) {
    Call create = new Call.Change(IndexedCluster.creation(isUnique, fields), 10 * SECOND);
    assertInstanceOf(Reply.Changed.class, client.await(create));
    Reply reply = client.await(new IndexCall.GetStatus("t", "i", 30 * SECOND, 40 * SECOND));
    assertTrue(assertInstanceOf(Reply.IndexIs.class, reply).status().isReady());
  }

  /// Writes documents with the fields `a`, which is 1, and `n`, which is their number.
  private void fill(int count, IntFunction<String> key) {
    for (List<Integer> some :
        IntStream.range(0, count).boxed().gather(Gatherers.windowFixed(50)).toList()) {
      List<Call.Part> parts =
          some.stream()
              .map(n -> Call.Part.of(put(key.apply(n), document("{'a':1,'n':" + n + "}"))))
              .toList();
      assertInstanceOf(Outcome.Applied.class, outcome(commit(parts)));
    }
  }

  private static Call.Part range(RangeRead.Span span, @Nullable Filter filter, boolean deletes) {
    return new RangePart("t", new RangeRead(span, filter, false, 0, List.of()), deletes).part();
  }

  private Reply commit(List<Call.Part> parts) {
    return client.await(new Call.Transact(parts, TERMS));
  }

  private static Outcome outcome(Reply reply) {
    return assertInstanceOf(Reply.Written.class, reply, reply::toString).outcome();
  }

  private static void assertTooLarge(Reply reply) {
    assertTrue(reply.toString().contains("would lock more than"), reply::toString);
  }

  private static Value numbers(int from, int count) {
    return document(
        IntStream.range(from, from + count)
            .mapToObj(Integer::toString)
            .collect(Collectors.joining(",", "{'n':[", "]}")));
  }

  private static String longKey(int number) {
    return number + "k".repeat(4_000);
  }

  @Test
  void queriesWhoseLocksExceedALogEntryAreRejected() {
    fill(490, n -> "k" + n);
    build(false, "a");
    Filter none = Filter.eq("n", "x".repeat(8_000));
    Call.Part query = range(new RangeRead.Entries(equalTo(1)), none, false);

    assertTooLarge(commit(Collections.nCopies(5, query)));

    assertInstanceOf(Outcome.Applied.class, outcome(client.await(put("k0", document("{'a':2}")))));
  }

  @Test
  void aRangeDeleteThatOverfillsALogEntryIsRejected() {
    create(TableSpec.consensus("home").withPartitions(1).withReplicas(3));
    fill(490, ConstraintLimitsTest::longKey);
    List<Call.Part> parts = new ArrayList<>();
    parts.add(Call.Part.of(MigratingCluster.put("home", "k", "v", new Condition.Always())));
    parts.add(Call.Part.of(put("a", Value.text("x".repeat(1_040_000)))));
    parts.add(Call.Part.of(put("b", Value.text("x".repeat(1_040_000)))));
    parts.add(range(RangePart.spanOf(new ScanRange.All()), null, true));

    assertTooLarge(commit(parts));
  }

  @Test
  void aDocumentWhoseEntriesAllHaveOwnersIsADuplicate() {
    build(true, "n");
    fill(1_000, n -> n + "k".repeat(2_000));

    Outcome rejected = outcome(client.await(put("k", numbers(0, 1_000))));

    assertNotNull(DuplicateValue.parse(assertInstanceOf(Outcome.Impossible.class, rejected).why()));
  }

  @Test
  void aQueryCannotReadTheRowsOfTheBuild() {
    build(true, "a", "n");
    for (Key row : List.of(SynchronousRows.FIRST_SEAL, IndexRows.PROGRESS)) {
      Bytes from = row.partitionKey();
      IndexRange query = new IndexRange("i", 1, from, from.prefixEnd());

      Reply reply = commit(List.of(range(new RangeRead.Entries(query), null, false)));

      IndexedCluster.assertFails(Failure.Reason.BAD_REQUEST, "malformed", reply);
    }
  }

  @Test
  void aWriteCanChangeTheMaximumOfEntriesInEveryIndex() {
    for (int i = 1; i < Limits.INDEX_COUNT_MAX; i++) {
      IndexSpec index = IndexSpec.global("i" + i, "n");
      Call create =
          new Call.Change(new CatalogChange.CreateSynchronousIndex("t", index, true), 10 * SECOND);
      assertInstanceOf(Reply.Changed.class, client.await(create));
    }
    build(true, "n");

    for (int from : List.of(0, 1_000)) {
      Call put = put("k".repeat(50), numbers(from, 1_000));
      assertInstanceOf(Outcome.Applied.class, outcome(client.await(put)));
    }
  }

  @Test
  void theMaximumOfRangesIsRereadOverSeveralTurns() {
    fill(1_000, n -> "k" + n);
    Call.Part none = range(RangePart.spanOf(new ScanRange.All()), Filter.eq("n", -1), false);
    List<Call.Part> parts = new ArrayList<>(Collections.nCopies(RangeRead.COUNT_MAX, none));
    assertInstanceOf(Outcome.Applied.class, outcome(commit(parts)));

    parts.set(
        parts.size() - 1, range(RangePart.spanOf(new ScanRange.All()), Filter.eq("n", 7), false));
    assertEquals(new Outcome.Aborted(parts.size() - 1, ""), outcome(commit(parts)));
  }

  @Test
  void concurrentTransactionsCanEachChangeTheMaximumOfEntries() {
    build(true, "n");
    List<Reply> replies = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      List<Call.Part> parts = new ArrayList<>();
      for (int key = 10 * i; key < 10 * (i + 1); key++) {
        parts.add(Call.Part.of(put("k" + key, numbers(1_000 * key, 1_000))));
      }
      client.submit(new Call.Transact(parts, TERMS), replies::add);
    }

    assertTrue(world.runUntil(() -> replies.size() == 3, world.nowNanos() + 10 * SECOND));

    replies.forEach(reply -> assertInstanceOf(Outcome.Applied.class, outcome(reply)));
  }
}
