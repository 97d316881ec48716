package dev.gamut.commands.scale;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReclamationMeasurementTest {
  private final ScaleTestReport report = new ScaleTestReport(_ -> {});

  @Test
  void theBaselineExcludesSpaceThatIsStillBeingFreed() throws Exception {
    var sizes = LongStream.of(27_000, 18_000, 14_000, 14_000).iterator();
    assertEquals(14_000, ReclamationMeasurement.settled(sizes::nextLong));
  }

  @Test
  void aSmallTableMaySkipTheSpaceMeasurement() {
    ReclamationMeasurement.reportUnmeasured(report, "orders", 100_000, 10 << 20);
    assertTrue(report.isPassed());
  }

  @Test
  void aLargeTableThatDoesNotGrowTheStoresFailsTheRun() {
    ReclamationMeasurement.reportUnmeasured(report, "orders", 1_000_000, 10 << 20);
    assertFalse(report.isPassed());
    assertTrue(report.toLines().getFirst().contains("381 MiB of values"));
  }
}
