package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.Asked;
import dev.gamut.node.strategy.LoneReplicaHost;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.Write;
import dev.gamut.wire.Operation;
import dev.gamut.wire.Request;
import dev.gamut.wire.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The requests that a handoff node serves.
final class HandoffRequestsTest {
  private static final NodeId OTHER = new NodeId(2);
  private static final Bytes PLACE = Key.of("k").encodedKey(PartitionBy.RANGE);

  private final LoneHome fallback =
      new LoneHome(
          HandoffTransferTest.HANDOFF, HandoffTransferTest.PARTITION, HandoffTransferTest.TABLE);

  private final List<Result> answers = new ArrayList<>();

  private void ask(LoneHome lone, Operation operation) {
    Request request = Requests.to(LoneHome.ID).asks(operation, Level.OF_TABLE);
    lone.replica().handle(new Asked(request, answers));
    lone.pass();
  }

  private static Operation put() {
    return new Operation.Put(PLACE, new Condition.Always(), Value.bytes(Bytes.utf8("v")));
  }

  /// Whether a write of another coordinator is acknowledged.
  private static boolean takes(LoneHome lone) throws MalformedException {
    Version version = new Version(HybridTime.ofMillis(1), new Dot(2, 1));
    Item.Sibling sibling = new Item.Sibling(version, Value.bytes(Bytes.utf8("w")));
    var store = new LeaderlessMessage.WriteRequest(5, new Write(PLACE, sibling, Frontier.EMPTY));
    lone.receive(OTHER, out -> LeaderlessCodec.write(out.u8(LoneHome.PLAIN), store));
    lone.pass();
    boolean stored = false;
    for (LoneReplicaHost.Sent sent : lone.host.sent) {
      ByteReader in = new ByteReader(sent.body());
      stored |=
          in.u8() == LoneHome.PLAIN
              && LeaderlessCodec.read(in) instanceof LeaderlessMessage.WriteResponse;
    }
    return stored;
  }

  @Test
  void itReadsAloneOnlyIfItReachesNoReplica() {
    ask(fallback, new Operation.Get(PLACE));
    assertInstanceOf(Result.Refused.class, answers.getLast(), "a reachable replica must respond");
    fallback.host.isIsolated = true;
    ask(fallback, new Operation.Get(PLACE));
    assertInstanceOf(Result.Missing.class, answers.getLast(), "reads go on");
  }

  @Test
  void itAcceptsWrites() throws MalformedException {
    assertTrue(takes(fallback));
    ask(fallback, put());
    fallback.pass(); // It waits for homes first.
    assertInstanceOf(Result.Written.class, answers.getFirst());
  }
}
