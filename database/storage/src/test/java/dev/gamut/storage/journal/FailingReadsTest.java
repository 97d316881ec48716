package dev.gamut.storage.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.storage.disk.DiskFaults;
import dev.gamut.storage.disk.MemoryDisk;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.storage.journal.segment.JournalReadException;
import dev.gamut.storage.journal.segment.SegmentFiles;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// A disk whose reads fail while its writes succeed.
final class FailingReadsTest {
  private static final int SEGMENT = 4096;
  private static final int SECTOR = 512;
  private static final long PROBE_NANOS = 20_000_000;
  private static final JournalConfig CONFIG =
      new JournalConfig(
          SEGMENT, 1, 64 * SEGMENT, 4 * SEGMENT, 0, 1536, 128, 5_000_000, PROBE_NANOS, false);
  private static final DiskFaults READS_FAIL = new DiskFaults(1, 0, 0, 0, 0, 0, 0);
  private static final PartitionId GROUP = new PartitionId(1);
  private static final PartitionId OTHER = new PartitionId(2);
  private static final Bytes ENTRY = Bytes.utf8("acknowledged");

  private final MemoryDisk disk = new MemoryDisk(RandomSource.seeded(1));
  private final SmallWorld world = new SmallWorld(RandomSource.seeded(1));
  private final SmallWorld.SmallLoop loop = world.loop();
  private final List<Exception> failures = new ArrayList<>();
  private final List<List<Bytes>> answers = new ArrayList<>();
  private final Journal journal = open();
  private final JournalAppender appender = journal.appender(loop, new Listener());

  FailingReadsTest() throws IOException {
    appender.entry(GROUP, 1, ENTRY);
    appender.commit(() -> {});
    world.settle(10 * PROBE_NANOS);
  }

  @Test
  void aJournalThatCannotBeReadDoesNotOpenAndLosesNothing() throws IOException {
    int unusedSector = SEGMENT / SECTOR - 1;
    disk.list().forEach(name -> disk.makeUnreadable(name, unusedSector));
    assertThrows(JournalReadException.class, this::open);
    disk.zeroUnreadable();
    RecoveredJournal recovered = recover();
    assertEquals(List.of(ENTRY), recovered.journal().readNow(GROUP, 1, 2, 100));
    assertEquals(List.of(), recovered.report().damage());
  }

  @Test
  void zerosInPlaceOfTheLastBatchMakeEveryGroupSuspect() throws IOException {
    zeroLastBatch();

    for (int start = 0; start < 2; start++) {
      RecoveredJournal recovered = recover();
      RecoveredGroup group = requireNonNull(recovered.groups().get(GROUP));
      assertEquals(1, group.lastIndex());
      assertTrue(group.suspect());
      assertTrue(recovered.report().unexplained());
      assertFalse(group.damaged(), recovered.report().toString());
    }
  }

  @Test
  void anUnrepairedLossOutlastsItsSegment() throws IOException {
    zeroLastBatch();
    Journal rescued = open();
    JournalAppender later = rescued.appender(loop, new Listener());
    for (int index = 1; index <= 100; index++) {
      later.entry(OTHER, index, Bytes.wrap(new byte[1000]));
      later.start(OTHER, index + 1);
      later.commit(() -> {});
      world.settle(PROBE_NANOS);
    }
    assertTrue(rescued.stats().copiedBytes() > 0);
    assertTrue(requireNonNull(recover().groups().get(GROUP)).suspect());
  }

  @Test
  void aRepairedLossIsIgnoredButTheSameLossAgainIsNot() throws IOException {
    zeroLastBatch();
    markRepaired(recover());
    RecoveredJournal repaired = recover();
    assertFalse(requireNonNull(repaired.groups().get(GROUP)).suspect());
    assertFalse(repaired.report().unexplained());
    assertEquals(segmentNames(), disk.list());

    failToOpenAtSecondSector();
    markRepaired(recover());
    failToOpenAtSecondSector();
    assertTrue(requireNonNull(recover().groups().get(GROUP)).suspect());
  }

  @Test
  void newCorruptionAfterARepairIsReported() throws IOException {
    for (int index = 1; index <= 3; index++) {
      appender.entry(OTHER, index, Bytes.utf8("entry number " + index));
      appender.commit(() -> {});
      world.settle(10 * PROBE_NANOS);
    }
    appender.entry(GROUP, 2, ENTRY);
    appender.commit(() -> {});
    world.settle(10 * PROBE_NANOS);

    corruptEntry(1);
    RecoveredJournal damaged = recover();
    assertTrue(requireNonNull(damaged.groups().get(GROUP)).suspect());
    assertTrue(requireNonNull(damaged.groups().get(OTHER)).damaged(), damaged.report().toString());
    markRepaired(damaged);
    RecoveredJournal repaired = recover();
    assertFalse(requireNonNull(repaired.groups().get(GROUP)).suspect());
    assertTrue(requireNonNull(repaired.groups().get(OTHER)).damaged());

    corruptEntry(3);
    assertTrue(requireNonNull(recover().groups().get(GROUP)).suspect());
  }

  private void corruptEntry(int index) throws IOException {
    for (String name : segmentNames()) {
      byte[] bytes = new byte[SEGMENT];
      try (var file = disk.open(name)) {
        int _ = file.read(0, bytes, 0, SEGMENT);
      }
      int offset = new String(bytes, ISO_8859_1).indexOf("entry number " + index);
      if (offset >= 0) {
        disk.flipBit(name, 8L * offset);
      }
    }
  }

  private void markRepaired(RecoveredJournal recovered) {
    List<Boolean> results = new ArrayList<>();
    recovered.journal().markRepaired(recovered.report(), loop, results::add);
    world.settle(10 * PROBE_NANOS);
    assertEquals(List.of(true), results);
  }

  private void failToOpenAtSecondSector() throws IOException {
    segmentNames().forEach(name -> disk.makeUnreadable(name, 1));
    assertThrows(JournalReadException.class, this::open);
    disk.zeroUnreadable();
  }

  private void zeroLastBatch() throws IOException {
    failToOpenAtLastBatch();
    for (String name : segmentNames()) {
      try (var file = disk.open(name)) {
        file.write(SECTOR, new byte[SEGMENT - SECTOR], 0, SEGMENT - SECTOR);
        file.sync();
      }
    }
  }

  @Test
  void aSectorThatBecomesReadableAgainIsNoLoss() throws IOException {
    failToOpenAtLastBatch();
    RecoveredJournal recovered = recover();
    assertEquals(2, requireNonNull(recovered.groups().get(GROUP)).lastIndex());
    assertEquals(List.of(), recovered.report().damage());
    assertEquals(segmentNames(), disk.list());
  }

  @Test
  void theErrorWarnsIfTheSectorsCannotBeRecorded() throws IOException {
    disk.list().forEach(name -> disk.makeUnreadable(name, 1));
    disk.setCapacity(0);
    String message = String.valueOf(assertThrows(JournalReadException.class, this::open));
    assertTrue(message.contains("could not be recorded"), message);
  }

  /// Appends an entry that ends in the second sector, which is unreadable during one recovery.
  private void failToOpenAtLastBatch() throws IOException {
    appender.entry(GROUP, 2, Bytes.utf8("x".repeat(SECTOR)));
    appender.commit(() -> {});
    world.settle(10 * PROBE_NANOS);
    Map<String, byte[]> contents = new TreeMap<>();
    for (String name : segmentNames()) {
      contents.put(name, new byte[SECTOR]);
      try (var file = disk.open(name)) {
        int _ = file.read(SECTOR, contents.get(name), 0, SECTOR);
      }
      disk.makeUnreadable(name, 1);
    }
    assertThrows(JournalReadException.class, this::open);
    disk.zeroUnreadable();
    for (Map.Entry<String, byte[]> each : contents.entrySet()) {
      try (var file = disk.open(each.getKey())) {
        file.write(SECTOR, each.getValue(), 0, SECTOR);
        file.sync();
      }
    }
  }

  private List<String> segmentNames() throws IOException {
    return disk.list().stream().filter(name -> SegmentFiles.slot(name).isPresent()).toList();
  }

  @Test
  void anUnreadableJournalIsNotTakenForANewOne() throws IOException {
    for (String name : disk.list()) {
      for (int sector = 0; sector < SEGMENT / SECTOR; sector++) {
        disk.makeUnreadable(name, sector);
      }
    }
    assertThrows(JournalReadException.class, this::open);
  }

  @Test
  void aTransientErrorOnlyDelaysARead() {
    disk.setFaults(READS_FAIL);
    journal.read(GROUP, 1, 2, 100, loop, answers::add);
    world.settle(5 * PROBE_NANOS);
    disk.setFaults(DiskFaults.NONE);
    world.settle(5 * PROBE_NANOS);
    assertEquals(List.of(List.of(ENTRY)), answers);
    assertEquals(List.of(), failures);
  }

  @Test
  void aPersistentErrorFailsTheJournalInsteadOfReportingDamage() {
    disk.setFaults(READS_FAIL);
    journal.read(GROUP, 1, 2, 100, loop, answers::add);
    world.settle(100 * PROBE_NANOS);
    assertEquals(List.of(), answers);
    assertInstanceOf(JournalReadException.class, failures.getFirst());
  }

  @Test
  void recyclingRetainsAnEntryThatItCannotReadYet() {
    disk.setFaults(READS_FAIL);
    for (int index = 1; index <= 30; index++) {
      appender.entry(OTHER, index, Bytes.wrap(new byte[1000]));
      appender.start(OTHER, index + 1);
      appender.commit(() -> {});
      world.settle(PROBE_NANOS / 10);
    }
    assertEquals(0, journal.stats().copiedBytes());
    disk.setFaults(DiskFaults.NONE);
    world.settle(5 * PROBE_NANOS);
    assertTrue(journal.stats().copiedBytes() > 0);
    journal.read(GROUP, 1, 2, 100, loop, answers::add);
    world.settle(PROBE_NANOS);
    assertEquals(List.of(List.of(ENTRY)), answers);
  }

  private Journal open() throws IOException {
    return recover().journal();
  }

  private RecoveredJournal recover() throws IOException {
    var dependencies =
        new Journal.Dependencies(
            disk, world.worker(), world.worker(), world.clock(), RandomSource.seeded(1));
    return Journal.open(dependencies, CONFIG, Bytes::length);
  }

  private final class Listener implements JournalListener {
    @Override
    public void diskSpaceChanged(JournalDiskSpace room) {}

    @Override
    public void failed(Exception cause) {
      failures.add(cause);
    }

    @Override
    public void damaged(PartitionId group, String what) {
      throw new AssertionError(group + " " + what);
    }

    @Override
    public void pinned(List<SegmentPin> pins) {}
  }
}
