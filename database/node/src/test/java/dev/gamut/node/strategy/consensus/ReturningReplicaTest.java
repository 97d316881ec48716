package dev.gamut.node.strategy.consensus;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.NoMachine;
import dev.gamut.node.strategy.ReplicaStarter;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.replication.raft.message.RaftCodec;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.Electorate;
import dev.gamut.storage.MemoryStore;
import dev.gamut.storage.Store;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A Raft replica that is moved to a node where it may have been before. The journal has nothing of
/// it.
final class ReturningReplicaTest {
  private static final NodeId SELF = new NodeId(3);
  private static final NodeId CANDIDATE = new NodeId(2);
  private static final PartitionDescriptor PARTITION =
      new PartitionDescriptor(
          new PartitionId(7),
          new TableId(1),
          1,
          1,
          Bytes.EMPTY,
          null,
          List.of(new NodeId(1), CANDIDATE, SELF),
          new PartitionDescriptor.Peers(
              List.of(), List.of(), List.of((long) SELF.value()), null, List.of()));
  private static final Store.Range ITEMS =
      new Store.Range(StoreKeys.itemsFrom(PARTITION), StoreKeys.itemsTo(PARTITION), 100, 1 << 20);

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.AT_ONCE));
  private final LoneReplicaHost host = new LoneReplicaHost(SELF, loop, store);

  private Replica start() {
    List<Replica> started = new ArrayList<>();
    new ReplicaStarter(
            host,
            PARTITION,
            new NoMachine(ITEMS),
            null,
            LoneReplicaHost.tuning(RaftConfig.defaults(), 3))
        .start(StrategyKind.CONSENSUS, replica -> started.add(requireNonNull(replica)));
    loop.settle();
    return started.getFirst();
  }

  /// It may have voted in this term before, or acknowledged entries that the candidate lacks.
  @Test
  void itDoesNotVoteBeforeItHasCaughtUp() throws MalformedException {
    Replica replica = start();
    host.sent.clear();
    ByteWriter out = new ByteWriter(64);
    RaftCodec.write(out, new RaftMessage.RequestVote(5, 1, 1, true, Electorate.UNCHANGED));
    replica.receive(CANDIDATE, new ByteReader(out.take()));
    loop.settle();
    List<RaftMessage> votes =
        host.sent.stream()
            .map(LoneReplicaHost.Sent::ofRaft)
            .filter(RaftMessage.RequestVoteResponse.class::isInstance)
            .toList();
    assertEquals(
        List.of(new RaftMessage.RequestVoteResponse(5, false)),
        votes,
        "votes without its earlier log");
  }

  /// The item may have been deleted while the replica was elsewhere.
  @Test
  void itStartsWithoutTheItemsOfTheEarlierReplica() {
    Bytes key = StoreKeys.item(PARTITION.table(), Bytes.utf8("k"));
    store.write(new Store.Batch().put(key, Bytes.utf8("stale")));
    assertEquals(1, store.look(ITEMS).entries().size());
    Replica _ = start();
    assertEquals(List.of(), store.look(ITEMS).entries(), "items of the earlier replica");
  }
}
