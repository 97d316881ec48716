package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.node.request.NodeOperatingMode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HealthProbesTest {
  @Test
  void onlyANodeWithAllItsReplicasIsHealthy() {
    assertEquals(
        List.of(NodeOperatingMode.NORMAL, NodeOperatingMode.FULL, NodeOperatingMode.UNWRITABLE),
        Stream.of(NodeOperatingMode.values())
            .filter(mode -> HealthProbes.serves(mode.label()))
            .toList());
  }
}
