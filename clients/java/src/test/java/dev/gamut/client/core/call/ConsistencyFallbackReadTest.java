package dev.gamut.client.core.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Receipt;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Reads that fall back on another level.
final class ConsistencyFallbackReadTest {
  private final ToyCluster cluster = new ToyCluster(1);

  private void get(String level, long timeoutNanos) {
    ReadTerms terms = new ReadTerms(Level.parse(level), true, timeoutNanos);
    cluster.submit(new Call.Get("carts", Key.of("a"), terms));
  }

  /// What the nodes were asked and have not answered, whose first rung is this.
  private List<ToyNode.Received> asked(Level.Kind kind) {
    List<ToyNode.Received> asked = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      for (ToyNode.Received received : cluster.node(node).unanswered) {
        if (received.request.envelope().level().rungs().getFirst().kind() == kind) {
          asked.add(received);
        }
      }
    }
    return asked;
  }

  private static Receipt eventual() {
    NodeId node = new NodeId(2);
    List<NodeId> nodes = List.of(node);
    return new Receipt(
        Level.Kind.EVENTUAL,
        0,
        node,
        new PartitionId(1),
        nodes,
        nodes,
        List.of(),
        0,
        ToyCluster.VERSION);
  }

  @Test
  void aFrozenLeaderCostsItsRungItsTimeAndNoMore() {
    cluster.warm();
    get("linearizable<50ms | eventual", ToyCluster.SECOND);
    cluster.world.runMillis(45);
    assertTrue(asked(Level.Kind.EVENTUAL).isEmpty(), "the first rung has its time");
    cluster.world.runMillis(10);
    asked(Level.Kind.EVENTUAL).getFirst().answer(new Result.Missing(), eventual());
    cluster.world.runMillis(2);
    Receipt receipt = assertInstanceOf(Reply.Read.class, cluster.onlyReply()).receipt();
    assertNotNull(receipt);
    assertEquals(1, receipt.rung(), "the rung of the receipt");
    assertEquals(1, receipt.skipped().size());
    assertTrue(receipt.skipped().getFirst().startsWith("linearizable<50ms: "), receipt.toString());
  }

  @Test
  void aRungWithoutATimeLeavesOthersTheirShare() {
    cluster.warm();
    get("linearizable, eventual", ToyCluster.SECOND);
    cluster.world.runMillis(490);
    assertTrue(asked(Level.Kind.EVENTUAL).isEmpty());
    cluster.world.runMillis(20);
    assertEquals(1, asked(Level.Kind.EVENTUAL).size());
  }

  @Test
  void whenNoRungIsAnsweredEachSaysWhy() {
    cluster.warm();
    get("linearizable<50ms | eventual<50ms", ToyCluster.SECOND);
    cluster.world.runMillis(110);
    Failure failure = assertInstanceOf(Reply.Failed.class, cluster.onlyReply()).failure();
    assertEquals(Failure.Reason.UNAVAILABLE, failure.reason());
    assertTrue(failure.message().contains("linearizable<50ms: "), failure.message());
    assertTrue(failure.message().contains("eventual<50ms: "), failure.message());
  }

  @Test
  void aWrongLevelIsNotPassedOver() {
    cluster.warm();
    get("linearizable | regular", ToyCluster.SECOND);
    cluster.world.runMillis(2);
    asked(Level.Kind.LINEARIZABLE)
        .getFirst()
        .answer(Result.Refused.of(Result.Reason.LEVEL_NOT_OFFERED, "only two"));
    cluster.world.runMillis(2);
    Failure failure = assertInstanceOf(Reply.Failed.class, cluster.onlyReply()).failure();
    assertEquals(Failure.Reason.LEVEL_NOT_OFFERED, failure.reason());
  }
}
