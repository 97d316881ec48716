package dev.gamut.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Text;
import org.junit.jupiter.api.Test;

final class MemoryPlanTest {
  private static final long MEBIBYTE = 1 << 20;

  @Test
  void everyLimitLeavesUsableStoresAndKeepsTheHeapBudgetsWithinTheHeap() {
    for (int loops : new int[] {1, 2, 3, 4, 8, 16, NodeConfig.LOOPS_MAX}) {
      for (int memory = 64; memory <= 1 << 20; memory = memory * 21 / 20) {
        MemoryPlan plan = MemoryPlan.of(memory, loops);
        String what = Text.format("%d MiB, %d loops: %s", memory, loops, plan);
        assertTrue(plan.sumBytes() <= plan.totalBytes(), what);
        assertTrue(plan.sumBytes() > plan.totalBytes() - MEBIBYTE, what);
        assertTrue(plan.heapSumBytes() <= plan.heapBytes(), what);
        assertTrue(plan.writeBufferBytes() >= 4 * MEBIBYTE, what);
        assertTrue(plan.blockCacheBytes() >= 16 * MEBIBYTE, what);
        long stores = plan.blockCacheBytes() * 11 / 10 + plan.writeBufferBytes() * 3 * loops;
        long sized = plan.heapBytes() + plan.bufferBytes() + plan.aotCacheBytesMax() + stores;
        assertTrue(plan.totalBytes() - sized >= 120 * MEBIBYTE, what);
      }
    }
  }

  @Test
  void aLimitBelowTheMinimumIsRaised() {
    assertEquals(768 * MEBIBYTE, MemoryPlan.of(768, 1).totalBytes());
    assertEquals(400 * MEBIBYTE, MemoryPlan.of(64, 1).totalBytes());
    assertEquals(496 * MEBIBYTE, MemoryPlan.of(64, 2).totalBytes());
    assertTrue(MemoryPlan.of(768, 1).replicasMax() >= 5_000);
  }

  @Test
  void aLargeNodeGivesMostOfItsMemoryToTheBlockCache() {
    MemoryPlan plan = MemoryPlan.of(32 << 10, 8);
    assertEquals(1536 * MEBIBYTE, plan.heapBytes());
    assertEquals(384 * MEBIBYTE, plan.bufferBytes());
    assertTrue(plan.blockCacheBytes() > plan.totalBytes() / 4 * 3);
  }

  @Test
  void threadsAreLimitedByTheHostAndByTheMemory() {
    assertEquals(3, MemoryPlan.of(768, 1).cores(64));
    assertEquals(1, MemoryPlan.of(768, 1).collectorThreads(64));
    assertEquals(16, MemoryPlan.of(32 << 10, 8).cores(16));
    assertEquals(15, MemoryPlan.of(32 << 10, 8).collectorThreads(16));
    assertEquals(2, MemoryPlan.of(32 << 10, 8).collectorThreads(2));
  }
}
