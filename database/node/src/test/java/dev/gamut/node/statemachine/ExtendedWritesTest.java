package dev.gamut.node.statemachine;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Filter;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.node.statemachine.MigrationStepsTest.Partition;
import dev.gamut.storage.Store;
import dev.gamut.wire.ExtendedWrite;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.ReturnedItem;
import dev.gamut.wire.Returning;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Field conditions and returned values in the log of a partition.
final class ExtendedWritesTest {
  private static final Condition ALWAYS = new Condition.Always();
  private static final Bytes KEY = Key.of("k").encodedKey(PartitionBy.RANGE);
  private static final TableSpec TABLE = TableSpec.consensus("stock").withReplicas(1);
  private static final Operation.Write ADD =
      new Operation.Update(KEY, ALWAYS, Change.add("n", 1).orCreate("{}"), 1 << 20);
  private static final Operation.Write DELETE = new Operation.Delete(KEY, ALWAYS);

  private final Partition partition = new Partition(3, TABLE);

  private static OperationId id(long number) {
    return new OperationId(9, number, 1, HybridTime.ofMillis(1_000_000));
  }

  private static Operation.Write put(Value value) {
    return new Operation.Put(KEY, ALWAYS, value);
  }

  private static Operation returning(Returning returning, Operation.Write write) {
    return ExtendedWrite.of(write, null, returning);
  }

  private static Outcome outcome(Result result) {
    return assertInstanceOf(Result.Written.class, result).outcome();
  }

  private static @Nullable String returned(Result result) {
    Item item =
        ReturnedItem.of(assertInstanceOf(Outcome.Changed.class, outcome(result)), Returning.NEW)
            .item();
    return item == null ? null : item.single().value().asText();
  }

  private List<Store.Entry> records() {
    return partition.store.look(partition.machine.outcomes().returned().range()).entries();
  }

  @Test
  void aFieldConditionFailsUnlessTheDocumentMatches() {
    Operation absent = ExtendedWrite.of(ADD, Filter.missing("n"), Returning.NOTHING);
    assertEquals(
        new Outcome.Impossible(Version.NONE, ExtendedWrite.UNMET),
        outcome(partition.apply(id(1), absent)));
    partition.apply(id(2), ADD);
    Operation other = ExtendedWrite.of(DELETE, Filter.eq("n", 2), Returning.NOTHING);
    assertInstanceOf(Outcome.Impossible.class, outcome(partition.apply(id(3), other)));
    Operation matching = ExtendedWrite.of(DELETE, Filter.eq("n", 1), Returning.NOTHING);
    assertInstanceOf(Outcome.Applied.class, outcome(partition.apply(id(4), matching)));
    assertNull(partition.held("k"));
  }

  @Test
  void aRetryReturnsTheSameItemFromTheBatchTheStoreAndASnapshot() {
    Operation write = returning(Returning.NEW, ADD);
    Result first = partition.applyToBatch(id(1), write);
    assertEquals("{\"n\":1}", returned(first));
    partition.applyToBatch(id(2), ADD);
    assertEquals(first, partition.apply(id(1), write));
    partition.restart();
    assertEquals(first, partition.apply(id(1), write));

    Partition follower = new Partition(3, TABLE);
    for (Store.Range range : partition.machine.snapshotRanges()) {
      for (Store.Entry entry : partition.store.look(range).entries()) {
        follower.store.write(new Store.Batch().put(entry.key(), entry.value()));
      }
    }
    follower.restart();
    assertEquals(first, follower.apply(id(1), write));
  }

  @Test
  void aRetryThatAsksForAnotherItemIsADifferentWrite() {
    partition.apply(id(1), returning(Returning.NEW, ADD));
    assertEquals(Result.Refused.idReused(id(1)), partition.apply(id(1), ADD));
    assertEquals(
        Result.Refused.idReused(id(1)), partition.apply(id(1), returning(Returning.OLD, ADD)));
  }

  @Test
  void anExpiredItemIsNotReturned() {
    partition.apply(id(1), put(Value.text("brief").withTtl(1)));
    assertNull(returned(partition.apply(id(2), returning(Returning.OLD, DELETE))));
  }

  @Test
  void anItemThatIsTooLargeToReturnRejectsTheWrite() {
    String largest = "x".repeat(Limits.RETURNED_VALUE_SIZE_MAX);
    partition.apply(id(1), put(Value.text(largest)));
    Operation larger = returning(Returning.OLD, put(Value.text(largest + "x")));
    assertEquals(largest, returned(partition.apply(id(2), larger)));
    Item before = requireNonNull(partition.held("k"));
    assertInstanceOf(
        Outcome.Impossible.class,
        outcome(partition.apply(id(3), returning(Returning.OLD, DELETE))));
    assertEquals(before, partition.held("k"));
  }

  @Test
  void theRecordIsDeletedWithItsOutcome() {
    partition.apply(id(1), returning(Returning.OLD, DELETE));
    Store.Entry record = records().getFirst();
    assertEquals(
        "0100000003040000000000000003ff7265706c792f09000000000000000100000000000000 01",
        HexFormat.of().formatHex(record.key().toByteArray())
            + " "
            + HexFormat.of().formatHex(record.value().toByteArray()));
    partition.restart();
    OperationId next = new OperationId(9, 2, 2, id(2).expires());
    partition.apply(next, returning(Returning.NEW, ADD));
    assertEquals(1, records().size());
    partition.index = 2_000_000;
    partition.apply(new OperationId(10, 1, 1, HybridTime.ofMillis(9_000_000)), ADD);
    assertEquals(List.of(), records());
  }

  /// Golden bytes: the page is stored in the log of the target table.
  @Test
  void aMigrationsPageEndsWithTheClientTheNumberAndTheItem() {
    partition.apply(id(5), returning(Returning.NEW, ADD));
    Bytes item = requireNonNull(partition.held("k")).encode();
    Result page = partition.apply(new MigrationRequest.LockAll(30, 2500, WriteName.NONE));
    String state = assertInstanceOf(Result.MigrationState.class, page).state().toHex();
    String ending = "00" + "0905" + HexFormat.of().toHexDigits((byte) item.length()) + item.toHex();
    assertTrue(state.endsWith(ending), state);
  }

  @Test
  void aMigrationTransfersReturnedItemsInPagesOfBoundedSize() {
    List<Operation> writes = new ArrayList<>();
    List<Result> results = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      Operation.Write put = put(Value.text(i + "x".repeat(1000)));
      writes.add(i % 3 == 0 ? put : returning(Returning.OLD, put));
      results.add(partition.apply(id(i + 1), writes.get(i)));
    }
    Partition target = new Partition(4, TableCopy.copyOf(new TableId(3), TABLE, "copy_4"));
    WriteName from = WriteName.NONE;
    int step = 0;
    do {
      Result.MigrationState page =
          (Result.MigrationState) partition.apply(new MigrationRequest.LockAll(30, 2500, from));
      assertTrue(page.state().length() < 4000, "the page has " + page.state().length() + " bytes");
      MigrationRequest.Copier copier = new MigrationRequest.Copier(20, ++step, 5);
      target.apply(new MigrationRequest.MergeOutcomes(copier, List.of(page.state())));
      from = page.next();
    } while (!from.isNone());
    target.restart();
    for (int i = 0; i < writes.size(); i++) {
      assertEquals(results.get(i), target.apply(id(i + 1), writes.get(i)));
    }
  }
}
