package dev.gamut.node.strategy.leaderless;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.message.LeaderlessCodec;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.Write;
import org.junit.jupiter.api.Test;

final class LosingWriteNumbersTest {
  private static final TableSpec TABLE = LoneHome.table(3, 2).lastWriterWins();

  private final LoneHome replica = new LoneHome(TABLE);

  private void replicate(int node, long millis, WriteName name) throws MalformedException {
    Version version = new Version(HybridTime.ofMillis(millis), new Dot(node, 1));
    Item.Sibling sibling = new Item.Sibling(version, Value.text("v" + node), name);
    var request =
        new LeaderlessMessage.WriteRequest(1, new Write(Bytes.utf8("k"), sibling, Frontier.EMPTY));
    replica.receive(
        new NodeId(node), out -> LeaderlessCodec.write(out.u8(LoneHome.PLAIN), request));
    replica.pass();
  }

  @Test
  void theNumberOfAWriteThatLosesOnArrivalSurvivesARestart() throws MalformedException {
    WriteName loser = new WriteName(7, 1);
    replicate(2, 2, WriteName.NONE);
    replicate(3, 1, loser);

    LoneHome restarted = new LoneHome(LoneHome.partition(TABLE), TABLE, replica);
    assertTrue(restarted.machine.sequences().mayHaveForgotten(loser));
  }
}
