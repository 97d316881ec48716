package dev.gamut.node.strategy.consensus;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.node.strategy.ReplicaStarter;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.protocol.raft.log.Entry;
import dev.gamut.protocol.raft.message.RaftCodec;
import dev.gamut.protocol.raft.message.RaftConfig;
import dev.gamut.protocol.raft.message.RaftMessage;
import dev.gamut.storage.MemoryStore;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import dev.gamut.world.StepLoop;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A new leader's log can contain unapplied writes that count toward a client's outcome limit.
final class InheritedWritesTest {
  private static final int LIMIT = 8;
  private static final int INHERITED = 6;
  private static final long CLIENT = 9;
  private static final NodeId PEER = new NodeId(1);
  private static final NodeId SELF = new NodeId(2);
  private static final PartitionId ID = new PartitionId(7);
  private static final Operation PUT = Requests.put(Bytes.utf8("k"), "v");
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(
          ID, new TableId(1), 1, 1, Bytes.EMPTY, null, List.of(PEER, SELF, new NodeId(3)));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.NEXT_TURN));
  private final LoneReplicaHost host = new LoneReplicaHost(SELF, loop, store);
  private final List<Result> answers = new ArrayList<>();
  private @Nullable Replica started;

  @Test
  void aNewLeaderKeepsRoomForTheWriteThatReleasesOutcomes() throws MalformedException {
    becomeLeader();
    write(INHERITED + 1, 1);
    write(INHERITED + 2, 1);
    List<Result> early = List.copyOf(answers);
    acknowledgeAll();
    write(INHERITED + 3, INHERITED + 3);
    acknowledgeAll();
    Result.Written last = assertInstanceOf(Result.Written.class, answers.getLast());
    assertInstanceOf(Outcome.Applied.class, last.outcome());
    assertEquals(
        List.of(Result.Reason.OVERLOADED, Result.Reason.OVERLOADED),
        early.stream().map(each -> ((Result.Refused) each).reason()).toList());
  }

  private void becomeLeader() throws MalformedException {
    ReplicaLimits limits = ReplicaLimits.DEFAULT.withUnfinishedWrites(LIMIT);
    LocalIndexes indexes = new LocalIndexes(DESCRIPTOR, List.of(), 0);
    new ReplicaStarter(
            host,
            DESCRIPTOR,
            new TableStateMachine(store, DESCRIPTOR, indexes, limits),
            null,
            LoneReplicaHost.tuning(RaftConfig.defaults(), 3))
        .start(StrategyKind.CONSENSUS, replica -> started = replica);
    loop.settle();
    List<Entry> entries = new ArrayList<>();
    for (int index = 1; index <= INHERITED; index++) {
      Bytes command = new Command(1, Requests.name(CLIENT, index, 1), PUT).encode();
      entries.add(new Entry(index, 1, HybridTime.ofMillis(index), Entry.Kind.COMMAND, command));
    }
    receive(new RaftMessage.AppendEntries(1, 0, 0, 0, 0, HybridTime.ZERO, entries));
    receive(new RaftMessage.TimeoutNow(1));
    receive(new RaftMessage.RequestVoteResponse(2, true));
    assertEquals("leader", requireNonNull(started).status().role());
  }

  private void write(long sequence, long lowestUnfinished) {
    Requests named = Requests.to(ID).named(Requests.name(CLIENT, sequence, lowestUnfinished));
    requireNonNull(started).handle(new Asked(named.asks(PUT), answers));
    requireNonNull(started).endTurn();
    loop.settle();
  }

  private void acknowledgeAll() throws MalformedException {
    receive(new RaftMessage.AppendEntriesAccepted(2, host.recovered(ID).lastIndex(), 0));
  }

  private void receive(RaftMessage message) throws MalformedException {
    ByteWriter out = new ByteWriter(64);
    RaftCodec.write(out, message);
    requireNonNull(started).receive(PEER, new ByteReader(out.take()));
    loop.settle();
  }
}
