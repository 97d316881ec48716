package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.ChangeRecord.ItemChange;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ChangeFeedTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private TableStateMachine machine = machine();
  private long index;

  private TableStateMachine machine() {
    return new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0));
  }

  private void apply(long millis, Operation operation) {
    index++;
    Store.Batch batch = new Store.Batch();
    Bytes command = new Command(1, OperationId.NONE, operation).encode();
    machine.apply(new LogEntry(index, 1, HybridTime.ofMillis(millis), command), batch, _ -> {});
    loop.settle();
    machine.save(batch);
    long _ = store.write(batch);
    machine.written();
  }

  private void put(long millis, String key, String value) {
    Bytes encodedKey = Key.of(key).encodedKey(PartitionBy.RANGE);
    apply(millis, new Operation.Put(encodedKey, new Condition.Always(), Value.text(value)));
  }

  private void delete(long millis, String key) {
    Bytes encodedKey = Key.of(key).encodedKey(PartitionBy.RANGE);
    apply(millis, new Operation.Delete(encodedKey, new Condition.Always()));
  }

  /// `index: before>after`, of each change that is kept.
  private List<String> kept() throws MalformedException {
    List<String> kept = new ArrayList<>();
    List<Store.Entry> entries = new ArrayList<>();
    store.scan(ChangeFeed.all(DESCRIPTOR), page -> entries.addAll(page.entries()));
    loop.settle();
    for (Store.Entry entry : entries) {
      for (ItemChange change : ChangeRecord.decode(entry.value()).changes()) {
        kept.add(
            StoreKeys.changeIndex(entry.key())
                + ": "
                + text(change.before())
                + ">"
                + text(change.after()));
      }
    }
    return kept;
  }

  private static @Nullable String text(@Nullable Item item) {
    return item == null ? null : ItemChange.isOmitted(item) ? "?" : item.single().value().asText();
  }

  /// Whoever releases what has expired hears of it, also when somebody takes the key at once.
  @Test
  void anExpiryIsAChangeOfItsOwn() throws MalformedException {
    Bytes seat = Key.of("seat").encodedKey(PartitionBy.RANGE);
    apply(10, new Operation.KeepChanges(1_000, false));
    Condition free = new Condition.Absent();
    apply(20, new Operation.Put(seat, free, Value.text("ann").withTtl(10)));
    apply(25, new Operation.Put(seat, new Condition.Always(), Value.text("bob").withTtl(10)));
    apply(40, new Operation.Put(seat, free, Value.text("cem").withTtl(10)));
    apply(60, new Operation.Delete(seat, new Condition.Always()));
    assertEquals(
        List.of("2: null>ann", "3: ann>bob", "4: bob>null", "4: null>cem", "5: cem>null"), kept());
  }

  @Test
  void changesAreKeptFromTheEntryThatSaysSo() throws MalformedException {
    put(1, "a", "1");
    apply(2, new Operation.KeepChanges(1_000, false));
    put(3, "a", "2");
    put(4, "b", "3");
    delete(5, "a");
    delete(6, "a");
    assertEquals(List.of("3: 1>2", "4: null>3", "5: 2>null"), kept());
    assertEquals(2, machine.changes().from());
    assertEquals(5, machine.changes().last());
  }

  @Test
  void oldValuesAreOmittedBetweenTheEntriesThatSaySoAlsoAfterARestart() throws MalformedException {
    apply(1, new Operation.KeepChanges(1_000, false));
    put(2, "a", "1");
    apply(3, new Operation.KeepChanges(1_000, false, true));
    machine = machine();
    machine.load(() -> {});
    loop.settle();
    put(4, "a", "2");
    put(5, "b", "3");
    delete(6, "b");
    delete(7, "b");
    apply(8, new Operation.KeepChanges(1_000, false));
    put(9, "a", "4");

    assertEquals(List.of("2: null>1", "4: ?>2", "5: ?>3", "6: ?>null", "9: 2>4"), kept());
    assertEquals(1, machine.changes().from());
  }

  @Test
  void aPutReadsNothingForAFeedOfNewValues() {
    Bytes key = Key.of("a").encodedKey(PartitionBy.RANGE);
    Operation put = new Operation.Put(key, new Condition.Always(), Value.text("1"));
    LogEntry entry =
        new LogEntry(9, 1, HybridTime.ofMillis(9), new Command(1, OperationId.NONE, put).encode());
    apply(1, new Operation.KeepChanges(1_000, false));
    assertEquals(1, machine.keysToRead(entry).size());

    apply(2, new Operation.KeepChanges(1_000, false, true));
    assertEquals(List.of(), machine.keysToRead(entry));
  }

  /// Only a replica that knows of an index reads the item that an unconditional put replaces.
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFeedOfNewValuesHasTheSameExpirationsWithAndWithoutAnIndex(boolean hasIndex)
      throws MalformedException {
    List<IndexSpec> indexes = hasIndex ? List.of(new IndexSpec(5, "a", List.of("a"))) : List.of();
    machine = new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, indexes, 5));
    Bytes seat = Key.of("seat").encodedKey(PartitionBy.RANGE);
    apply(10, new Operation.KeepChanges(1_000, false, true));
    apply(20, new Operation.Put(seat, new Condition.Always(), Value.text("ann").withTtl(10)));
    apply(40, new Operation.Put(seat, new Condition.Always(), Value.text("bob").withTtl(10)));
    apply(60, new Operation.Put(seat, new Condition.Absent(), Value.text("cem").withTtl(10)));
    apply(80, new Operation.Delete(seat, new Condition.Always()));

    assertEquals(List.of("2: ?>ann", "3: ?>bob", "4: bob>null", "4: ?>cem", "5: cem>null"), kept());
  }

  @Test
  void theyGoWhenTheLogHasPassedTheirTime() throws MalformedException {
    apply(1, new Operation.KeepChanges(800, false));
    for (int i = 1; i <= 20; i++) {
      put(100L * i, "a", "" + i);
    }
    // One at 1100 and later is kept, and a stretch is as long as an eighth.
    assertEquals("12: 10>11", kept().getFirst());
    assertEquals(11, machine.changes().from());
    machine = machine();
    machine.load(() -> {});
    loop.settle();
    assertEquals(11, machine.changes().from());
    assertEquals(800, machine.changes().retentionMillis());
    apply(3_000, new Operation.KeepChanges(0, false));
    assertEquals(List.of(), kept());
  }
}
