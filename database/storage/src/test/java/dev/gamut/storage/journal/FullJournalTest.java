package dev.gamut.storage.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.storage.disk.MemoryDisk;
import dev.gamut.storage.journal.segment.GroupLog.LogConsumer;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/// A journal that has reached its bound, because what is in it has not been applied.
final class FullJournalTest {
  private static final int SEGMENT = 4096;
  private static final JournalConfig CONFIG =
      new JournalConfig(
          SEGMENT, 1, 8 * SEGMENT, 4 * SEGMENT, 0, 1536, 128, 5_000_000, 20_000_000, false);
  private static final PartitionId GROUP = new PartitionId(1);
  private static final int ENTRIES = 400;

  private final SmallWorld world = new SmallWorld(RandomSource.seeded(1));
  private final SmallWorld.SmallLoop loop = world.loop();
  private final Journal journal;
  private final JournalAppender appender;
  private int acknowledged;
  private int read;

  FullJournalTest() throws IOException {
    var dependencies =
        new Journal.Dependencies(
            new MemoryDisk(RandomSource.seeded(1)),
            world.worker(),
            world.worker(),
            world.clock(),
            RandomSource.seeded(1));
    journal = Journal.open(dependencies, CONFIG, Bytes::length).journal();
    appender = journal.appender(loop, new FailingWritesTest.Patient());
    for (int i = 1; i <= ENTRIES; i++) {
      appender.entry(GROUP, i, Bytes.wrap(new byte[100]));
      appender.commit(() -> acknowledged++);
    }
    world.settle(1_000_000_000);
    assertTrue(acknowledged > 0 && acknowledged < ENTRIES, acknowledged + " fit");
  }

  /// Whoever applies the entries lets go of them; but first it has to read them.
  @Test
  void whatIsWrittenCanBeReadWhileTheRestWaitsForRoom() {
    readOn();
    world.settle(5_000_000_000L);
    assertEquals(ENTRIES, read);
    assertEquals(ENTRIES, acknowledged);
  }

  /// The record that says so is behind entries for which there is no room.
  @Test
  void whatIsLetGoMakesRoomForWhatWaitsBeforeIt() {
    assertEquals(JournalDiskSpace.NONE, appender.room());
    letGoBelow(acknowledged + 1);
    assertEquals(ENTRIES, acknowledged);
    assertEquals(JournalDiskSpace.OPEN, appender.room());
    letGoBelow(ENTRIES + 1);
    // Segments are free once a later header has said so.
    letGoBelow(ENTRIES + 1);
    assertTrue(journal.stats().allocatedBytes() <= CONFIG.retainedBytesMax());
  }

  @Test
  void aFullStoreMakesAShortJournalAskForItsOldestSegment() throws IOException {
    JournalConfig roomy = CONFIG.retaining(256 * SEGMENT);
    var dependencies =
        new Journal.Dependencies(
            new MemoryDisk(RandomSource.seeded(1)),
            world.worker(),
            world.worker(),
            world.clock(),
            RandomSource.seeded(1));
    Journal other = Journal.open(dependencies, roomy, Bytes::length).journal();
    FailingWritesTest.Patient listener = new FailingWritesTest.Patient();
    JournalAppender writer = other.appender(loop, listener);
    for (int i = 1; i <= 20; i++) {
      writer.entry(GROUP, i, Bytes.wrap(new byte[1000]));
      writer.commit(() -> {});
      world.settle(1_000_000);
    }
    assertEquals(0, listener.pinnedCount);
    other.keepSpare(false);
    world.settle(1_000_000);
    assertEquals(1, listener.pinnedCount);
  }

  @Test
  void aListenerThatRegistersLateIsAskedForTheOldestSegment() {
    FailingWritesTest.Patient late = new FailingWritesTest.Patient();

    var _ = journal.appender(world.loop(), late);
    world.settle(1_000_000_000);

    assertEquals(1, late.pinnedCount);
  }

  private void letGoBelow(long index) {
    appender.start(GROUP, index);
    appender.commit(() -> {});
    world.settle(5_000_000_000L);
  }

  private void readOn() {
    journal.read(
        GROUP,
        read + 1,
        ENTRIES + 1,
        1 << 20,
        loop,
        entries -> {
          assertFalse(entries.isEmpty());
          read += entries.size();
          for (LogConsumer each : LogConsumer.values()) {
            journal.keepFrom(GROUP, each, read + 1);
          }
          if (read < ENTRIES) {
            readOn();
          }
        });
  }
}
