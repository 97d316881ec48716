package dev.gamut.bench.loadtool;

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

  private String configuration(int memoryMebibytes) {
    PeerSettings settings =
        new PeerSettings(folder, folder.resolve("data"), 1, true, memoryMebibytes, _ -> {});
    try (CassandraSystem system = new CassandraSystem(settings)) {
      return system.configuration(0, List.of(7000, 9042));
    }
  }
}
