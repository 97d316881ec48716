package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.gamut.model.TableSpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A wait that is repeated with short links passes a slow transfer, but not a stalled one.
final class ShortLinksTest {
  private final ConvertingCluster nodes = new ConvertingCluster(3);

  private @Nullable String readTenTimesInOneSecond() {
    long deadline = nodes.world.nowNanos() + ConvertingCluster.SECOND;
    for (int i = 0; i < 10; i++) {
      assertNull(nodes.read("t", "k"));
    }
    return nodes.world.nowNanos() < deadline ? null : "slow";
  }

  @Test
  void onlyAFailureThatDistanceCausesDisappears() {
    nodes.create(TableSpec.consensus("t").withReplicas(3).withPartitions(1));
    nodes.setRoundTrip(160_000_000);
    ShortLinks links = new ShortLinks(nodes.world);
    assertNull(links.retrying(this::readTenTimesInOneSecond));
    assertEquals("stalled", links.retrying(() -> "stalled"));
    assertEquals("slow", readTenTimesInOneSecond(), "the links are restored");
  }
}
