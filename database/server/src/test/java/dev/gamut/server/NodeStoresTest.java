package dev.gamut.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.RandomSource;
import dev.gamut.io.Disk;
import dev.gamut.io.StepLoop;
import dev.gamut.server.config.MemberAddress;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.storage.disk.MemoryDisk;
import dev.gamut.storage.journal.Journal;
import dev.gamut.storage.journal.JournalAppender;
import dev.gamut.storage.journal.JournalDiskSpace;
import dev.gamut.storage.journal.JournalListener;
import dev.gamut.storage.journal.segment.JournalConfig;
import dev.gamut.wire.frame.ClusterMembership;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NodeStoresTest {
  private final MemoryDisk disk = new MemoryDisk(RandomSource.seeded(1));
  private final StepLoop loop = new StepLoop();
  private final Journal journal =
      Journal.open(
              new Journal.Dependencies(disk, loop, loop, loop, RandomSource.seeded(1)),
              JournalConfig.tiny(false),
              _ -> 0)
          .journal();

  NodeStoresTest() throws IOException {}

  private long allocate(long bytes) throws IOException {
    try (Disk.File file = disk.open("store")) {
      file.allocate(bytes);
      return file.size();
    }
  }

  @Test
  void aStoreOpensOnAFullDiskInTheSpaceOfAFreeSegment() throws IOException {
    disk.setCapacity(disk.usedBytes());
    assertEquals(4096L, NodeStores.openMakingRoom(journal, () -> allocate(4096)));
  }

  @Test
  void theJournalRetainsItsActiveSegmentAndAFreeOne() throws IOException {
    disk.setCapacity(disk.usedBytes());
    assertThrows(
        Disk.DiskFullException.class,
        () -> NodeStores.openMakingRoom(journal, () -> allocate(1 << 20)));
    assertEquals(2, disk.list().stream().filter(name -> name.startsWith("journal-")).count());
  }

  /// Returns the storage of an only node that has served.
  private static DirectoryStorage onlyNode(Path data) throws IOException {
    NodeId self = new NodeId(1);
    NodeConfig config =
        new NodeConfig(
            1, self, List.of(new MemberAddress(self, "127.0.0.1", 7400, 7401)), data, 1, 256);
    NodeIdentityFile.claim(config);
    Files.createDirectory(DirectoryStorage.store(config, 0));
    ClusterMembership alone =
        MembershipFile.of(List.of(self)).with(ClusterMembership.Standing.FOUNDED);
    new MembershipFile(data).write(new MembershipFile.Content(alone.all(), alone, null));
    return DirectoryStorage.production(config);
  }

  private static void assertLacksJournal(DirectoryStorage storage, Disk files) {
    IOException failure =
        assertThrows(IOException.class, () -> storage.requireJournalIfAlone(files));
    assertTrue(String.valueOf(failure.getMessage()).contains("no journal-* files"));
  }

  @Test
  void anOnlyNodeDoesNotStartWithAStoreButNoJournal(@TempDir Path data) throws IOException {
    assertLacksJournal(onlyNode(data), new MemoryDisk(RandomSource.seeded(1)));
  }

  @Test
  void anOnlyNodeDoesNotStartWithOnlyFreeOrZeroedSegments(@TempDir Path data) throws IOException {
    DirectoryStorage storage = onlyNode(data);
    JournalAppender appender = journal.appender(loop, new SoundJournalListener());
    appender.state(PartitionId.CATALOG, Bytes.utf8("state"));
    appender.commit(() -> {});
    loop.settle();
    journal.close();
    storage.requireJournalIfAlone(disk);

    disk.delete("journal-000001");
    assertLacksJournal(storage, disk);
    try (Disk.File zeroed = disk.open("journal-000001")) {
      zeroed.allocate(JournalConfig.tiny(false).segmentBytes());
    }
    assertLacksJournal(storage, disk);
  }

  private static final class SoundJournalListener implements JournalListener {
    @Override
    public void diskSpaceChanged(JournalDiskSpace room) {}

    @Override
    public void failed(Exception cause) {
      throw new AssertionError(cause);
    }

    @Override
    public void damaged(PartitionId group, String what) {
      throw new AssertionError(what);
    }

    @Override
    public void pinned(List<SegmentPin> pins) {}
  }
}
