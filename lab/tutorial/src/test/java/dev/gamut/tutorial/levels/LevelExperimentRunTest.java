package dev.gamut.tutorial.levels;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
final class LevelExperimentRunTest {
  @Test
  void eachLevelKeepsItsPromiseAndWeakerOnesAnswerWhereStrongerCannot() {
    List<LevelExperimentResult> all = LevelExperimentRun.all(2, () -> {});
    assertEquals(List.of(), all.stream().filter(one -> !one.isKept()).toList());
    for (LevelExperimentResult one : all) {
      boolean isOfOne =
          one.call().equals("session")
              || one.call().equals("eventual")
              || one.strategy().equals("multi-leader");
      if (one.situation() == LevelExperimentScenario.MINORITY) {
        assertEquals(isOfOne ? 1.0 : 0.0, one.answered(), one.toString());
      } else {
        assertTrue(one.answered() > 0.9, one.toString());
        assertTrue(!isOfOne || one.roundTrips() < 0.2, one.toString());
      }
    }
  }
}
