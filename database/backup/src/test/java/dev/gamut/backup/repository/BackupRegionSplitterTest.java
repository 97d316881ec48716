package dev.gamut.backup.repository;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.backup.repository.Manifest.Region;
import dev.gamut.model.Key;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BackupRegionSplitterTest {
  private static final int ITEMS = 2_000;

  private static ChunkWriter writer() throws IOException {
    return new ChunkWriter(
        new TestRepository().backups.storage(), ChunkWriter.Verify.size, Set.of(), List.of());
  }

  private static List<Region> cut(IntFunction<String> value) throws IOException {
    BackupRegionSplitter cutter = new BackupRegionSplitter(writer(), "t");
    for (int i = 0; i < ITEMS; i++) {
      cutter.add(Key.of("item-" + i), i + value.apply(i));
    }
    return cutter.finish();
  }

  @ParameterizedTest
  @ValueSource(strings = {"abc", "\u20ac"})
  void noRegionExceedsTheLimitByMoreThanAnItem(String threeBytes) throws IOException {
    String value = threeBytes.repeat(10_000);
    List<Region> regions = cut(_ -> value);
    assertEquals(ITEMS, regions.stream().mapToLong(Region::items).sum());
    long largest = regions.stream().mapToLong(Region::bytes).max().orElseThrow();
    assertTrue(largest < (4 << 20) + 31_000, largest + " bytes");
  }

  @Test
  void boundariesStayWhenItemsChangeTheirSize() throws IOException {
    String value = "x".repeat(20_000);
    List<String> before = cut(_ -> value).stream().map(Region::first).toList();
    List<Region> after = cut(i -> i % 10 == 0 ? value + "y".repeat(3_000) : value);
    long moved = after.stream().filter(region -> !before.contains(region.first())).count();
    assertTrue(moved <= after.size() / 5, moved + " of " + after.size());
  }

  @Test
  void aMuchLargerRegionOfAnEarlierReleaseIsNotExtended() throws IOException {
    ChunkWriter writer = writer();
    String first = "a".repeat(1_000);
    Region large = writer.store("0", List.of(first, "b".repeat(3 << 20)), Map.of());
    assertEquals(1, writer.store("0", List.of(first), Map.of("0", large)).chunks().size());
  }
}
