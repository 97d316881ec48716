package dev.gamut.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class SortedRangeLocksTest {
  private static Bytes key(int number) {
    return Bytes.wrap(new byte[] {(byte) number});
  }

  @Test
  void blocksTheSameWritesAsTheSingleLocks() {
    SplittableRandom random = new SplittableRandom(1);
    for (int round = 0; round < 1_000; round++) {
      List<RangeLock> locks = new ArrayList<>();
      for (int i = random.nextInt(8); i > 0; i--) {
        int from = random.nextInt(30);
        int length = random.nextInt(12);
        locks.add(RangeLock.of(key(from), length == 0 ? null : key(from + length)));
      }
      SortedRangeLocks sorted = new SortedRangeLocks(locks);
      for (int i = 0; i < 45; i++) {
        Bytes key = key(i);
        assertEquals(
            locks.stream().anyMatch(lock -> lock.blocks(key, null)),
            sorted.blocks(key, null),
            () -> key + " in " + locks);
      }
    }
  }
}
