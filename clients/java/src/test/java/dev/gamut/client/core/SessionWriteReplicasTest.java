package dev.gamut.client.core;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Level;
import dev.gamut.model.Move;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionToken;
import dev.gamut.model.TableId;
import dev.gamut.wire.Operation;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SessionWriteReplicasTest {
  @Test
  void theTwoNodesOfAMoveAreOneCopy() {
    List<NodeId> replicas = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
    Move move = new Move(new NodeId(3), new NodeId(4), 4, false, Move.Stage.JOINING);
    var peers =
        new PartitionDescriptor.Peers(List.of(), List.of(1L, 2L, 3L), List.of(), move, List.of());
    var partition =
        new PartitionDescriptor(
            new PartitionId(1), new TableId(1), 2, 1, Bytes.EMPTY, null, replicas, peers);
    List<NodeId> stored = List.of(move.from(), move.to());
    Version version = new Version(HybridTime.ofMillis(1), new Dot(3, 1));
    SessionMark written = SessionMark.NONE.and(version.dot());
    Receipt receipt =
        new Receipt(
                Level.Kind.EVENTUAL,
                0,
                move.from(),
                partition.id(),
                stored,
                stored,
                List.of(),
                0,
                version)
            .seeing(written);
    Operation delete = new Operation.Delete(Bytes.utf8("k"), new Condition.Always());

    SessionMark unconfirmed =
        SessionWriteReplicas.record(
            new SessionMarks(SessionToken.EMPTY), partition, 2, delete, receipt, false);

    assertEquals(written, unconfirmed);
  }
}
