package dev.gamut.simulation.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Two sites, 80 ms apart there and back, that do not reach each other for ten minutes.
@Tag("slow")
final class SitePartitionRunTest {
  private static final long MILLI = 1_000_000;

  @Test
  void eachSiteGoesOnAtItsOwnSpeedAndBothAreEqualSoonAfter() {
    SitePartitionRun.Report report = new SitePartitionRun(1, 3_000, 600, 40 * MILLI).run();
    assertEquals(0, report.failed(), report.toString());
    assertTrue(report.reads() >= 1_000, report.toString());
    assertTrue(report.slowestNanos() < 20 * MILLI, report.toString());
    assertNull(report.wrong());
    assertTrue(report.equalNanos() <= 10_000 * MILLI, report.toString());
  }
}
