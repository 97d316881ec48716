package dev.gamut.commands.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.host.StealTime;
import org.junit.jupiter.api.Test;

class ScaleTestReportTest {
  private final ScaleTestReport report = new ScaleTestReport(_ -> {});

  @Test
  void passesAtTheLimit() {
    report.require("orders", "longest write", 2, "s", 2);
    report.add("orders", "duration", 1e9, "s");
    assertTrue(report.isPassed());
    assertEquals("passed", report.toLines().getLast());
  }

  @Test
  void failsAboveTheLimit() {
    report.require("orders", "longest write", 2.01, "s", 2);
    assertEquals(false, report.toMap().get("passed"));
    assertTrue(report.toLines().getFirst().endsWith("FAILED (limit 2)"));
  }

  @Test
  void failsIfAValueIsUndefined() {
    report.require("orders", "growth", Double.NaN, "times", 1.5);
    assertFalse(report.isPassed());
  }

  @Test
  void stealTimeIsOnlyAWarning() {
    report.addSteal(new StealTime(30, 100));
    assertTrue(report.toLines().get(1).contains("stole 30.0 %"));
    assertEquals("passed", report.toLines().getLast());
  }

  @Test
  void failsAfterAnError() {
    report.error("n3 has exited");
    assertFalse(report.isPassed());
    assertEquals("FAILED: n3 has exited", report.toLines().getFirst());
  }
}
