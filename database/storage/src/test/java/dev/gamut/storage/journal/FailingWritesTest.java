package dev.gamut.storage.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.storage.disk.DiskFaults;
import dev.gamut.storage.disk.MemoryDisk;
import dev.gamut.storage.journal.JournalListener.SegmentPin;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.testing.Cases;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A disk on which most writes fail for a while, under a journal of which nobody lets go of
/// anything. What is appended, with the marks between, fits into a quarter of it.
final class FailingWritesTest {
  private static final int SEEDS = Cases.count(200);
  private static final int ENTRIES = 40;
  private static final int SEGMENT = 4096;
  private static final JournalConfig CONFIG =
      new JournalConfig(
          SEGMENT, 1, 32 * SEGMENT, 16 * SEGMENT, 0, 1536, 128, 5_000_000, 20_000_000, false);
  private static final PartitionId GROUP = new PartitionId(1);

  private int acknowledged;

  @Test
  @Tag("randomized")
  void leavesRoomForWhatSucceedsLater() throws IOException {
    for (long seed = 0; seed < SEEDS; seed++) {
      acknowledged = 0;
      MemoryDisk disk = new MemoryDisk(RandomSource.seeded(seed));
      SmallWorld world = new SmallWorld(RandomSource.seeded(seed));
      JournalAppender appender = open(disk, world, seed);
      disk.setFaults(new DiskFaults(0, 0, 0.7, 0, 0, 0, 0));
      for (int i = 1; i <= ENTRIES; i++) {
        append(appender, i);
        world.settle(100_000_000);
      }
      disk.setFaults(DiskFaults.NONE);
      world.settle(1_000_000_000);
      assertEquals(ENTRIES, acknowledged, "seed " + seed);
    }
  }

  /// The journal prefers another segment after failures, but must not wait for one.
  @Test
  void aFailedWriteIsRetriedInPlaceWhenNoSegmentIsSpare() throws IOException {
    MemoryDisk disk = new MemoryDisk(RandomSource.seeded(1));
    SmallWorld world = new SmallWorld(RandomSource.seeded(1));
    JournalAppender appender = open(disk, world, 1);
    int entries = capacity() - 2;
    for (int i = 1; i < entries; i++) {
      append(appender, i);
      world.settle(100_000_000);
    }
    disk.setFaults(new DiskFaults(0, 0, 1, 0, 0, 0, 0));
    append(appender, entries);
    world.settle(60_000_000_000L);
    assertEquals(entries - 1, acknowledged);
    disk.setFaults(DiskFaults.NONE);
    world.settle(60_000_000_000L);
    assertEquals(entries, acknowledged, "after the disk has recovered");
  }

  /// Returns the number of entries that fill a journal on a disk without faults.
  private static int capacity() throws IOException {
    FailingWritesTest test = new FailingWritesTest();
    SmallWorld world = new SmallWorld(RandomSource.seeded(1));
    JournalAppender appender = open(new MemoryDisk(RandomSource.seeded(1)), world, 1);
    for (int i = 1; test.acknowledged == i - 1; i++) {
      test.append(appender, i);
      world.settle(100_000_000);
    }
    return test.acknowledged;
  }

  private static JournalAppender open(MemoryDisk disk, SmallWorld world, long seed)
      throws IOException {
    var dependencies =
        new Journal.Dependencies(
            disk, world.worker(), world.worker(), world.clock(), RandomSource.seeded(seed));
    Journal journal = Journal.open(dependencies, CONFIG, Bytes::length).journal();
    return journal.appender(world.loop(), new Patient());
  }

  private void append(JournalAppender appender, int index) {
    appender.entry(GROUP, index, Bytes.wrap(new byte[100]));
    appender.commit(() -> acknowledged++);
  }

  static final class Patient implements JournalListener {
    int pinnedCount;

    @Override
    public void diskSpaceChanged(JournalDiskSpace room) {}

    @Override
    public void failed(Exception cause) {
      throw new AssertionError(cause);
    }

    @Override
    public void damaged(PartitionId group, String what) {
      throw new AssertionError(group + what);
    }

    @Override
    public void pinned(List<SegmentPin> pins) {
      pinnedCount++;
    }
  }
}
