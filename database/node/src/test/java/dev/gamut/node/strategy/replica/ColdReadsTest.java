package dev.gamut.node.strategy.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Acknowledgement;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.model.Value;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.ConflictLedger;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.SingleLeaderStateMachine;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.SlowDisk;
import dev.gamut.node.strategy.leaderless.LoneHome;
import dev.gamut.node.strategy.leaderless.state.LeaderlessStateMachine;
import dev.gamut.node.strategy.leaderless.state.MigrationRecords;
import dev.gamut.node.strategy.leaderless.state.PaxosRecord;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.paxos.Ballot;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.storage.Store;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Reads that need the disk overlap, and no key is read twice.
final class ColdReadsTest {
  private static final int KEYS = 400;
  private static final NodeId SELF = new NodeId(1);
  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          new PartitionId(5),
          new TableId(3),
          1,
          1,
          Bytes.EMPTY,
          null,
          List.of(SELF),
          new PartitionDescriptor.Peers(List.of(), List.of(1L)));
  private static final Condition ALWAYS = new Condition.Always();
  private static final Value VALUE = Value.document("{\"n\":1}");
  private static final IndexSpec INDEX = new IndexSpec(1, "by-n", List.of("n"));

  private final SlowDisk disk = new SlowDisk();
  private final Store store = disk.store();
  private final LocalIndexes indexes = new LocalIndexes(PARTITION, List.of(), 0);
  private final TableStateMachine table = new TableStateMachine(store, PARTITION, indexes);
  private Applier applier = applier(table);
  private long lastIndex;

  private Applier applier(StateMachine machine) {
    return new Applier(
        store, machine, PARTITION.id(), AppliedPosition.START, (_, _) -> false, _ -> {});
  }

  private static Bytes key(int number) {
    return Key.of("k" + number).encodedKey(PartitionBy.RANGE);
  }

  private static OperationId id(int number) {
    return new OperationId(1, number + 1, 1, HybridTime.ofMillis(1_000_000));
  }

  private static Bytes command(Operation operation) {
    return new Command(1, OperationId.NONE, operation).encode();
  }

  private static Bytes command(int number, TransactionRequest request) {
    return new Command(1, id(number), new Operation.OfTransaction(request)).encode();
  }

  private static Bytes put(int number, Condition condition) {
    return command(new Operation.Put(key(number), condition, VALUE));
  }

  private static Step step(int position, int number) {
    Operation.Put put = new Operation.Put(key(number), ALWAYS, VALUE);
    return new Step(position, PARTITION.table(), key(number), ALWAYS, put);
  }

  private static Bytes prepare(int number, List<Step> steps) {
    return command(number, new TransactionRequest.Prepare(new PartitionId(6), 1, steps));
  }

  private static Item item(int number) {
    return Item.of(new Version(new HybridTime(number + 1), new Dot(1, number + 1)), VALUE);
  }

  private static MigrationRequest adopt(int number) {
    var items = List.of(new MigrationRequest.Adopted(key(number), item(number)));
    return new MigrationRequest.Adopt(new MigrationRequest.Copier(1, 1, 1), items);
  }

  private void add(int count, IntFunction<Bytes> payloads) {
    List<LogEntry> entries = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      lastIndex++;
      entries.add(new LogEntry(lastIndex, 1, HybridTime.ofMillis(lastIndex), payloads.apply(i)));
    }
    applier.add(entries);
  }

  private void assertOverlapped(int reads, int entries, IntFunction<Bytes> payloads) {
    disk.cool();
    add(entries, payloads);
    long rounds = disk.roundsUntil(() -> applier.position().index() == lastIndex);
    assertEquals(reads, disk.reads());
    assertTrue(rounds <= 1 + reads / 25, reads + " reads took " + rounds + " rounds");
  }

  private LeaderlessStateMachine useLeaderless() {
    var witness = new ConflictLedger.Witness(() -> 0, () -> {});
    LeaderlessStateMachine machine =
        new LeaderlessStateMachine(
            store,
            PARTITION,
            LoneHome.table(1, 1),
            SELF,
            new ConflictLedger(store, PARTITION, ConflictLedger.Bounds.DEFAULT, witness),
            indexes,
            new ChangeFeed(store, PARTITION, 0));
    applier = applier(machine);
    return machine;
  }

  @Test
  void blindWritesReadNothingEvenBehindAConditionalWrite() {
    assertOverlapped(1, KEYS, i -> put(i, i == 0 ? new Condition.Absent() : ALWAYS));
  }

  @Test
  void aSeriesOfExclusiveTasksDoesNotStarveEntries() {
    disk.cool();
    List<Runnable> running = new ArrayList<>();
    applier.exclusively(running::add);
    add(KEYS, i -> put(i, new Condition.Absent()));
    running.removeFirst().run();
    applier.exclusively(running::add);
    assertTrue(disk.roundsUntil(() -> !running.isEmpty()) > 0);
    assertEquals(KEYS, applier.position().index());
  }

  @Test
  void conditionalWrites() {
    assertOverlapped(KEYS, KEYS, i -> put(i, new Condition.Absent()));
  }

  @Test
  void conditionalWritesOfASingleLeaderTable() {
    applier = applier(new SingleLeaderStateMachine(store, PARTITION, table, Acknowledgement.ASYNC));
    assertOverlapped(KEYS, KEYS, i -> put(i, new Condition.Absent()));
  }

  @Test
  void fieldChanges() {
    add(KEYS, i -> put(i, ALWAYS));
    assertOverlapped(
        KEYS, KEYS, i -> command(new Operation.Update(key(i), ALWAYS, Change.add("n", 1), 1_000)));
  }

  @Test
  void writesToAnIndexedTable() {
    indexes.define(List.of(INDEX));
    assertOverlapped(KEYS, KEYS, i -> put(i, ALWAYS));
  }

  @Test
  void writesWithAChangeFeed() {
    add(1, _ -> command(new Operation.KeepChanges(60_000, false)));
    assertOverlapped(KEYS, KEYS, i -> put(i, ALWAYS));
  }

  @Test
  void transactionPrepares() {
    assertOverlapped(KEYS, KEYS, i -> prepare(i, List.of(step(0, i))));
  }

  @Test
  void theKeysOfOneTransaction() {
    List<Step> steps = IntStream.range(0, KEYS).mapToObj(i -> step(i, i)).toList();
    assertOverlapped(KEYS, 1, _ -> prepare(0, steps));
  }

  @Test
  void transactionCommitsOnAnIndexedTable() {
    indexes.define(List.of(INDEX));
    add(KEYS, i -> prepare(i, List.of(step(0, i))));
    assertOverlapped(
        KEYS,
        KEYS,
        i -> command(i, new TransactionRequest.Finish(TransactionId.of(id(i), 1), true)));
  }

  @Test
  void itemsCopiedToAnIndexedTable() {
    indexes.define(List.of(INDEX));
    assertOverlapped(KEYS, KEYS, i -> command(new Operation.MigrationOperation(adopt(i))));
  }

  @Test
  void leaderlessWrites() {
    LeaderlessStateMachine machine = useLeaderless();
    assertOverlapped(
        KEYS,
        KEYS,
        i -> {
          LeaderlessLogRecord record =
              new LeaderlessLogRecord.CoordinatedWrite(key(i), item(i).single(), null);
          if (i % 2 == 0) {
            return record.encode();
          }
          machine.records().expect(lastIndex, record);
          return Bytes.EMPTY;
        });
  }

  @Test
  void paxosPrepares() {
    useLeaderless();
    assertOverlapped(
        2 * KEYS,
        KEYS,
        i -> PaxosRecord.encode(new PaxosMessage.Prepare(i, key(i), new Ballot(1, 1))));
  }

  @Test
  void itemsCopiedToALeaderlessTable() {
    useLeaderless();
    assertOverlapped(KEYS, KEYS, i -> MigrationRecords.encode(adopt(i)));
  }

  @Test
  void theItemsOfAnIndexQuery() {
    add(KEYS, i -> put(i, ALWAYS));
    indexes.define(List.of(INDEX));
    LoneReplicaHost host = new LoneReplicaHost(SELF, disk.loop, store);
    new ItemMaintenance(host, PARTITION, indexes, () -> applier, () -> 0, (_, _) -> {}).run();
    disk.roundsUntil(() -> !indexes.hasWork());
    disk.cool();
    List<IndexReader.Found> pages = new ArrayList<>();
    new IndexReader(store, PARTITION, indexes, ItemExpiry.byClock(host), (_, item) -> item)
        .read(
            new Operation.Query(INDEX.id(), Bytes.EMPTY, null, Bytes.EMPTY, 1_000, 1 << 20),
            Store.Caller.PATIENT,
            pages::add);
    long rounds = disk.roundsUntil(() -> !pages.isEmpty());
    assertEquals(KEYS, pages.getFirst().matches().examined());
    assertEquals(1 + KEYS, disk.reads());
    assertTrue(rounds <= KEYS / 25, rounds + " rounds");
  }

  @Test
  void laterEntriesDoNotDelayTheResultsOfEarlierOnes() {
    disk.cool();
    for (int round = 0; round < 10; round++) {
      int number = round;
      add(1, _ -> put(number, new Condition.Absent()));
      disk.loop.pass(SlowDisk.ROUND_NANOS / 2);
    }
    assertEquals(lastIndex - 1, applier.position().index());
  }
}
