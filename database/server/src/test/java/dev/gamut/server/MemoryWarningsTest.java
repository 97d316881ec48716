package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.server.config.HostResources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemoryWarningsTest {
  @ParameterizedTest
  @CsvSource({
    "1024, 1, 1024, false, false",
    "8192, 1, 4096, false, true",
    "256, 1, 1024, true, false",
    "768, 16, 1536, true, true"
  })
  void aNodeWarnsIfItsLimitIsBelowItsMinimumOrAboveItsHost(
      int memory, int loops, long hostMebibytes, boolean isLow, boolean isHigh) {
    String log =
        StartupLog.memoryWarnings(memory, loops, new HostResources(2, hostMebibytes << 20))
            .toString();
    assertEquals(isLow, log.contains("memory-limit-low"), log);
    assertEquals(isHigh, log.contains("memory-limit-high"), log);
  }
}
