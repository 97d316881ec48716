package dev.gamut.bench.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class PageCacheEvictionTest {
  @TempDir private Path folder;

  @Test
  void evictsIdleFilesInSubdirectoriesButNotFilesBeingWritten() throws IOException {
    Path idle = Files.createDirectory(folder.resolve("store")).resolve("idle");
    Files.setLastModifiedTime(Files.writeString(idle, "data"), FileTime.fromMillis(0));
    Path written = Files.writeString(folder.resolve("written"), "data");
    Files.setLastModifiedTime(written, FileTime.from(Instant.parse("2100-01-01T00:00:00Z")));
    if (OS.LINUX.isCurrentOs()) {
      assertEquals(1, PageCacheEviction.evict(folder.toFile()));
    }
    assertEquals(0, PageCacheEviction.evict(folder.resolve("missing").toFile()));
  }

  @Test
  void theReportStatesWhenNothingIsEvicted() {
    try (PageCacheEviction eviction = new PageCacheEviction(List.of())) {
      assertEquals("not limited", eviction.description());
    }
  }
}
