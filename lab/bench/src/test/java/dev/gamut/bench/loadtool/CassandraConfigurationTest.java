package dev.gamut.bench.loadtool;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.bench.comparison.SystemUnderTest.PeerSettings;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CassandraConfigurationTest {
  @TempDir private Path folder;

  @Test
  void theChunkCacheReplacesThePageCacheUnderAMemoryLimit() {
    assertTrue(configuration(768).contains("file_cache_enabled: true\nfile_cache_size: 160MiB"));
    assertTrue(configuration(0).contains("file_cache_enabled: false"));
  }

  @Test
  void aHeapThatHandicapsCassandraIsReported() {
    try (CassandraSystem small = system(768);
        CassandraSystem enough = system(3072)) {
      assertTrue(small.setting().contains("warning: a heap below 1536 MiB"), small.setting());
      assertTrue(enough.setting().contains("a heap of 1536 MiB"), enough.setting());
      assertFalse(enough.setting().contains("warning"), enough.setting());
    }
  }

  private CassandraSystem system(int memoryMebibytes) {
    return new CassandraSystem(
        new PeerSettings(folder, folder.resolve("data"), 1, true, memoryMebibytes, _ -> {}));
  }

  private String configuration(int memoryMebibytes) {
    try (CassandraSystem system = system(memoryMebibytes)) {
      return system.configuration(0, List.of(7000, 9042));
    }
  }
}
