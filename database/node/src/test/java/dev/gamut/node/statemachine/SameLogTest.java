package dev.gamut.node.statemachine;

import static dev.gamut.testing.InjectedBug.assertDetected;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.StepLoop;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.node.strategy.replica.Applier;
import dev.gamut.storage.BufferingStore;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Result;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Applying an entry depends on the log and the stored state, on nothing else. So replicas that
/// differ in all else come to the same outcomes and the same bytes.
final class SameLogTest {
  private static final int ENTRIES = 150;
  private static final int SEEDS = 100;
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final ReplicaLimits LIMITS =
      new ReplicaLimits(
          8,
          2,
          ReplicaLimits.DEFAULT.conflicts(),
          ReplicaLimits.DEFAULT.losses(),
          2_000,
          200,
          150,
          Integer.MAX_VALUE,
          1);

  @Test
  void replicasThatDifferInAllButTheLogComeToTheSame() {
    long only = Long.getLong("seed", -1);
    for (long seed = only < 0 ? 0 : only; seed < (only < 0 ? SEEDS : only + 1); seed++) {
      compare(seed);
    }
  }

  @Test
  void countingWhatIndexesReadIsFound() {
    assertDetected(Defect.COUNT_BY_OWN_INDEXES, "outcomes differ", SEEDS, SameLogTest::compare);
  }

  @Test
  void aStalePrefetchedValueIsDetected() {
    assertDetected(Defect.SERVE_STALE_PREFETCH, "outcomes differ", SEEDS, SameLogTest::compare);
  }

  @Test
  void aCanceledDeleteOfAStoredRecordIsDetected() {
    assertDetected(Defect.CANCEL_EARLIER_TOMBSTONE, "differ", SEEDS, SameLogTest::compare);
  }

  private static void compare(long seed) {
    List<LogEntry> log = new RandomLog(seed, DESCRIPTOR).entries(ENTRIES);
    // With the default limits, a prepare does not read the items that it overwrites.
    ReplicaLimits limits = seed % 4 == 3 ? ReplicaLimits.DEFAULT : LIMITS;
    Replica plain = new Replica(null, limits);
    Replica other = new Replica(RandomSource.seeded(~seed), limits);
    plain.apply(log);
    other.apply(log);
    for (LogEntry entry : log) {
      assertEquals(
          plain.results.get(entry.index()),
          other.results.get(entry.index()),
          () ->
              "outcomes differ, -Dseed="
                  + seed
                  + ", entry "
                  + entry.index()
                  + ": "
                  + Command.of(entry));
    }
    assertEquals(plain.state(), other.state(), () -> "states differ, -Dseed=" + seed);
  }

  /// Applies a log as a node does.
  private static final class Replica {
    final TreeMap<Long, Result> results = new TreeMap<>();

    /// Decides when it has which indexes, how slow its store is, and when it restarts; null for one
    /// that has none, and runs on.
    private final @Nullable RandomSource entropy;

    private final ReplicaLimits limits;
    private final StepLoop loop = new StepLoop();
    private MemoryStore store =
        new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
    private BufferingStore buffer;
    private LocalIndexes indexes = new LocalIndexes(DESCRIPTOR, List.of(), 0);
    private TableStateMachine machine;
    private Applier applier;
    private long indexId;

    Replica(@Nullable RandomSource entropy, ReplicaLimits limits) {
      this.entropy = entropy;
      this.limits = limits;
      buffer = newBuffer(store, entropy);
      machine = new TableStateMachine(buffer, DESCRIPTOR, indexes, limits);
      applier = applier(AppliedPosition.START);
    }

    /// Returns a buffer of a random size, or one that writes every batch through.
    private static BufferingStore newBuffer(Store store, @Nullable RandomSource by) {
      return by == null
          ? new BufferingStore(store, 1, 0)
          : new BufferingStore(store, 1L << by.between(9, 16), 0);
    }

    private Applier applier(AppliedPosition from) {
      return new Applier(buffer, machine, DESCRIPTOR.id(), from, (_, _) -> false, this::applied);
    }

    private void applied(List<Applier.Applied> entries) {
      for (Applier.Applied each : entries) {
        Result before = results.put(each.entry().index(), each.result());
        assertTrue(
            before == null || before.equals(each.result()),
            () -> "again: " + each.result() + " instead of " + before);
      }
    }

    void apply(List<LogEntry> log) {
      int next = 0;
      while (next < log.size()) {
        int count = entropy == null ? 1 : 1 + entropy.below(4);
        int end = Math.min(log.size(), next + count);
        applier.add(log.subList(next, end));
        next = end;
        if (entropy == null || entropy.chance(0.8)) {
          loop.settle();
        }
        if (entropy != null) {
          next = entropy.chance(0.08) ? restart(entropy) : next;
          befall(entropy);
        }
      }
      loop.settle();
    }

    private void befall(RandomSource by) {
      switch (by.below(12)) {
        case 0, 1 -> indexes.define(List.of(new IndexSpec(++indexId, "by", List.of("n"))));
        case 2, 3 -> indexes.define(List.of());
        case 4 -> store.readsLate(by.chance(0.5));
        case 5 -> buffer.flush();
        default -> {}
      }
    }

    /// Ends as by `kill -9`, and begins with what is on disk. Returns how much of the log that has.
    private int restart(RandomSource by) {
      applier.close();
      List<IndexSpec> known = indexes.all().stream().map(IndexAndExpiryEntries::spec).toList();
      store.crash(by);
      store = store.reopen(loop);
      buffer = newBuffer(store, by);
      indexes = new LocalIndexes(DESCRIPTOR, known, indexId);
      machine = new TableStateMachine(buffer, DESCRIPTOR, indexes, limits);
      AppliedPosition reached = position();
      machine.load(() -> {});
      loop.settle();
      applier = applier(reached);
      return (int) reached.index();
    }

    private AppliedPosition position() {
      Bytes key = StoreKeys.position(DESCRIPTOR.id());
      List<Store.Entry> found =
          store.look(new Store.Range(key, key.successor(), 1, Integer.MAX_VALUE)).entries();
      try {
        return found.isEmpty()
            ? AppliedPosition.START
            : AppliedPosition.decode(found.getFirst().value());
      } catch (MalformedException e) {
        throw new AssertionError(e);
      }
    }

    /// All that a snapshot carries.
    String state() {
      buffer.flushBuffer();
      loop.settle();
      StringBuilder all = new StringBuilder();
      for (Store.Range range : machine.snapshotRanges()) {
        for (Store.Entry entry : store.look(range).entries()) {
          all.append(entry.key().toHex()).append(' ').append(entry.value().toHex()).append('\n');
        }
      }
      return all.toString();
    }
  }
}
