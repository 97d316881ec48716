package dev.gamut.node.statemachine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Condition;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.SnapshotInstaller;
import dev.gamut.storage.SnapshotReader;
import dev.gamut.storage.Store;
import dev.gamut.wire.FencePage;
import dev.gamut.wire.FencePage.Position;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Writes that carry the fencing token of a lock's holder.
final class PartitionFencingTokensTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final HybridTime NEVER = HybridTime.ofMillis(1_000_000_000);

  private final StepLoop loop = new StepLoop();

  /// A replica: its machine, and its store.
  private final class Replica {
    final MemoryStore store =
        new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
    TableStateMachine machine = newMachine();
    Store.Batch batch = new Store.Batch();
    long index;
    boolean isUpgraded = true;

    TableStateMachine newMachine() {
      return new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0));
    }

    Result apply(long number, Condition condition) {
      Bytes key = Key.of("k").encodedKey(PartitionBy.RANGE);
      return apply(number, new Operation.Put(key, condition, Value.text("v" + number)));
    }

    Result apply(long number, Operation operation) {
      index++;
      Command plain = new Command(1, new OperationId(9, number, 1, NEVER), operation);
      Bytes command = (isUpgraded ? plain.retainingFences() : plain).encode();
      List<Result> results = new ArrayList<>();
      machine.apply(
          new LogEntry(index, 1, HybridTime.ofMillis(index), command), batch, results::add);
      loop.settle();
      assertEquals(1, results.size());
      return results.getFirst();
    }

    Result put(String lock, long token) {
      return apply(index + 1, new Condition.Fenced(lock, token, new Condition.Always()));
    }

    FencePage read(Position after, int sizeMax, Bytes from) throws MalformedException {
      var request =
          new Operation.MigrationOperation(new MigrationRequest.ReadFences(after, sizeMax, from));
      return FencePage.decode(((Result.MigrationState) apply(index + 1, request)).state());
    }

    FencingTokens summary() {
      List<FencingTokens> found = new ArrayList<>();
      new FenceRecords(store, DESCRIPTOR).summarize(found::add);
      loop.settle();
      return found.getFirst();
    }

    void write() {
      machine.save(batch);
      assertTrue(store.write(batch) != Store.STALLED);
      machine.written();
      batch = new Store.Batch();
    }

    void load() {
      List<String> done = new ArrayList<>();
      machine.load(() -> done.add("loaded"));
      loop.settle();
      assertEquals(1, done.size());
    }

    void restart() {
      write();
      machine = newMachine();
      load();
    }
  }

  private static void assertApplied(Result result) {
    assertInstanceOf(
        Outcome.Applied.class, assertInstanceOf(Result.Written.class, result).outcome());
  }

  private static String refusal(Result result) {
    Result.Refused refused = assertInstanceOf(Result.Refused.class, result);
    assertEquals(Result.Reason.FENCED, refused.reason());
    return refused.message();
  }

  @Test
  void anOlderHolderIsRefusedOnceItsSuccessorHasWritten() {
    Replica replica = new Replica();
    assertApplied(replica.put("backup", 17));
    assertApplied(replica.put("backup", 17));
    assertApplied(replica.put("backup", 18));
    assertEquals(
        "the lock 'backup' has a newer holder: its token is 18, this write has 17. Stop, and"
            + " acquire the lock again",
        refusal(replica.put("backup", 17)));
    assertApplied(replica.put("other", 3));
    assertApplied(replica.apply(90, new Condition.Always()));
    replica.restart();
    refusal(replica.put("backup", 17));
    assertApplied(replica.put("backup", 18));
    assertApplied(replica.put("other", 3));
  }

  @Test
  void aFenceStandsBesideTheConditionOfTheItem() {
    Replica replica = new Replica();
    Result rejected = replica.apply(1, new Condition.Fenced("backup", 18, new Condition.Present()));
    assertInstanceOf(
        Outcome.Rejected.class, assertInstanceOf(Result.Written.class, rejected).outcome());
    refusal(replica.apply(2, new Condition.Fenced("backup", 17, new Condition.Absent())));
    assertApplied(replica.apply(3, new Condition.Fenced("backup", 18, new Condition.Absent())));
  }

  @Test
  void aRetryIsToldWhatBecameOfTheFirstAttempt() {
    Replica replica = new Replica();
    Condition first = new Condition.Fenced("backup", 17, new Condition.Always());
    Result applied = replica.apply(1, first);
    assertApplied(replica.put("backup", 18));
    assertEquals(applied, replica.apply(1, first));
    refusal(replica.apply(50, first));
    refusal(replica.apply(50, first));
  }

  @Test
  void aHolderIsNotRejectedHoweverManyOtherLocksAreUsed() {
    Replica replica = new Replica();
    replica.isUpgraded = false;
    assertApplied(replica.put("leader", 5));
    replica.isUpgraded = true;
    for (int token = 10; token <= 10 + PartitionFencingTokens.COUNT_MAX; token++) {
      assertApplied(replica.put("lock-" + token, token));
    }
    for (int round = 0; round < 2; round++) {
      replica.write();
      refusal(replica.put("leader", 4));
      assertApplied(replica.put("leader", 5));
      refusal(replica.put("lock-10", 9));
      assertApplied(replica.put("idle-" + round, 3));
      replica.restart();
    }
    assertTrue(replica.summary().isSummary());
    assertEquals(
        10 + PartitionFencingTokens.COUNT_MAX, replica.summary().floor(), "for a client of 0.5.0");
  }

  @Test
  void pagesIncludeUnwrittenTokensAndCanOmitUnchangedOnes() throws MalformedException {
    Replica replica = new Replica();
    replica.isUpgraded = false;
    assertApplied(replica.put("a", 1));
    assertApplied(replica.put("c", 3));
    replica.write();
    assertApplied(replica.put("b", 2));
    Map<String, Long> all = new TreeMap<>();
    FencePage first = replica.read(Position.START, 1, Bytes.EMPTY);
    for (FencePage page = first; ; page = replica.read(Position.START, 1, page.next())) {
      assertEquals(1, page.tokens().tokens().size());
      all.putAll(page.tokens().tokens());
      if (page.next().isEmpty()) {
        break;
      }
    }
    assertEquals(Map.of("a", 1L, "b", 2L, "c", 3L), all);
    assertApplied(replica.put("c", 4));
    replica.restart();
    FencePage changed = replica.read(first.at(), 1_000, Bytes.EMPTY);
    assertEquals(Map.of("c", 4L), changed.tokens().tokens());
    assertEquals("0001016304000108", changed.encode().toHex());
    assertFalse(replica.summary().isSummary());
    List<String> stored = new ArrayList<>();
    replica.store.scan(
        new FenceRecords(replica.store, DESCRIPTOR).range(),
        page -> page.entries().forEach(each -> stored.add(each.value().toHex())));
    assertEquals(List.of("020004", "0101", "0102", "02040107"), stored);
  }

  @Test
  void recentChangesAreReadWithoutAScanUntilTheCacheIsEmptied() throws MalformedException {
    Replica replica = new Replica();
    for (int token = 1; token <= 100; token++) {
      assertApplied(replica.put("lock-" + token, token));
    }
    replica.restart();
    Position copied = replica.read(Position.START, 200, Bytes.EMPTY).at();
    assertApplied(replica.put("lock-1", 1));
    assertApplied(replica.put("lock-99", 101));
    replica.write();

    FencePage changed = replica.read(copied, 200, Bytes.EMPTY);
    assertEquals(Map.of("lock-99", 101L), changed.tokens().tokens());
    assertEquals(Bytes.EMPTY, changed.next());

    for (int token = 200; token < 200 + PartitionFencingTokens.COUNT_MAX; token++) {
      assertApplied(replica.put("more-" + token, token));
    }
    replica.write();
    assertFalse(replica.read(copied, 200, Bytes.EMPTY).next().isEmpty());
  }

  @Test
  void beforeTheUpgradeTheLowestOfTooManyTokensBecomesTheFloor() {
    Replica replica = new Replica();
    replica.isUpgraded = false;
    for (int token = 10; token < 10 + PartitionFencingTokens.COUNT_MAX; token++) {
      assertApplied(replica.put("lock-" + token, token));
    }
    assertApplied(replica.put("early", 9));
    assertApplied(replica.put("early", 9));
    assertApplied(replica.put("one-more", 1_000_000));
    for (int round = 0; round < 2; round++) {
      refusal(replica.put("lock-10", 9));
      assertEquals(
          "the lock 'unheard-of' may have a newer holder: since a cluster restore or an eviction by"
              + " release 0.5.0, tokens below 10 are rejected, and this write has 9. Stop, and"
              + " acquire the lock again",
          refusal(replica.put("unheard-of", 9)));
      refusal(replica.put("lock-11", 10));
      assertApplied(replica.put("lock-11", 11));
      replica.restart();
    }
    List<Store.Entry> records = new ArrayList<>();
    for (Store.Range range : replica.machine.snapshotRanges()) {
      replica.store.scan(range, page -> records.addAll(page.entries()));
    }
    records.removeIf(
        record -> !new String(record.key().toByteArray(), ISO_8859_1).contains("fence/"));
    assertEquals(PartitionFencingTokens.COUNT_MAX + 1, records.size(), "all locks and the floor");
  }

  @Test
  void aSnapshotCarriesTheTokensAndTakesTheOldOnesAway() throws MalformedException {
    Replica source = new Replica();
    assertApplied(source.put("backup", 18));
    source.write();
    Replica target = new Replica();
    assertApplied(target.put("gone", 99));
    target.write();
    List<Store.Range> ranges = source.machine.snapshotRanges();
    SnapshotInstaller installer =
        new SnapshotInstaller(
            target.store,
            StoreKeys.installing(DESCRIPTOR.id()),
            StoreKeys.position(DESCRIPTOR.id()),
            ranges);
    installer.begin(() -> {});
    loop.settle();
    List<SnapshotReader.Chunk> chunks = new ArrayList<>();
    try (SnapshotReader reader = new SnapshotReader(source.store.view(), ranges, 1 << 20)) {
      reader.next(chunks::add);
      loop.settle();
    }
    assertTrue(chunks.getFirst().last());
    installer.chunk(chunks.getFirst().data(), () -> {});
    loop.settle();
    installer.finish(new Store.Batch(), () -> {});
    loop.settle();
    target.load();
    target.index = 100;
    refusal(target.put("backup", 17));
    assertApplied(target.put("gone", 1));
  }
}
