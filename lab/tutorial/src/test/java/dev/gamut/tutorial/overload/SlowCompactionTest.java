package dev.gamut.tutorial.overload;

import static dev.gamut.tutorial.overload.SlowCompactionRun.SECOND;
import static dev.gamut.tutorial.overload.SlowCompactionRun.TABLE;
import static dev.gamut.tutorial.overload.SlowCompactionRun.VALUE_BYTES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.simulation.world.CompactionDebt;
import dev.gamut.tutorial.overload.SlowCompactionRun.Results;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Writes are paced or rejected when compaction falls behind. They never time out.
final class SlowCompactionTest {
  private static final long BYTES_PER_SECOND = 1 << 20;
  private static final long DEBT_BYTES_MAX = 20 << 20;
  private static final TableSpec CONSENSUS = TableSpec.consensus(TABLE).withPartitions(3);
  private static final TableSpec LEADERLESS =
      TableSpec.leaderless(TABLE).lastWriterWins().withPartitions(3);

  static Stream<TableSpec> otherStrategies() {
    return Stream.of(
        TableSpec.singleLeader(TABLE).with(Acknowledgement.ASYNC).withPartitions(3),
        TableSpec.singleLeader(TABLE).with(Acknowledgement.SYNC).withPartitions(3),
        LEADERLESS,
        TableSpec.multiLeader(TABLE).withReplicas(1).lastWriterWins().withPartitions(3),
        TableSpec.local(TABLE).withPartitions(1));
  }

  static Stream<TableSpec> replicated() {
    return Stream.of(CONSENSUS, LEADERLESS);
  }

  private static SlowCompactionRun withSlowNodes(TableSpec table, int... nodes) {
    SlowCompactionRun run = new SlowCompactionRun(table);
    for (int node : nodes) {
      run.slowCompaction(node, BYTES_PER_SECOND, DEBT_BYTES_MAX);
    }
    return run;
  }

  /// @param itemsPerWrite how many values each write stores
  private static void assertPaced(SlowCompactionRun run, int itemsPerWrite) {
    Results results = run.runFor(10);
    assertEquals(List.of(), results.others, "writes that were neither applied nor rejected");
    assertEquals(0, results.overloaded, "rejected writes");
    assertTrue(results.longestNanos < SECOND, "longest write in ns: " + results.longestNanos);
    long bytes = (long) results.applied * itemsPerWrite * VALUE_BYTES;
    assertTrue(bytes > 10 * BYTES_PER_SECOND, "compaction was left idle; bytes written: " + bytes);
    assertTrue(run.hasLogged("write-pacing-begins"), "pacing is logged");
    assertFalse(run.hasLogged("write-stall-begins"), "a store stalled");
  }

  @Test
  void consensusWritesArePaced() {
    writesArePacedToTheSpeedOfCompaction(CONSENSUS);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("otherStrategies")
  void writesArePacedToTheSpeedOfCompaction(TableSpec table) {
    SlowCompactionRun run = withSlowNodes(table, 1, 2, 3);
    run.startWriters(run::put);
    assertPaced(run, 1);
  }

  @Test
  @Tag("slow")
  void transactionsArePaced() {
    SlowCompactionRun run = withSlowNodes(CONSENSUS, 1, 2, 3);
    run.startWriters(run::transaction);
    assertPaced(run, 2);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("replicated")
  void oneSlowReplicaPacesTheOthers(TableSpec table) {
    SlowCompactionRun run = withSlowNodes(table, 3);
    run.startWriters(run::put);
    assertPaced(run, 1);
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("replicated")
  void aRebuildIsPacedAndCompletes(TableSpec table) {
    SlowCompactionRun run = new SlowCompactionRun(table.withPartitions(1));
    // More entries than a Raft log retains, so that a snapshot is needed.
    run.load(6_000, Value.bytes(Bytes.copyOf(new byte[500])));
    run.flushStores();
    run.runFor(10);
    run.events.clear();
    run.replaceDisk(3);
    run.setDebt(3, CompactionDebt.constant(0.7));
    run.runFor(30);
    assertTrue(run.delayedWrites(3) > 0, "the rebuild was not delayed");
    String end = table.equals(LEADERLESS) ? "transfer-end.*complete" : "mode-changed mode=serving";
    assertTrue(run.hasLogged("n3: " + end), run.events::toString);
  }

  @Test
  @Tag("slow")
  void indexBuildsAndExpiryArePaced() {
    SlowCompactionRun run = new SlowCompactionRun(CONSENSUS.withPartitions(1));
    run.load(900, Value.document("{\"a\": 1}").withTtl(10_000));
    run.setDebt(1, CompactionDebt.constant(0.6));
    run.runFor(2);
    CatalogChange create = new CatalogChange.CreateIndex(TABLE, IndexSpec.local("by-a", "a"));
    assertInstanceOf(Reply.Changed.class, run.client.await(new Call.Change(create, SECOND)));
    run.runFor(3);
    long byIndexBuild = run.delayedWrites();
    assertTrue(byIndexBuild > 0, "the index build was not delayed");
    run.runFor(10);
    assertTrue(run.delayedWrites() > byIndexBuild, "expiry was not delayed");
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("replicated")
  void oneStalledStoreDoesNotStopTheTable(TableSpec table) {
    SlowCompactionRun run = new SlowCompactionRun(table);
    run.slowCompaction(1, 0, 1 << 20);
    run.startWriters(run::put);
    run.runFor(5);
    assertTrue(run.hasLogged("n1: write-stall-begins"), "the stall is logged");
    Results results = run.runFor(2);
    assertEquals(List.of(), results.others);
    assertEquals(0, results.overloaded);
    assertTrue(results.applied > 500, "writes in 2 s: " + results.applied);
    assertTrue(
        table.equals(LEADERLESS)
            || run.metrics(1).allReplicas().stream()
                .noneMatch(each -> each.role().equals("leader")),
        "the stalled node still leads");
  }

  @Tag("slow")
  @ParameterizedTest
  @MethodSource("replicated")
  void whenCompactionHangsEverywhereWritesAreRejectedAndReadsContinue(TableSpec table) {
    SlowCompactionRun run = new SlowCompactionRun(table);
    for (int node = 1; node <= 3; node++) {
      run.slowCompaction(node, 0, 12 << 20);
    }
    run.startWriters(run::put);
    Results results = run.runFor(60);
    assertEquals(List.of(), results.others);
    assertTrue(results.overloaded > 0, "no write was rejected");
    Call get = new Call.Get(TABLE, Key.of("k1"), ReadTerms.within(SECOND / 10));
    assertInstanceOf(Reply.Read.class, run.client.await(get));

    for (int node = 1; node <= 3; node++) {
      run.setDebt(node, null);
    }
    run.runFor(2);
    assertTrue(run.runFor(1).applied > 250, "writes do not return to full speed");
  }
}
