package dev.gamut.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.PartitionId;
import dev.gamut.node.request.Mode;
import dev.gamut.node.shard.Shard;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class NodeModeTest {
  @Test
  void aFullDiskDoesNotHideThatReplicasAreRecovering() throws IOException {
    Shard shard = LoneNode.started().node.shards().first();
    NodeMode mode = new NodeMode(_ -> {}, _ -> {}, () -> false);
    mode.enter(Mode.NORMAL);
    mode.recoveringChanged(shard, true);
    for (boolean isFault : new boolean[] {true, false}) {
      mode.diskSpaceChanged(shard, "no room", isFault);
      assertEquals(Mode.CATCHING_UP_READ_ONLY, mode.current());
    }
    mode.recoveringChanged(shard, false);
    assertEquals(Mode.FULL, mode.current());
  }

  @Test
  void theEndOfRecoveryDoesNotCancelADrain() {
    NodeMode mode = new NodeMode(_ -> {}, _ -> {}, () -> false);
    mode.enter(Mode.DRAINING);
    mode.enter(Mode.NORMAL);
    assertEquals(Mode.DRAINING, mode.current());
  }

  @Test
  void aNodeWhoseOnlyCatalogReplicaIsDamagedDoesNotReportThatItServes() throws IOException {
    LoneNode lone = LoneNode.started();
    lone.node.registry().rebuild(lone.node.shards().first(), PartitionId.CATALOG);
    lone.loop.pass(5_000_000_000L);
    assertEquals("catalog quarantined", lone.node.mode());
  }
}
