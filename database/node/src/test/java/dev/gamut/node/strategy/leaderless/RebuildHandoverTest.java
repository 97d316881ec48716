package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.Condition;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.node.Requests;
import dev.gamut.node.strategy.replica.InternalCall;
import dev.gamut.wire.Operation;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A replica that is about to be rebuilt makes no write that the rebuild would discard.
final class RebuildHandoverTest {
  private static final TableSpec TABLE = LoneHome.table(3, 1).withChanges(Duration.ofHours(1));

  private final LoneHome home = new LoneHome(TABLE);

  private void execute(Operation operation) {
    home.replica()
        .handle(
            new InternalCall(
                Requests.to(LoneHome.ID).asks(operation), Long.MAX_VALUE, (_, _) -> {}));
    home.pass();
    home.pass();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFeedMarkerIsWrittenOnlyOutsideAHandover(boolean isHandingOver) throws MalformedException {
    home.replica().alter(TABLE);
    home.pass();
    Bytes key = Key.of("k").encodedKey(PartitionBy.RANGE);
    execute(new Operation.Put(key, new Condition.Always(), Value.text("v")));
    if (isHandingOver) {
      home.receive(new NodeId(2), out -> out.u8(LeaderlessReplica.HANDOVER));
    }

    Bytes ofPeer = new PartitionPosition(1, 0, 2, Frontier.ofRange(2, 1, 1)).encode();
    execute(new Operation.ReadChanges(ofPeer, 10, 1 << 16, 0));

    assertEquals(isHandingOver ? 1 : 2, home.machine.seen().dotCount());
  }
}
