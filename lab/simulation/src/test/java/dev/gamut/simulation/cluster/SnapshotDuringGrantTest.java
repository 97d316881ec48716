package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.simulation.contract.ContractRun;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Replays a run in which a user is granted a range table while opening its snapshot.
@Tag("slow")
final class SnapshotDuringGrantTest {
  @Test
  void theSnapshotDoesNotUseHiddenSplitPoints() {
    assertEquals(List.of(), new ContractRun(660_004, Map.of(), true).run().violations());
  }
}
