package dev.gamut.commands.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.commands.latency.MachineLatencyProbe.PointerChase;
import dev.gamut.commands.latency.MachineLatencyProbe.ProcessorCaches;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class MachineLatencyProbeTest {
  @TempDir private Path folder = Path.of("replaced");

  @Test
  void aChaseComesToEveryPlaceBeforeItComesBack() {
    assertEquals(1_000, new PointerChase(64_000).cycle());
  }

  @Test
  void theKernelsSizesOfCachesAreRead() {
    assertEquals(32 << 10, ProcessorCaches.bytes("32K"));
    ProcessorCaches caches = ProcessorCaches.of(List.of(1L << 20, 32L << 10, 32L << 20));
    assertEquals(new ProcessorCaches(32 << 10, 1 << 20, 32 << 20), caches);
    assertEquals(8 << 20, caches.withinLast());
    assertEquals(ProcessorCaches.USUAL, ProcessorCaches.of(List.of()));
  }

  @Test
  void everythingIsMeasuredAndNothingIsLeftInTheFolder() throws IOException {
    List<LatencyRow> rows =
        new MachineLatencyProbe(1_000_000, _ -> {})
            .measure(folder.resolve("not there").resolve("yet"));
    assertTrue(rows.size() >= 6, rows::toString);
    assertTrue(rows.stream().allMatch(row -> row.nanos() > 0), rows::toString);
    try (var left = Files.list(folder)) {
      assertEquals(0, left.count());
    }
  }
}
