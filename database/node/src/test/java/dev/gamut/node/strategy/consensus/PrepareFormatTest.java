package dev.gamut.node.strategy.consensus;

import static dev.gamut.node.strategy.consensus.RaftReplicaFixture.DESCRIPTOR;
import static dev.gamut.node.strategy.consensus.RaftReplicaFixture.ID;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Condition;
import dev.gamut.model.StrategyKind;
import dev.gamut.node.Requests;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.ReplicaLimits;
import dev.gamut.protocol.raft.message.RaftMessage;
import dev.gamut.wire.Operation;
import dev.gamut.wire.TransactionRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A leader logs a prepare in the newest command format that all nodes support.
final class PrepareFormatTest {
  @Test
  void theFormatFollowsTheOldestNode() throws MalformedException {
    assertEquals(1, loggedFormat(Command.LAST_FORMAT_OF_EARLIER_RELEASES));
    assertEquals(6, loggedFormat(Command.FORMAT_PRESENT));
    assertEquals(8, loggedFormat(Command.LAST_FORMAT));
  }

  private static int loggedFormat(int supported) throws MalformedException {
    RaftReplicaFixture node = new RaftReplicaFixture();
    node.host.commandFormat = supported;
    node.start(StrategyKind.CONSENSUS, node.newTable(ReplicaLimits.DEFAULT));
    node.receive(new RaftMessage.AppendEntries(1, 0, 0, 0, 0, HybridTime.ZERO, List.of()));
    node.elect();
    node.acknowledgeAll();
    Operation.Put put = Requests.put(Bytes.utf8("k"), "v");
    var step =
        new TransactionRequest.Step(
            0, DESCRIPTOR.table(), put.encodedKey(), new Condition.Always(), put);
    var prepare = new TransactionRequest.Prepare(new PartitionId(8), 1, List.of(step));
    node.handle(
        Requests.to(ID).named(Requests.name(9, 1, 1)).asks(new Operation.OfTransaction(prepare)),
        new ArrayList<>());
    RaftMessage.AppendEntries sent = (RaftMessage.AppendEntries) node.host.sent.getLast().ofRaft();
    return Command.decode(sent.entries().getLast().payload()).format();
  }
}
