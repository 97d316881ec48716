package dev.gamut.tutorial.live;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.tutorial.live.ShopStalenessProbe.StampCodec;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StalenessProbeLogTest {
  private final StalenessProbeLog log = new StalenessProbeLog();

  @Test
  void aValueIsOldSinceTheNextOneWasAcknowledged() {
    log.acknowledged(10, 1_000);
    log.acknowledged(11, 1_100);
    log.acknowledged(12, 1_200);
    assertEquals(0, log.staleMillis(12, 9_000));
    assertEquals(8_900, log.staleMillis(10, 10_000));
    assertEquals(9_000, log.staleMillis(0, 10_000), "nothing is there yet");
  }

  @Test
  void whatWasAcknowledgedDuringTheReadDoesNotMakeItOld() {
    log.acknowledged(10, 1_000);
    log.acknowledged(11, 1_100);
    assertEquals(0, log.staleMillis(10, 1_050));
  }

  @Test
  void stampsAreReadInTheFormOfEachTable() {
    for (String table : List.of("stock", "payments", "carts", "sessions", "visits")) {
      StampCodec codec = new StampCodec(table);
      assertEquals(1_766_468_461_000L, codec.decode(codec.encode(1_766_468_461_000L)), table);
    }
  }
}
