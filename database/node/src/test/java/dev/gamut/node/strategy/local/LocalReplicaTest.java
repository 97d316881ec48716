package dev.gamut.node.strategy.local;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.fail;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.io.StepLoop;
import dev.gamut.model.OperationId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.storage.MemoryStore;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A node that starts again finds an acknowledged write in its journal, and not yet in its store.
final class LocalReplicaTest {
  private static final NodeId SELF = new NodeId(1);
  private static final PartitionId ID = new PartitionId(7);
  private static final Bytes PLACE = Bytes.utf8("k");
  private static final PartitionDescriptor DESCRIPTOR =
      new PartitionDescriptor(ID, new TableId(1), 1, 1, Bytes.EMPTY, null, List.of(SELF));

  private final StepLoop loop = new StepLoop();
  private final MemoryStore store =
      new MemoryStore(loop, MemoryStore.Options.of(MemoryStore.Flushing.NEXT_TURN));
  private final List<Result> answers = new ArrayList<>();

  private LocalReplica start(List<LogEntry> recovered) {
    return new LocalReplica(
        new LoneReplicaHost(SELF, loop, store),
        DESCRIPTOR,
        new TableStateMachine(store, DESCRIPTOR, new LocalIndexes(DESCRIPTOR, List.of(), 0)),
        AppliedPosition.START,
        recovered,
        (_, _) -> fail("the partition does not move"));
  }

  /// A read that comes while the store takes nothing.
  private void readEarly() {
    store.stall(true);
    Bytes command = new Command(1, OperationId.NONE, Requests.put(PLACE, "v")).encode();
    LogEntry acknowledged = new LogEntry(1, 1, HybridTime.ofMillis(1), command);
    LocalReplica replica = start(List.of(acknowledged));
    replica.handle(new Asked(Requests.to(ID).asks(new Operation.Get(PLACE)), answers));
    loop.settle();
  }

  @Test
  void aReadWaitsUntilWhatWasAcknowledgedIsAppliedAgain() {
    readEarly();
    assertEquals(List.of(), answers, "a read before recovery has finished");
    store.stall(false);
    loop.settle();
    assertInstanceOf(Result.Found.class, answers.getFirst());
  }

  /// Its log may be gone, and its callers were told that nothing was written.
  @Test
  void aStoppedReplicaLogsNoRejectedWrite() {
    LocalReplica replica = start(List.of());
    replica.handle(new Asked(Requests.to(ID).asks(Requests.put(PLACE, "before")), answers));
    replica.close();
    replica.handle(new Asked(Requests.to(ID).asks(Requests.put(PLACE, "after")), answers));
    replica.endTurn();
    assertEquals(0, replica.status().last());
    assertEquals(2, answers.size());
    answers.forEach(answer -> assertInstanceOf(Result.Refused.class, answer));
  }
}
