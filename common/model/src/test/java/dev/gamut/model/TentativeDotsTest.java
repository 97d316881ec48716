package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Dot;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class TentativeDotsTest {
  @Test
  void aTentativeDotMatchesItsGoldenSample() {
    SessionMark sample =
        SessionMark.of(0x0400_0000_0000_0006L, 5).and(new Dot(0x0400_0000_0000_0007L, 9));

    assertEquals(sample, TentativeDots.of(3, new Dot(5, 9)));
    assertEquals(Map.of(3L, new Dot(5, 9)), TentativeDots.in(sample));
  }
}
