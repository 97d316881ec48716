package dev.gamut.node.strategy.consensus;

import static dev.gamut.node.strategy.consensus.RaftReplicaFixture.DESCRIPTOR;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Condition;
import dev.gamut.model.Level;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.storage.SnapshotReader;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// A read that the state machine began before a snapshot must not change the installed state.
final class SlowReadDuringSnapshotTest {
  private static final Bytes KEY = Bytes.utf8("k");

  private final RaftReplicaFixture leader = new RaftReplicaFixture();
  private final RaftReplicaFixture follower = new RaftReplicaFixture();
  private final TableStateMachine source = leader.newTable(ReplicaLimits.DEFAULT);
  private final TableStateMachine target =
      new TableStateMachine(slowStore(), DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0));
  private final List<Runnable> delayed = new ArrayList<>();
  private boolean delaysNextRead;

  @Test
  void theReadOfAnEntry() throws MalformedException {
    start();
    Entry entry = new Entry(1, 1, HybridTime.ofMillis(1), Entry.Kind.COMMAND, put(1));
    follower.receive(new RaftMessage.AppendEntries(1, 0, 0, 1, 0, HybridTime.ZERO, List.of(entry)));
    // A read makes the follower apply its committed entries.
    follower.handle(
        Requests.to(DESCRIPTOR.id()).asks(new Operation.Get(KEY), Level.eventual()),
        new ArrayList<>());
    assertNextSnapshotIsIntact();
  }

  @Test
  void theReloadAfterASupersededSnapshot() throws MalformedException {
    start();
    sendSnapshot(1);
    assertNextSnapshotIsIntact();
  }

  private void start() {
    follower.start(StrategyKind.CONSENSUS, target);
    applyOnLeader(1);
    delaysNextRead = true;
  }

  private void assertNextSnapshotIsIntact() throws MalformedException {
    assertEquals(1, delayed.size());
    applyOnLeader(2);
    sendSnapshot(2);
    delayed.getFirst().run();
    follower.loop.settle();
    assertEquals(source.inMemoryState(), target.inMemoryState());
  }

  private static Bytes put(int sequence) {
    Operation put = new Operation.Put(KEY, new Condition.Absent(), Value.bytes(KEY));
    return new Command(DESCRIPTOR.epoch(), Requests.name(9, sequence, sequence), put).encode();
  }

  private void applyOnLeader(int index) {
    Store.Batch batch = new Store.Batch();
    source.apply(new LogEntry(index, 1, HybridTime.ofMillis(index), put(index)), batch, _ -> {});
    leader.loop.settle();
    source.save(batch);
    leader.store.write(batch);
    source.written();
  }

  private void sendSnapshot(int index) throws MalformedException {
    List<Bytes> data = new ArrayList<>();
    new SnapshotReader(leader.store.view(), source.snapshotRanges(), 1 << 16)
        .next(chunk -> data.add(chunk.data()));
    leader.loop.settle();
    SnapshotPoint point = new SnapshotPoint(index, 1, HybridTime.ofMillis(index));
    follower.receive(new RaftMessage.InstallSnapshot(1, index, point, 0, data.getFirst(), true));
  }

  @SuppressWarnings("unchecked")
  private Store slowStore() {
    return (Store)
        Proxy.newProxyInstance(
            Store.class.getClassLoader(),
            new Class<?>[] {Store.class},
            (_, method, arguments) -> {
              if (delaysNextRead && List.of("get", "scan").contains(method.getName())) {
                delaysNextRead = false;
                Consumer<Object> done = (Consumer<Object>) arguments[1];
                arguments[1] = (Consumer<Object>) found -> delayed.add(() -> done.accept(found));
              }
              return method.invoke(follower.store, arguments);
            });
  }
}
