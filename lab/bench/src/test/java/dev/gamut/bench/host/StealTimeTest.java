package dev.gamut.bench.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StealTimeTest {
  @Test
  void theShareIsOfAllTimeBetweenTwoReadingsWithoutGuestTime() {
    StealTime before = StealTime.parse("cpu  100 0 50 1000 10 0 5 700 40 0");
    StealTime after = StealTime.parse("cpu  200 0 70 1030 10 0 5 750 90 0");
    assertEquals(25, after.minus(before).percent());
    assertEquals(0, after.minus(after).percent());
  }

  @Test
  void warnsAboveFivePercent() {
    assertEquals(Optional.empty(), new StealTime(50, 1000).warning("put"));
    assertTrue(new StealTime(51, 1000).warning("put").orElseThrow().contains("stole 5.1 %"));
  }
}
