package dev.gamut.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

final class ResidentMemoryTest {
  @Test
  void theCurrentAndThePeakSizeAreReadInBytes() {
    assertEquals(
        new ResidentMemory(2048, 3072),
        ResidentMemory.parse("VmPeak:\t 9 kB\nVmHWM:\t       3 kB\nVmRSS:\t       2 kB\n"));
  }

  @Test
  void aSystemWithoutTheseFieldsReportsNoValue() {
    assertEquals(new ResidentMemory(Double.NaN, Double.NaN), ResidentMemory.parse(""));
  }
}
