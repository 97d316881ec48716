package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Item;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.replica.NodeCall;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.TransferredItem;
import dev.gamut.replication.paxos.Ballot;
import dev.gamut.replication.paxos.PaxosCodec;
import dev.gamut.replication.paxos.PaxosMessage;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A replica whose move is canceled leaves the partition.
final class CanceledJoinTest {
  private static final List<NodeId> REPLICAS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final NodeId SELF = new NodeId(4);
  private static final TableSpec TABLE = LoneHome.table(3, 2);

  private record BackupScan(Request request) implements NodeCall {
    @Override
    public long deadlineNanos() {
      return Long.MAX_VALUE;
    }

    @Override
    public void answer(Result result, @Nullable Receipt receipt) {}
  }

  private static PartitionDescriptor partition(long epoch, Move.Stage stage) {
    Move move = new Move(REPLICAS.getFirst(), SELF, 9, false, stage);
    var peers =
        new PartitionDescriptor.Peers(List.of(), List.of(1L, 2L, 3L), List.of(), move, List.of());
    return new PartitionDescriptor(
        LoneHome.ID, new TableId(1), epoch, 1, Bytes.EMPTY, null, REPLICAS, peers);
  }

  @Test
  void aPaxosRoundThatAScanStartedDoesNotBlockTheWithdrawal() throws MalformedException {
    LoneHome joining = new LoneHome(SELF, partition(2, Move.Stage.JOINING), TABLE);
    Bytes key = Bytes.utf8("k");
    Bytes proposal =
        new LeaderlessLogRecord.Merge(List.of(TransferredItem.of(key, Item.NOTHING))).encode();
    PaxosMessage accept = new PaxosMessage.Accept(5, key, new Ballot(10, 1), Ballot.NONE, proposal);
    joining.receive(REPLICAS.getFirst(), out -> PaxosCodec.write(out.u8(LoneHome.PAXOS), accept));
    joining.pass();

    LoneHome node = new LoneHome(partition(3, Move.Stage.WITHDRAWING), TABLE, joining);
    node.pass();
    assertEquals(1, node.machine.acceptor().count());
    Operation scan = new Operation.ScanReplica(Bytes.EMPTY, 10, 1 << 16, true);
    node.replica().handle(new BackupScan(Requests.to(LoneHome.ID).asks(scan)));
    node.pass();
    var frontier = new LeaderlessMessage.FrontierUpdate(Frontier.EMPTY, HybridTime.ZERO);
    for (NodeId replica : REPLICAS) {
      node.receive(replica, out -> LeaderlessCodec.write(out.u8(LoneHome.PLAIN), frontier));
    }
    node.pass();
    node.pass();
    assertEquals(
        List.of(new CatalogChange.AdvanceMove(LoneHome.ID, 3, false)), node.host.suggested);
  }
}
