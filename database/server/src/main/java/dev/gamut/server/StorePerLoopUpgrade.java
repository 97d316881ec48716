package dev.gamut.server;

import dev.gamut.base.LogLine;
import dev.gamut.base.Text;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.server.config.NodeConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gives a data directory one store for each configured loop, before any store is opened.
///
/// Partition `p` belongs to loop `p mod loops`. If the count is multiplied, new loop `n` therefore
/// owns a subset of the partitions of loop `n mod previous`, and starts with a clone of its store.
/// The running node later deletes from each store the partitions that it does not own.
///
/// 1. Write the marker file.
/// 2. Clone the stores.
/// 3. Write the new count to the identity file. This is the commit point.
/// 4. Delete the marker file.
///
/// After a crash the directory is valid for the count in the identity file. If the marker exists,
/// stores beyond that count are clones that may be incomplete or stale, and they are deleted.
final class StorePerLoopUpgrade {
  private static final Logger LOG = LoggerFactory.getLogger(StorePerLoopUpgrade.class);
  private static final String MARKER = "adding-loops";

  private StorePerLoopUpgrade() {}

  /// Durably duplicates a closed store.
  @FunctionalInterface
  interface Cloner {
    void create(Path source, Path target) throws IOException;
  }

  /// Must be called while this process holds the lock of the data directory.
  static void run(NodeConfig config, Cloner cloner) throws IOException {
    Path marker = config.dataDirectory().resolve(MARKER);
    int previous = NodeIdentityFile.storedLoops(config);
    if (DurableFile.exists(marker)) {
      for (int loop = previous; loop < NodeConfig.LOOPS_MAX; loop++) {
        delete(DirectoryStorage.store(config, loop));
      }
      DurableFile.sync(config.dataDirectory());
      remove(marker);
    }
    if (previous == config.loops()) {
      return;
    }
    requireNoFurtherStores(config, previous);
    DurableFile.write(marker, "");
    for (int loop = previous; loop < config.loops(); loop++) {
      cloner.create(
          DirectoryStorage.store(config, loop % previous), DirectoryStorage.store(config, loop));
    }
    NodeIdentityFile.write(config, config.loops());
    remove(marker);
    LOG.info(LogLine.of("loops-increased", "from", previous, "to", config.loops()));
  }

  /// A store that this procedure did not create may be the only copy of its data.
  private static void requireNoFurtherStores(NodeConfig config, int previous) throws IOException {
    for (int loop = previous; loop < NodeConfig.LOOPS_MAX; loop++) {
      Path store = DirectoryStorage.store(config, loop);
      if (Files.exists(store, LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException(
            Text.format(
                "cannot add loops: %s already exists, although the data directory has 'loops %d';"
                    + " move it away",
                store, previous));
      }
    }
  }

  private static void remove(Path marker) throws IOException {
    Files.delete(marker);
    DurableFile.sync(marker.toAbsolutePath().resolveSibling("."));
  }

  private static void delete(Path store) throws IOException {
    if (!DurableFile.exists(store)) {
      return;
    }
    List<Path> files;
    try (Stream<Path> found = Files.walk(store)) {
      files = found.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : files) {
      Files.delete(file);
    }
  }
}
