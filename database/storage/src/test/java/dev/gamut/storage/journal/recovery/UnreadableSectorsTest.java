package dev.gamut.storage.journal.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.RandomSource;
import dev.gamut.io.Disk;
import dev.gamut.storage.disk.MemoryDisk;
import dev.gamut.storage.journal.segment.Segment;
import dev.gamut.storage.journal.segment.SegmentFiles;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnreadableSectorsTest {
  private static final int SECTOR = 512;
  private static final int SECTORS = 1024;
  private static final String FIRST = SegmentFiles.name(1);
  private static final String SECOND = SegmentFiles.name(2);

  private final MemoryDisk disk = new MemoryDisk(RandomSource.seeded(1));
  private final UnreadableSectors sectors = new UnreadableSectors(disk);
  private final Segment segment = new SegmentFiles(disk, 1).create(1, SECTORS * SECTOR);

  UnreadableSectorsTest() throws IOException {
    segment.number = 7;
  }

  @Test
  void anOutageThatEndsDuringTheSearchIsNotRecorded() throws IOException {
    Segment _ = new SegmentFiles(disk, 1).create(2, SECTORS * SECTOR);
    disk.makeUnreadable(FIRST, 3);
    Disk recovering =
        (Disk)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Disk.class},
                (_, method, arguments) -> {
                  if (method.getName().equals("open") && arguments[0].equals(SECOND)) {
                    disk.zeroUnreadable();
                  }
                  return method.invoke(disk, arguments);
                });

    new UnreadableSectors(recovering).record();

    assertEquals(List.of(FIRST, SECOND), disk.list());
  }

  @Test
  void sectorsBeyondTheLimitOfExactRangesAreRecorded() throws IOException {
    for (int sector = 1; sector <= 400; sector++) {
      disk.makeUnreadable(FIRST, sector);
    }
    disk.makeUnreadable(FIRST, 900);
    sectors.record();
    disk.zeroUnreadable();

    assertTrue(isEndLostAt(900));
  }

  @Test
  void zerosAfterTheEndOfTheLogAreNoLoss() throws IOException {
    disk.makeUnreadable(FIRST, 4);
    sectors.record();
    disk.zeroUnreadable();

    assertFalse(isEndLostAt(3));
    assertEquals(List.of(FIRST), disk.list());
  }

  @Test
  void aLossIsReportedUntilItIsRepaired() throws IOException {
    disk.makeUnreadable(FIRST, 3);
    sectors.record();
    disk.zeroUnreadable();
    assertTrue(isEndLostAt(3));

    assertTrue(sectors.wereZeroed());
    sectors.forgetZeroed();
    assertFalse(sectors.wereZeroed());
    assertEquals(List.of(FIRST), disk.list());
  }

  private boolean isEndLostAt(int sector) throws IOException {
    segment.end = sector * SECTOR;
    return sectors.compareWithEnd(List.of(segment), segment, segment.end + 1L);
  }
}
