package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Item;
import dev.gamut.model.LostValue;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a replica keeps of the values that it lost, at each bound and one past it.
final class ConflictLedgerTest {
  private static final long WINDOW = 1_000;
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(7), new TableId(1), 1, 1, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final Bytes WATCHES = StoreKeys.conflict(DESCRIPTOR, Long.MAX_VALUE);

  private final StepLoop loop = new StepLoop();
  private MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.WHEN_TOLD));
  private long nowMillis = 1_000_000;
  private long counted;

  /// The part of [#nowMillis] that did not really pass.
  private long clockErrorMillis;

  private ConflictLedger ledger() {
    ConflictLedger ledger =
        new ConflictLedger(
            store,
            DESCRIPTOR,
            new ConflictLedger.Bounds(WINDOW, 64),
            new ConflictLedger.Witness(
                () -> nowMillis,
                () -> (nowMillis - clockErrorMillis) * 1_000_000,
                () -> counted++));
    List<Boolean> loaded = new ArrayList<>();
    ledger.load(() -> loaded.add(true));
    assertEquals(List.of(true), loaded);
    return ledger;
  }

  private static LostValue value(String key, long sequence) {
    Version version = new Version(HybridTime.ofMillis(sequence), new Dot(1, sequence));
    Version winner = new Version(HybridTime.ofMillis(sequence + 1), new Dot(2, sequence));
    Value bytes = Value.bytes(Bytes.utf8("v" + sequence % 10));
    return new LostValue(Bytes.utf8(key), new Item.Sibling(version, bytes), winner);
  }

  private void lose(ConflictLedger ledger, LostValue... values) {
    Store.Batch batch = new Store.Batch();
    ledger.add(List.of(values), true, batch);
    ledger.save(batch);
    store.write(batch);
  }

  private static Result.ConflictsResult page(
      ConflictLedger ledger, @Nullable String key, long below, int countMax) {
    List<Result> answers = new ArrayList<>();
    Bytes encodedKey = key == null ? null : Bytes.utf8(key);
    ledger.read(
        new Operation.GetConflicts(DESCRIPTOR.id(), encodedKey, below, countMax, 1 << 20),
        answers::add);
    return assertInstanceOf(Result.ConflictsResult.class, answers.getFirst());
  }

  private static List<Long> sequences(Result.ConflictsResult page) {
    return page.conflicts().stream().map(n -> n.value().lost().dot().sequence()).toList();
  }

  private static List<Long> all(ConflictLedger ledger) {
    return sequences(page(ledger, null, Long.MAX_VALUE, 1_000));
  }

  /// Records of values in the store, whether or not anybody is shown them.
  private int stored() {
    return store
        .look(
            new Store.Range(
                StoreKeys.conflict(DESCRIPTOR, Long.MAX_VALUE - 1),
                StoreKeys.conflict(DESCRIPTOR, 0),
                1_000_000,
                Integer.MAX_VALUE))
        .entries()
        .size();
  }

  @Test
  void theLatestLossComesFirstPageByPage() {
    ConflictLedger ledger = ledger();
    lose(ledger, value("a", 1), value("b", 2));
    nowMillis++;
    lose(ledger, value("a", 3));
    assertEquals(3, counted);
    Result.ConflictsResult first = page(ledger, null, Long.MAX_VALUE, 2);
    assertEquals(List.of(3L, 2L), sequences(first));
    assertEquals(nowMillis, first.conflicts().getFirst().millis());
    assertEquals(value("a", 3), first.conflicts().getFirst().value());
    Result.ConflictsResult second = page(ledger, null, first.below(), 2);
    assertEquals(List.of(1L), sequences(second));
    assertEquals(0, second.below());
  }

  @Test
  void oneKeyIsAskedFor() {
    ConflictLedger ledger = ledger();
    lose(ledger, value("a", 1), value("b", 2), value("a", 3), value("b", 4));
    assertEquals(List.of(3L, 1L), sequences(page(ledger, "a", Long.MAX_VALUE, 10)));
    Result.ConflictsResult first = page(ledger, "a", Long.MAX_VALUE, 1);
    assertEquals(List.of(3L), sequences(first));
    assertEquals(List.of(1L), sequences(page(ledger, "a", first.below(), 1)));
  }

  @Test
  void aValueIsShownUntilTheWindowIsOver() {
    ConflictLedger ledger = ledger();
    lose(ledger, value("a", 1));
    nowMillis += WINDOW;
    assertEquals(List.of(1L), all(ledger));
    lose(ledger);
    assertEquals(1, stored());
    nowMillis++;
    assertEquals(List.of(), all(ledger));
    assertEquals(1, stored());
    lose(ledger);
    assertEquals(0, stored(), "the next batch takes it out of the store");
  }

  private void stepClock(long millis) {
    nowMillis += millis;
    clockErrorMillis += millis;
  }

  @Test
  void aClockThatIsAheadAfterARestartDeletesNothing() {
    lose(ledger(), value("a", 1));
    stepClock(2 * WINDOW);
    ConflictLedger restarted = ledger();
    lose(restarted);
    stepClock(-2 * WINDOW);
    assertEquals(List.of(1L), all(restarted));
    nowMillis += WINDOW + 1;
    lose(restarted);
    assertEquals(0, stored());
  }

  @Test
  void valuesRecordedWhileTheClockWasBehindAreListedForAWindow() {
    stepClock(-2 * WINDOW);
    ConflictLedger ledger = ledger();
    lose(ledger, value("a", 1));
    stepClock(2 * WINDOW);
    nowMillis += WINDOW;
    lose(ledger);
    assertEquals(List.of(1L), all(ledger));
    nowMillis++;
    assertEquals(List.of(), all(ledger));
  }

  @Test
  void aRestartWithAnotherClockHidesNothingForAWindow() {
    lose(ledger(), value("a", 1));
    stepClock(2 * WINDOW);
    ConflictLedger restarted = ledger();
    assertEquals(List.of(1L), all(restarted));
    nowMillis += WINDOW + 1;
    assertEquals(List.of(), all(restarted));
  }

  @Test
  void aClockThatStepsBackDoesNotDisturbTheOrder() {
    ConflictLedger ledger = ledger();
    lose(ledger, value("a", 1));
    nowMillis -= 10;
    lose(ledger, value("a", 2));
    Result.ConflictsResult both = page(ledger, null, Long.MAX_VALUE, 10);
    assertEquals(List.of(2L, 1L), sequences(both));
    assertEquals(
        List.of(1_000_000L, 1_000_000L),
        both.conflicts().stream().map(Result.ConflictEntry::millis).toList());
  }

  @Test
  void noValueIsEvictedWithinTheWindow() {
    ConflictLedger ledger = ledger();
    Value large = Value.bytes(Bytes.wrap(new byte[1 << 20]));
    for (int i = 1; i <= 17; i++) {
      LostValue small = value("a", i);
      lose(
          ledger,
          new LostValue(
              small.encodedKey(), new Item.Sibling(small.lost().version(), large), small.winner()));
    }
    assertEquals(17, stored());
  }

  @Test
  void frequentRestartsDoNotRetainValuesIndefinitely() {
    for (int i = 1; i <= 300; i++) {
      nowMillis += WINDOW / 2;
      lose(ledger(), value("a", i));
    }
    assertEquals(256, stored());
  }

  /// What was flushed is there again, and what was not is applied again: once.
  @Test
  void aCrashNeitherLosesNorRepeats() {
    ConflictLedger before = ledger();
    lose(before, value("a", 1), value("a", 2));
    store.flush();
    assertTrue(store.completeFlush());
    lose(before, value("a", 3));
    assertEquals(List.of(3L, 2L, 1L), all(before));
    store.crashKeeping(0);
    store = store.reopen(loop);
    ConflictLedger after = ledger();
    assertEquals(List.of(2L, 1L), all(after));
    lose(after, value("a", 3));
    lose(after, value("a", 4));
    assertEquals(List.of(4L, 3L, 2L, 1L), all(after));
  }

  @Test
  void laterWritesAreRecordedForAnyNumberOfKeys() {
    lose(
        ledger(),
        LongStream.rangeClosed(1, 11_000)
            .mapToObj(i -> value("k" + i, i))
            .toArray(LostValue[]::new));
    collect(ledger(), "k10999", 20_000);
    collect(ledger(), "k11000", 11_000);
    assertEquals(List.of(10_999L), notRestorable(ledger()));
  }

  @Test
  void laterWritesAreRetainedAsLongAsTheirEntries() {
    ConflictLedger ledger = ledger();
    for (long i = 1; i <= 9; i++) {
      lose(ledger, value("k" + i, i));
      collect(ledger, "k" + i, 99);
      assertEquals(all(ledger), notRestorable(ledger));
      nowMillis += WINDOW / 2;
    }
    nowMillis += WINDOW;
    lose(ledger);
    assertEquals(1, watchRecords().size());
  }

  @Test
  void theEntriesOfEarlierReleasesAreWatched() {
    lose(ledger(), value("a", 1), value("b", 2));
    store.write(new Store.Batch().deleteRange(WATCHES, StoreKeys.behind(WATCHES)));
    collect(ledger(), "a", 9);
    assertEquals(List.of(1L), notRestorable(ledger()));
  }

  @Test
  void onlyWatchedKeysAreRecordedInAStableFormat() {
    lose(ledger(), value("a", 1));
    collect(ledger(), "a", 9);
    collect(ledger(), "b", 9);
    assertEquals(
        List.of(
            "=01030202",
            "000003=4000000800000002",
            "01010161=00000a000000000002000000000000000900000000000000"),
        watchRecords());
  }

  /// Removes the tombstone of the write that beats the value with the given sequence number.
  private void collect(ConflictLedger ledger, String key, long sequence) {
    Store.Batch batch = new Store.Batch();
    Item delete = Item.of(value(key, sequence).winner(), Value.TOMBSTONE);
    ledger.changed(Bytes.utf8(key), delete, Item.NOTHING, batch);
    ledger.save(batch);
    store.write(batch);
  }

  private static List<Long> notRestorable(ConflictLedger ledger) {
    return page(ledger, null, Long.MAX_VALUE, 1_000).conflicts().stream()
        .map(each -> each.value().lost())
        .filter(lost -> LostValue.Absence.of(lost) != LostValue.Absence.UNCHANGED)
        .map(lost -> lost.dot().sequence())
        .toList();
  }

  private List<String> watchRecords() {
    return store
        .look(new Store.Range(WATCHES, StoreKeys.behind(WATCHES), 99, 1 << 20))
        .entries()
        .stream()
        .map(
            each -> each.key().toHex().substring(2 * WATCHES.length()) + "=" + each.value().toHex())
        .toList();
  }
}
