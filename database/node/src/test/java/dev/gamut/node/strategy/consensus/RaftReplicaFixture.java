package dev.gamut.node.strategy.consensus;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.node.Partitions;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.ReplicaStarter;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.replication.raft.message.RaftCodec;
import dev.gamut.replication.raft.message.RaftConfig;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.storage.MemoryStore;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One replica of a Raft group of three. The test sends it the messages of [#PEER].
final class RaftReplicaFixture {
  static final NodeId PEER = new NodeId(1);
  static final NodeId SELF = new NodeId(2);
  static final PartitionDescriptor DESCRIPTOR = Partitions.on(PEER, SELF, new NodeId(3));
  static final PartitionId ID = DESCRIPTOR.id();

  final StepLoop loop = new StepLoop();
  final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.NEXT_TURN));
  final LoneReplicaHost host = new LoneReplicaHost(SELF, loop, store);
  private @Nullable Replica started;

  TableStateMachine newTable(ReplicaLimits limits) {
    return new TableStateMachine(
        store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0), limits);
  }

  void start(StrategyKind strategy, StateMachine machine) {
    new ReplicaStarter(
            host, DESCRIPTOR, machine, null, LoneReplicaHost.tuning(RaftConfig.defaults(), 3))
        .start(strategy, replica -> started = replica);
    loop.settle();
  }

  /// Elects the replica in term 2. It must be following [#PEER] in term 1.
  void elect() throws MalformedException {
    receive(new RaftMessage.TimeoutNow(1));
    receive(new RaftMessage.RequestVoteResponse(2, true));
    assertEquals("leader", replica().status().role());
  }

  /// Acknowledges the leader's whole log.
  void acknowledgeAll() throws MalformedException {
    receive(new RaftMessage.AppendEntriesAccepted(2, lastIndex(), 0));
  }

  void receive(RaftMessage message) throws MalformedException {
    ByteWriter out = new ByteWriter(64);
    RaftCodec.write(out, message);
    replica().receive(PEER, new ByteReader(out.take()));
    loop.settle();
  }

  /// Submits a request, whose result is added to `results` now or later.
  void handle(Request request, List<Result> results) {
    replica().handle(new Asked(request, results));
    replica().endTurn();
    loop.settle();
  }

  long lastIndex() {
    return host.recovered(ID).lastIndex();
  }

  Replica replica() {
    return requireNonNull(started);
  }
}
