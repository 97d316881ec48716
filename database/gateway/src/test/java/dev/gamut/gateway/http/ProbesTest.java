package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.node.request.Mode;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ProbesTest {
  @Test
  void onlyANodeWithAllItsReplicasIsHealthy() {
    assertEquals(
        List.of(Mode.NORMAL, Mode.FULL, Mode.UNWRITABLE),
        Stream.of(Mode.values()).filter(mode -> Probes.serves(mode.label())).toList());
  }
}
