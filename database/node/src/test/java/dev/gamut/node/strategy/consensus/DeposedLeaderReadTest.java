package dev.gamut.node.strategy.consensus;

import static dev.gamut.node.strategy.consensus.RaftReplicaFixture.ID;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Level;
import dev.gamut.model.StrategyKind;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.node.statemachine.TableStateMachine;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.storage.SnapshotReader;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A confirmed read that waits for a stalled store receives a response after a leader change.
final class DeposedLeaderReadTest {
  private final RaftReplicaFixture node = new RaftReplicaFixture();
  private final TableStateMachine table = node.newTable(ReplicaLimits.DEFAULT);
  private final List<Result> results = new ArrayList<>();

  @Test
  void aSnapshotRejectsTheReadsThatWaitForItsEntries() throws MalformedException {
    List<Bytes> chunks = new ArrayList<>();
    new SnapshotReader(node.store.view(), table.snapshotRanges(), 1 << 16)
        .next(chunk -> chunks.add(chunk.data()));
    node.start(StrategyKind.CONSENSUS, table);
    node.receive(new RaftMessage.AppendEntries(1, 0, 0, 0, 0, HybridTime.ZERO, List.of()));
    node.elect();
    node.store.stall(true);
    node.acknowledgeAll();
    Operation get = new Operation.Get(Bytes.utf8("k"));
    node.handle(Requests.to(ID).asks(get, Level.linearizable()), results);
    node.receive(new RaftMessage.HeartbeatResponse(2, 1, 1, 1));
    assertEquals(List.of(), results);

    SnapshotPoint point = new SnapshotPoint(9, 3, HybridTime.ofMillis(9));
    node.receive(new RaftMessage.InstallSnapshot(3, 1, point, 0, chunks.getFirst(), true));
    assertEquals(
        List.of(Result.Reason.NOT_LEADER),
        results.stream().map(each -> ((Result.Refused) each).reason()).toList());
  }
}
