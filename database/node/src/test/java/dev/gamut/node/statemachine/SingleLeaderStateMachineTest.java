package dev.gamut.node.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.LostValue;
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
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which writes of an earlier leader are noted as lost.
final class SingleLeaderStateMachineTest {
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          new PartitionId(5), new TableId(3), 1, 7, Bytes.EMPTY, null, List.of(new NodeId(1)));
  private static final HybridTime NEVER = HybridTime.ofMillis(1_000_000);
  private static final Value VALUE = Value.bytes(Bytes.utf8("value"));

  private final StepLoop loop = new StepLoop();
  private MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private SingleLeaderStateMachine machine = machine();
  private long index;

  private SingleLeaderStateMachine machine() {
    LocalIndexes indexes = new LocalIndexes(DESCRIPTOR, List.of(), 0);
    return new SingleLeaderStateMachine(
        store,
        DESCRIPTOR,
        new TableStateMachine(store, DESCRIPTOR, indexes),
        Acknowledgement.ASYNC);
  }

  /// The node starts again.
  private void restart() {
    machine = machine();
    List<Boolean> loaded = new ArrayList<>();
    machine.load(() -> loaded.add(true));
    loop.settle();
    assertEquals(List.of(true), loaded);
  }

  /// The log goes on by an entry, which is applied and written.
  private Result apply(long term, Bytes payload) {
    index++;
    LogEntry entry = new LogEntry(index, term, HybridTime.ofMillis(1_000 + index), payload);
    Store.Batch batch = new Store.Batch();
    List<Result> results = new ArrayList<>();
    machine.apply(entry, batch, results::add);
    loop.settle();
    machine.save(batch);
    batch.put(StoreKeys.position(DESCRIPTOR.id()), entry.position().encode());
    assertTrue(store.write(batch) != Store.STALLED);
    machine.written();
    assertEquals(1, results.size());
    return results.getFirst();
  }

  private Outcome write(long term, Command command) {
    return assertInstanceOf(Result.Written.class, apply(term, command.encode())).outcome();
  }

  private static Bytes encodedKey(String key) {
    return Key.of(key).encodedKey(PartitionBy.RANGE);
  }

  private static Command put(OperationId id, String key) {
    return new Command(1, id, new Operation.Put(encodedKey(key), new Condition.Always(), VALUE));
  }

  private static OperationId id(long sequence) {
    return new OperationId(9, sequence, 1, NEVER);
  }

  /// What an earlier leader had at an index of its log, in term 1.
  private static LogEntry had(long index, Command command) {
    return new LogEntry(index, 1, HybridTime.ofMillis(500 + index), command.encode());
  }

  private List<LostValue> losses() {
    List<Result> answers = new ArrayList<>();
    machine.readLosses(
        new Operation.GetConflicts(DESCRIPTOR.id(), null, Long.MAX_VALUE, 100, 1 << 20),
        answers::add);
    loop.settle();
    return assertInstanceOf(Result.ConflictsResult.class, answers.getFirst()).conflicts().stream()
        .map(Result.ConflictEntry::value)
        .toList();
  }

  private List<Bytes> lostKeys() {
    return losses().stream().map(LostValue::encodedKey).toList();
  }

  @Test
  void aLostPutAndALostDeleteAreNotedWithTheirVersions() {
    apply(2, Bytes.EMPTY);
    Operation delete = new Operation.Delete(encodedKey("b"), new Condition.Always());
    apply(2, had(4, put(id(1), "a")).asLost());
    apply(2, had(5, new Command(1, id(2), delete)).asLost());
    assertEquals(List.of(encodedKey("b"), encodedKey("a")), lostKeys());
    LostValue put = losses().getLast();
    assertEquals(VALUE, put.lost().value());
    assertEquals(new Version(HybridTime.ofMillis(504), new Dot(7, 4)), put.lost().version());
    assertEquals(new Version(HybridTime.ofMillis(1_002), new Dot(7, 2)), put.winner());
    assertTrue(losses().getFirst().lost().value().isTombstone());
  }

  @Test
  void noEntryWithoutAWriteAndNoConditionalWriteIsLost() {
    apply(2, Bytes.EMPTY);
    apply(2, new LogEntry(4, 1, HybridTime.ofMillis(504), Bytes.EMPTY).asLost());
    Operation first = new Operation.Put(encodedKey("a"), new Condition.Absent(), VALUE);
    apply(2, had(5, new Command(1, id(1), first)).asLost());
    assertEquals(List.of(), losses());
  }

  @Test
  void aWriteThatIsKnownAsAppliedIsNotLost() {
    assertInstanceOf(Outcome.Applied.class, write(2, put(id(1), "a")));
    apply(2, had(4, put(id(1), "a")).asLost());
    assertEquals(List.of(), losses(), "an applied write is reported as lost");
  }

  @Test
  void aWriteThatTookEffectWhenItWasRepeatedIsNotLostEvenOnceItsOutcomeIsForgotten() {
    write(2, put(id(1), "a"));
    write(2, put(id(2), "b").asRetry());
    write(2, put(new OperationId(9, 3, 3, NEVER), "c"));
    apply(2, had(4, put(id(2), "b")).asLost());
    assertEquals(List.of(), losses());
    apply(2, had(5, put(id(1), "a")).asLost());
    assertEquals(List.of(encodedKey("a")), lostKeys(), "nobody knows any more");
  }

  /// Another node leads, and the one that did does not answer.
  private void failOver(long term) {
    apply(
        term,
        new LogEntry.Joined(new NodeId((int) term), false, HybridTime.ZERO, List.of()).encode());
  }

  /// Callers over HTTP do not say that they repeat it.
  @Test
  void aWriteThatTookEffectWhileTheFormerLeaderWasAwayIsNotLost() {
    failOver(1);
    failOver(2);
    write(2, put(id(1), "a"));
    write(2, put(new OperationId(9, 3, 3, NEVER), "b"));
    apply(2, had(4, put(id(1), "a")).asLost());
    assertEquals(List.of(), losses());
    apply(2, had(5, put(id(2), "c")).asLost());
    assertEquals(List.of(encodedKey("c")), lostKeys());
  }

  /// Its caller has given its id to another write.
  @Test
  void aWriteIsLostThoughAnotherWithItsIdTookEffect() {
    failOver(1);
    failOver(2);
    write(2, put(id(1), "b"));
    apply(2, had(4, put(id(1), "a")).asLost());
    assertEquals(List.of(encodedKey("a")), lostKeys());
  }

  @Test
  void aWriteAfterALaterFailoverIsNotLostEitherHoweverManyCameAfterTheFirst() {
    failOver(1);
    failOver(2);
    for (long sequence = 1; sequence <= 10_000; sequence++) {
      write(2, put(new OperationId(9, sequence, sequence, NEVER), "a"));
    }
    failOver(3);
    write(3, put(id(20_000), "b"));
    write(3, put(new OperationId(9, 20_001, 20_001, NEVER), "c"));
    apply(3, had(4, put(id(20_000), "b")).asLost());
    assertEquals(List.of(), losses());
  }

  @Test
  void aWriteThatWasRetriedTwiceIsNotLostWhileItsLaterRecordIsRetained() {
    write(2, put(id(1), "a").asRetry());
    write(2, put(id(1), "a").asRetry());
    for (long sequence = 2; sequence <= 10_000; sequence++) {
      write(2, put(new OperationId(9, sequence, sequence, NEVER), "b").asRetry());
    }
    apply(2, had(4, put(id(1), "a")).asLost());
    assertEquals(List.of(), losses());
  }

  @Test
  void aRepetitionThatWasRefusedSavesNoWrite() {
    failOver(1);
    failOver(2);
    write(2, put(new OperationId(9, 3, 3, NEVER), "b"));
    assertEquals(new Outcome.Unknown(Outcome.Cause.FORGOTTEN), write(2, put(id(1), "a").asRetry()));
    apply(2, had(4, put(id(1), "a")).asLost());
    assertEquals(List.of(encodedKey("a")), lostKeys());
  }

  private boolean wasDeletedSince(String key) {
    return losses().stream()
        .filter(loss -> loss.encodedKey().equals(encodedKey(key)))
        .anyMatch(loss -> loss.winner().dot().equals(Dot.NONE));
  }

  @Test
  void aLossSaysThatItsKeyWasDeletedSince() {
    failOver(1);
    failOver(2);
    Operation delete = new Operation.Delete(encodedKey("a"), new Condition.Always());
    write(2, new Command(1, id(1), delete));
    apply(2, had(4, put(id(2), "a")).asLost());
    apply(2, had(5, put(id(3), "b")).asLost());
    assertTrue(wasDeletedSince("a"), "before it was noted");
    assertFalse(wasDeletedSince("b"));
    write(2, new Command(1, id(4), new Operation.Delete(encodedKey("b"), new Condition.Always())));
    assertTrue(wasDeletedSince("b"), "after it was noted");
    restart();
    assertTrue(wasDeletedSince("a") && wasDeletedSince("b"));
  }

  @Test
  void aWriteThatIsRepeatedOnceItIsNotedAsLostDoesNotTakeEffect() {
    apply(2, had(4, put(id(1), "a")).asLost());
    Outcome late = write(2, put(id(1), "a").asRetry());
    assertEquals(new Outcome.Unknown(Outcome.Cause.LEADER_CHANGED), late);
    assertEquals(List.of(encodedKey("a")), lostKeys());
  }

  @Test
  void whatTheLogHasAfterAllIsNotLost() {
    Command first = put(OperationId.NONE, "a");
    write(1, first);
    write(1, put(OperationId.NONE, "b"));
    apply(2, Bytes.EMPTY);
    apply(2, had(1, first).asLost());
    assertEquals(List.of(), losses());
    apply(2, had(3, put(OperationId.NONE, "c")).asLost());
    assertEquals(List.of(encodedKey("c")), lostKeys(), "another term has that index");
  }

  @Test
  void aLossThatAnEarlierLeaderHadNotedAndLostIsThatOfTheWrite() {
    apply(4, Bytes.EMPTY);
    LogEntry write = had(4, put(id(1), "a"));
    LogEntry noted = new LogEntry(6, 2, HybridTime.ofMillis(600), write.asLost());
    LogEntry again = new LogEntry(7, 3, HybridTime.ofMillis(700), noted.asLost());
    apply(4, again.asLost());
    assertEquals(List.of(encodedKey("a")), lostKeys());
    assertEquals(new Dot(7, 4), losses().getFirst().lost().version().dot());
  }

  /// Two replicas may have had the same end of a log, and one that restarts tells its own again.
  @Test
  void whatIsToldTwiceIsNotedOnce() {
    apply(2, Bytes.EMPTY);
    LogEntry write = had(4, put(id(1), "a"));
    apply(2, write.asLost());
    apply(2, write.asLost());
    assertEquals(List.of(encodedKey("a")), lostKeys());
    write(2, put(new OperationId(9, 3, 3, NEVER), "next"));
    apply(2, write.asLost());
    assertEquals(List.of(encodedKey("a")), lostKeys(), "its client has gone on");
  }

  @Test
  void whatWasNotedAndWhatIsNeededToNoteTheRestSurvivesARestart() {
    Command first = put(OperationId.NONE, "first");
    write(1, first);
    write(2, put(id(1), "repeated").asRetry());
    write(2, put(new OperationId(9, 2, 2, NEVER), "next"));
    apply(2, had(4, put(OperationId.NONE, "lost")).asLost());
    List<LostValue> before = losses();
    assertEquals(1, before.size());
    restart();
    assertEquals(before, losses());
    assertEquals(index, machine.writtenIndex());
    assertNotNull(machine.predictOutcome(id(2), NEVER, DeduplicationTable.Ahead.NOTHING));
    apply(2, had(1, first).asLost());
    apply(2, had(5, put(id(1), "repeated")).asLost());
    assertEquals(before, losses(), "neither is lost");
    apply(2, had(6, put(OperationId.NONE, "later")).asLost());
    assertEquals(List.of(encodedKey("later"), encodedKey("lost")), lostKeys());
  }

  @Test
  void aSnapshotCarriesWhatWasNotedAndWhatIsNeededToNoteTheRest() throws MalformedException {
    Command first = put(OperationId.NONE, "first");
    write(1, first);
    write(2, put(id(1), "repeated").asRetry());
    write(2, put(new OperationId(9, 2, 2, NEVER), "next"));
    apply(2, had(4, put(OperationId.NONE, "lost")).asLost());
    List<LostValue> before = losses();
    installSnapshot();
    assertEquals(before, losses());
    apply(2, had(1, first).asLost());
    apply(2, had(5, put(id(1), "repeated")).asLost());
    assertEquals(before, losses(), "neither is lost");
  }

  /// Another replica takes the place of this one, with nothing but a snapshot of it.
  private void installSnapshot() throws MalformedException {
    List<SnapshotReader.Chunk> chunks = new ArrayList<>();
    List<Store.Range> ranges = machine.snapshotRanges();
    try (SnapshotReader reader = new SnapshotReader(store.view(), ranges, 1 << 20)) {
      reader.next(chunks::add);
      loop.settle();
    }
    assertTrue(chunks.getFirst().last());
    Bytes position = StoreKeys.position(DESCRIPTOR.id());
    store = new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
    SnapshotInstaller installer =
        new SnapshotInstaller(store, StoreKeys.installing(DESCRIPTOR.id()), position, ranges);
    installer.begin(() -> {});
    loop.settle();
    installer.chunk(chunks.getFirst().data(), () -> {});
    AppliedPosition reached = new AppliedPosition(index, 2, HybridTime.ofMillis(1_000 + index));
    installer.finish(new Store.Batch().put(position, reached.encode()), () -> {});
    loop.settle();
    restart();
  }

  @Test
  void deletesAreRecordedExactlyInBatchesAndInAnyNumber() {
    failOver(1);
    failOver(2);
    Condition always = new Condition.Always();
    var step =
        new TransactionRequest.Step(
            0,
            DESCRIPTOR.table(),
            encodedKey("b"),
            always,
            new Operation.Delete(encodedKey("b"), always));
    write(
        2,
        new Command(
            1,
            id(4),
            new Operation.OfTransaction(
                new TransactionRequest.Decide(List.of(step), List.of(), 0, List.of()))));
    for (int i = 0; i <= 10_000; i++) {
      write(
          2,
          new Command(1, id(5 + i), new Operation.Delete(encodedKey(i == 0 ? "a" : "x"), always)));
    }
    restart();
    apply(2, had(4, put(id(1), "a")).asLost());
    apply(2, had(5, put(id(2), "b")).asLost());
    apply(2, had(6, put(id(3), "c")).asLost());
    assertEquals(
        List.of(false, true, true),
        losses().stream().map(each -> each.winner().dot().equals(Dot.NONE)).toList());
    assertEquals(LostValue.Absence.UNCHANGED, LostValue.Absence.of(losses().getFirst().lost()));
  }

  @Test
  void aDeleteIsAlsoRecordedWhereThePreviousReleaseReadsIt() {
    failOver(1);
    failOver(2);
    write(2, new Command(1, id(4), new Operation.Delete(encodedKey("a"), new Condition.Always())));
    Bytes watches = StoreKeys.conflict(DESCRIPTOR, Long.MAX_VALUE);
    store.write(new Store.Batch().deleteRange(watches, StoreKeys.behind(watches)));
    restart();
    apply(2, had(4, put(id(1), "a")).asLost());
    assertEquals(Dot.NONE, losses().getFirst().winner().dot());
  }
}
