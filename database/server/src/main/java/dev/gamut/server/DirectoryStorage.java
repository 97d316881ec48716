package dev.gamut.server;

import dev.gamut.io.Disk;
import dev.gamut.iosystem.MachineResourceConfig;
import dev.gamut.iosystem.RealNodeIo;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.iosystem.loop.FatalHandler;
import dev.gamut.rocksdb.RocksConfig;
import dev.gamut.rocksdb.RocksStore;
import dev.gamut.rocksdb.StoreClone;
import dev.gamut.server.config.FileDescriptorPlan;
import dev.gamut.server.config.MemoryPlan;
import dev.gamut.server.config.NodeConfig;
import dev.gamut.storage.Store;
import dev.gamut.storage.journal.recovery.JournalRecovery;
import dev.gamut.storage.journal.segment.JournalConfig;
import java.io.IOException;
import java.nio.file.Path;

/// A node's data directory: the journal's segments, and a RocksDB for each loop.
///
/// @param flushBytes see [NodeStorage#flushBytes]
/// @param rocks the settings of every store, and the block cache that they share
public record DirectoryStorage(
    NodeConfig config, JournalConfig journal, long flushBytes, RocksConfig rocks)
    implements NodeStorage {
  private static final long MEBIBYTE = 1 << 20;

  /// Memory below which segments are small. Opening a journal takes the heap, a third of the
  /// memory, one of its segments, which the collector may copy; and it reads the newest one three
  /// times.
  private static final int MEMORY_MEBIBYTES_SMALL = 2048;

  /// With stores that are sized for the node's memory and the host's cores.
  public DirectoryStorage(NodeConfig config, JournalConfig journal, long flushBytes) {
    this(config, journal, flushBytes, rocksConfig(config, journal));
  }

  private static RocksConfig rocksConfig(NodeConfig config, JournalConfig journal) {
    MemoryPlan memory = MemoryPlan.of(config);
    return RocksConfig.small()
        .withCores(memory.cores(Runtime.getRuntime().availableProcessors()))
        .withOpenFiles(FileDescriptorPlan.of(config, journal).filesPerStore())
        .withBlockCacheBytes(memory.blockCacheBytes())
        .withWriteBufferBytes(memory.writeBufferBytes());
  }

  /// As a node of a process of its own keeps it.
  public static DirectoryStorage production(NodeConfig config) {
    long segment = config.memoryMebibytes() < MEMORY_MEBIBYTES_SMALL ? 16 : 64;
    return new DirectoryStorage(
        config, JournalConfig.production((int) (segment * MEBIBYTE)), 128 * MEBIBYTE);
  }

  @Override
  public RealNodeIo open(MachineResourceConfig configuration, FatalHandler fatal)
      throws IOException {
    NodeIdentityFile.claim(config);
    RealNodeIo world = RealNodeIo.open(configuration, fatal);
    try {
      requireJournalIfAlone(world.disk());
      releaseReservesIfFull();
      NodeIdentityFile.upgrade(config);
      StorePerLoopUpgrade.run(config, (source, target) -> StoreClone.create(source, target, rocks));
    } catch (IOException | RuntimeException e) {
      world.abort();
      throw e;
    }
    return world;
  }

  /// A node without a journal discards its store's catalog and asks the other nodes for theirs.
  void requireJournalIfAlone(Disk disk) throws IOException {
    if (!DurableFile.exists(store(config, 0))) {
      return;
    }
    MembershipFile.Content members = new MembershipFile(config.dataDirectory()).read();
    if (members != null && members.now().isAlone() && !JournalRecovery.hasUsedSegment(disk)) {
      throw new IOException(
          config.dataDirectory()
              + " contains a store but no journal-* files with data, and the cluster has no other"
              + " node to recover from; nothing was changed. Put the files back, or restore a"
              + " backup into a new cluster: see docs/how-to/operate/recover.md");
    }
  }

  /// A starting node writes small files, such as `identity`, before it opens its stores.
  private void releaseReservesIfFull() throws IOException {
    for (int loop = 0; loop < config.loops(); loop++) {
      RocksStore.releaseReserveIfFull(store(config, loop), rocks);
    }
  }

  static Path store(NodeConfig config, int loop) {
    return config.dataDirectory().resolve("store-" + loop);
  }

  @Override
  public Store openStore(RealNodeIo world, int loop) throws IOException {
    RocksStore.Dependencies dependencies =
        new RocksStore.Dependencies(
            world.loops().get(loop),
            world.clock(),
            world.readers(loop),
            world.scanner(loop),
            world.storeWorkers().get(loop));
    return RocksStore.open(store(config, loop), rocks, dependencies);
  }

  @Override
  public Path directory() {
    return config.dataDirectory();
  }

  @Override
  public long recentBytes() {
    return MemoryPlan.of(config).recentBytes();
  }
}
