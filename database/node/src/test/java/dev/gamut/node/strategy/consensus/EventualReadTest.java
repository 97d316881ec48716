package dev.gamut.node.strategy.consensus;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.Condition;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.ReplicaStarter;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.replication.raft.log.Entry;
import dev.gamut.replication.raft.message.RaftCodec;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import dev.gamut.wire.TransactionRequest;
import dev.gamut.wire.TransactionRequest.Step;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A follower lets what is committed gather before it applies it, but not while somebody reads.
final class EventualReadTest {
  private static final NodeId LEADER = new NodeId(1);
  private static final NodeId SELF = new NodeId(2);
  private static final PartitionId ID = new PartitionId(7);
  private static final Bytes PLACE = Bytes.utf8("k");
  private static final Condition ALWAYS = new Condition.Always();
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          ID, new TableId(1), 1, 1, Bytes.EMPTY, null, List.of(LEADER, SELF, new NodeId(3)));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.NEXT_TURN));
  private final LoneReplicaHost host = new LoneReplicaHost(SELF, loop, store);
  private final List<Result> answers = new ArrayList<>();
  private @Nullable Replica started;

  private Replica start(RaftConfig raft) {
    new ReplicaStarter(
            host,
            DESCRIPTOR,
            new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0)),
            null,
            LoneReplicaHost.tuning(raft, 3))
        .start(StrategyKind.CONSENSUS, replica -> started = replica);
    loop.settle();
    return requireNonNull(started);
  }

  private void receive(Replica replica, long prevIndex, long commit, List<Entry> entries)
      throws MalformedException {
    ByteWriter out = new ByteWriter(64);
    long prevTerm = prevIndex == 0 ? 0 : 1;
    RaftCodec.write(
        out,
        new RaftMessage.AppendEntries(1, prevIndex, prevTerm, commit, 0, HybridTime.ZERO, entries));
    replica.receive(LEADER, new ByteReader(out.take()));
    loop.settle();
  }

  private static Entry put(long index, String value) {
    Bytes command = new Command(1, OperationId.NONE, Requests.put(PLACE, value)).encode();
    return new Entry(index, 1, HybridTime.ofMillis(index), Entry.Kind.COMMAND, command);
  }

  private void read(Replica replica) {
    Request request = Requests.to(ID).asks(new Operation.Get(PLACE), Level.eventual());
    replica.handle(new Asked(request, answers));
    loop.settle();
  }

  private boolean isStored() {
    List<Bytes> found = new ArrayList<>();
    store.get(
        StoreKeys.item(DESCRIPTOR.table(), PLACE),
        item -> {
          if (item != null) {
            found.add(item);
          }
        });
    loop.settle();
    return !found.isEmpty();
  }

  @Test
  void showsWhatTheFollowerKnowsToBeCommitted() throws MalformedException {
    Replica replica = start(RaftConfig.defaults());
    receive(replica, 0, 0, List.of(put(1, "old")));
    read(replica);
    assertEquals(List.of(new Result.Missing()), answers);
    receive(replica, 1, 1, List.of(put(2, "new")));
    assertFalse(isStored(), "one entry is too few to be applied for itself");
    read(replica);
    Result.Found found = assertInstanceOf(Result.Found.class, answers.getLast());
    assertEquals(Bytes.utf8("old"), found.item().single().value().bytes());
  }

  /// What a transaction may have replaced elsewhere by now is old to whoever has seen that.
  @Test
  void aLockThatHasGatheredIsFoundBeforeTheItemIsShown() throws MalformedException {
    Replica replica = start(RaftConfig.defaults());
    Step step = new Step(0, DESCRIPTOR.table(), PLACE, ALWAYS, Requests.put(PLACE, "new"));
    Operation prepare =
        new Operation.OfTransaction(
            new TransactionRequest.Prepare(new PartitionId(8), 1, List.of(step)));
    Bytes command = new Command(1, Requests.name(9, 1, 1), prepare).encode();
    Entry locking = new Entry(2, 1, HybridTime.ofMillis(2), Entry.Kind.COMMAND, command);
    receive(replica, 0, 2, List.of(put(1, "old"), locking));
    Request request = Requests.to(ID).asks(new Operation.Get(PLACE), Level.session());
    replica.handle(new Asked(request, answers));
    loop.settle();
    Result.Refused refused = assertInstanceOf(Result.Refused.class, answers.getLast());
    assertEquals(Result.Reason.NOT_LEADER, refused.reason());
    read(replica);
    assertInstanceOf(Result.Found.class, answers.getLast());
  }

  /// Its data may go before the store has read them.
  private Result readWhileClosing() throws MalformedException {
    Replica replica = start(RaftConfig.defaults().forCatalog(ClusterVersion.LATEST));
    receive(replica, 0, 1, List.of(put(1, "new")));
    store.readsLate(true);
    // Every second late answer holds what was written meanwhile.
    isStored();
    Request request = Requests.to(ID).asks(new Operation.Get(PLACE), Level.eventual());
    replica.handle(new Asked(request, answers));
    replica.close();
    store.write(new Store.Batch().delete(StoreKeys.item(DESCRIPTOR.table(), PLACE)));
    loop.settle();
    return answers.getLast();
  }

  @Test
  void nothingIsMissingBecauseTheStateWasGivenUpWhileItWasRead() throws MalformedException {
    Result.Refused refused =
        assertInstanceOf(Result.Refused.class, readWhileClosing(), "a read of discarded state");
    assertEquals(Result.Reason.RECOVERING, refused.reason());
  }

  @Test
  void aFollowerThatIsToKnowSoonLetsNothingGather() throws MalformedException {
    Replica replica = start(RaftConfig.defaults().forCatalog(ClusterVersion.LATEST));
    receive(replica, 0, 1, List.of(put(1, "new")));
    assertTrue(isStored());
  }
}
