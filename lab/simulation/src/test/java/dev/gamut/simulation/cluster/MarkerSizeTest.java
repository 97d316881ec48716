package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.simulation.buggify.ActivePoints;
import dev.gamut.simulation.event.FaultMix;
import dev.gamut.simulation.workload.RunParameters;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The markers of a busy key fit into a journal record under the reduced limits of a simulation.
final class MarkerSizeTest {
  private static Item withReplacedPuts(int count) {
    List<Item.Sibling> markers = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      Version version = new Version(HybridTime.ofMillis(i), new Dot(1, i));
      Version next = new Version(HybridTime.ofMillis(i + 1), new Dot(1, i + 1));
      markers.add(new Marker.Attempt(version, new WriteName(7, i), 0).carriedBy(next));
    }
    return new Item(markers, Frontier.ofRange(1, 1, count));
  }

  @Test
  void attemptsAreCombinedWithAnySealingThreshold() {
    Item item = withReplacedPuts(8);
    for (long seed = 0; seed < 20; seed++) {
      var points = new ActivePoints(seed, List.of("marker.sealed-bytes"), () -> true);
      boolean isCombined = points.during(() -> Markers.combined(item) != null);
      assertTrue(isCombined, "seed " + seed);
    }
  }

  @Test
  void aRecordHoldsHundredsOfMarkersWithEitherQuorumStrategy() {
    RandomSource random = RandomSource.seeded(1);
    RunParameters any = RunParameters.drawn(random);
    int itemBytes = withReplacedPuts(400).encode().length();
    for (RunParameters shape : List.of(any.leaderless(random), any.multiLeader(random))) {
      var settings = new SimulatedNodeSettings(shape, RandomLimits.USUAL, true, FaultMix.quiet());
      assertTrue(itemBytes < settings.journal().batchBytesMax(), shape.toString());
    }
  }
}
