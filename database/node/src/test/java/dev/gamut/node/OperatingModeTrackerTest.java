package dev.gamut.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.PartitionId;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.node.shard.Shard;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class OperatingModeTrackerTest {
  @Test
  void aFullDiskDoesNotHideThatReplicasAreRecovering() throws IOException {
    Shard shard = LoneNode.started().node.shards().first();
    OperatingModeTracker mode = new OperatingModeTracker(_ -> {}, _ -> {}, () -> false);
    mode.enter(NodeOperatingMode.NORMAL);
    mode.recoveringChanged(shard, true);
    for (boolean isFault : new boolean[] {true, false}) {
      mode.diskSpaceChanged(shard, "no room", isFault);
      assertEquals(NodeOperatingMode.CATCHING_UP_READ_ONLY, mode.current());
    }
    mode.recoveringChanged(shard, false);
    assertEquals(NodeOperatingMode.FULL, mode.current());
  }

  @Test
  void theEndOfRecoveryDoesNotCancelADrain() {
    OperatingModeTracker mode = new OperatingModeTracker(_ -> {}, _ -> {}, () -> false);
    mode.enter(NodeOperatingMode.DRAINING);
    mode.enter(NodeOperatingMode.NORMAL);
    assertEquals(NodeOperatingMode.DRAINING, mode.current());
  }

  @Test
  void aNodeWhoseOnlyCatalogReplicaIsDamagedDoesNotReportThatItServes() throws IOException {
    LoneNode lone = LoneNode.started();
    lone.node.registry().rebuild(lone.node.shards().first(), PartitionId.CATALOG);
    lone.loop.pass(5_000_000_000L);
    assertEquals("catalog quarantined", lone.node.mode());
  }
}
