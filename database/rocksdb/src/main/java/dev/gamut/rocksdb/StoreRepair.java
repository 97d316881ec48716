package dev.gamut.rocksdb;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.Text;
import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.rocksdb.RepairLostKeys.Span;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes a whole store of a damaged one. RocksDB can neither drop a damaged table nor compact it
/// away, and stops for good when it meets one; so everything that can be read is copied into a new
/// store, which notes the keys that may be lost (see [RepairLostKeys]): the replicas that they
/// belong to are rebuilt from others. Where not even that goes, because the manifest is damaged or
/// the index of a young table, the damaged store is set aside and an empty one begun, of which
/// nothing is known.
///
/// Only proven damage is repaired. Any other error ends the repair and leaves the store unchanged.
/// The damaged store is never deleted, because it may contain the only copy of some data.
///
/// The copy takes the place of the damaged store, so that a crash at any moment leaves one of the
/// two:
///
///     store                    damaged
///     store.rescued            the copy, complete once it has its mark
///     store.damaged-1, -2, …   replaced by a copy
///     store.old                the same, left by an interrupted repair of an earlier release
///
/// Blocks, for as long as reading everything twice and writing it once takes.
final class StoreRepair {
  private static final Logger LOG = LoggerFactory.getLogger(StoreRepair.class);

  private final Path path;
  private final Path copy;
  private final Path old;
  private final RocksConfig config;

  StoreRepair(Path path, RocksConfig config) {
    this.path = path;
    this.copy = beside(path, ".rescued");
    this.old = beside(path, ".old");
    this.config = config;
  }

  private static Path beside(Path path, String suffix) {
    return path.resolveSibling(path.getFileName() + suffix);
  }

  /// Ends a rescue that a crash cut short, if there was one.
  void finish() throws IOException {
    if (!DurableFile.exists(path) && StoreDirectory.isMarked(copy)) {
      Files.move(copy, path, StandardCopyOption.ATOMIC_MOVE);
      syncParent();
    }
    if (DurableFile.exists(old)) {
      Path _ = moveAside(old);
    }
    delete(copy);
  }

  /// @param why what was found damaged, for people
  void run(String why) throws IOException {
    LOG.error(LogLine.of("store-damaged", "store", path, "reason", why));
    new ReservedDiskSpace(path, 0).giveUp();
    try (Options options = new Options().setParanoidChecks(false).setMaxOpenFiles(64)) {
      RocksDB damaged;
      try {
        damaged = RocksDB.openReadOnly(options, path.toString());
      } catch (RocksDBException e) {
        setAside(e);
        return;
      }
      rescue(damaged, options, why);
    }
  }

  private void rescue(RocksDB damaged, Options options, String why) throws IOException {
    List<Span> lost;
    try (damaged) {
      lost = unreadable(damaged, options);
      if (lost != null) {
        checkRoom(damaged, why);
        copyWithout(lost, damaged);
      }
    } catch (RocksDBException e) {
      setAside(e);
      return;
    }
    if (lost == null) {
      LOG.warn(LogLine.of("store-readable", "store", path, "help", "none of its files is damaged"));
      StoreDirectory.check(path).clearDamage();
      return;
    }
    Path aside = replaceByCopy();
    LOG.warn(
        LogLine.of(
            "store-rescued",
            "store",
            path,
            "lostRanges",
            lost.size(),
            "movedTo",
            aside,
            "help",
            "the lost data is rebuilt from other replicas; delete the old directory when you no"
                + " longer need it"));
  }

  /// The keys that damaged tables may have held; null when no table is damaged.
  private static @Nullable List<Span> unreadable(RocksDB damaged, Options options)
      throws RocksDBException {
    List<Span> lost = new ArrayList<>(RepairLostKeys.read(damaged));
    boolean found = false;
    for (LiveFileMetaData table : damaged.getLiveFilesMetaData()) {
      String file = table.path() + table.fileName();
      try (SstFileReader reader = new SstFileReader(options)) {
        boolean isOpen = false;
        try {
          reader.open(file);
          isOpen = true;
          reader.verifyChecksum();
        } catch (RocksDBException e) {
          requireDamage(e);
          found = true;
          LOG.error(LogLine.of("file-damaged", "file", file, "reason", e.getMessage()));
          Span all =
              new Span(Bytes.wrap(table.smallestKey()), Bytes.wrap(table.largestKey()).successor());
          Span span = isOpen ? unreadable(reader, all) : all;
          if (span != null) {
            lost.add(span);
          }
        }
      }
    }
    return found ? RepairLostKeys.union(lost) : null;
  }

  /// From the last key before the first bad block to the first one behind the last: both too,
  /// because a newer version of either may lie in a bad block. Null when every key can be read, and
  /// something else of the table is bad.
  private static @Nullable Span unreadable(SstFileReader reader, Span all) throws RocksDBException {
    Bytes from = all.from();
    Bytes to = all.to();
    try (ReadOptions options = new ReadOptions().setFillCache(false);
        SstFileReaderIterator iterator = reader.newIterator(options)) {
      for (iterator.seekToFirst(); iterator.isValid(); iterator.next()) {
        from = Bytes.wrap(iterator.key());
      }
      if (isAtEnd(iterator)) {
        return null;
      }
      for (iterator.seekToLast(); iterator.isValid(); iterator.prev()) {
        to = Bytes.wrap(iterator.key()).successor();
      }
      if (isAtEnd(iterator)) {
        return all;
      }
    }
    return from.compareTo(to) < 0 ? new Span(from, to) : all;
  }

  private static boolean isAtEnd(SstFileReaderIterator iterator) throws RocksDBException {
    try {
      iterator.status();
      return true;
    } catch (RocksDBException e) {
      requireDamage(e);
      return false;
    }
  }

  private static void requireDamage(RocksDBException e) throws RocksDBException {
    if (!RocksErrors.isDamage(e)) {
      throw e;
    }
  }

  private void checkRoom(RocksDB damaged, String why) throws IOException {
    long needed = damaged.getLiveFilesMetaData().stream().mapToLong(LiveFileMetaData::size).sum();
    long usable = Files.getFileStore(path).getUsableSpace();
    if (usable < needed) {
      throw new StoreUnusableException(
          Text.format(
              "%s is damaged (%s). Salvaging the readable data requires %d MiB, but the"
                  + " disk has %d: free some space and restart, or move the directory away so"
                  + " that this node recovers its data from the other nodes; tables with no other"
                  + " replica are then lost",
              path, why, needed >> 20, usable >> 20));
    }
  }

  private void copyWithout(List<Span> lost, RocksDB damaged) throws IOException, RocksDBException {
    delete(copy);
    Files.createDirectories(copy);
    try (StoreCopy target = new StoreCopy(copy, config)) {
      Bytes from = Span.ALL.from();
      for (Span span : lost) {
        target.copy(damaged, from, span.from());
        from = span.to();
      }
      target.copy(damaged, from, null);
      target.finish(lost);
    }
    StoreDirectory.mark(copy);
  }

  /// Replaces the store with an empty one, if `why` proves that it is damaged.
  private void setAside(RocksDBException why) throws IOException {
    delete(copy);
    if (!RocksErrors.isDamage(why)) {
      throw RocksStoreOpener.unusable(path, why);
    }
    Files.createDirectories(copy);
    try (StoreCopy target = new StoreCopy(copy, config)) {
      target.finish(List.of(Span.ALL));
    }
    StoreDirectory.mark(copy);
    Path aside = replaceByCopy();
    LOG.error(
        LogLine.of(
            "store-set-aside",
            "store",
            path,
            "reason",
            why.getMessage(),
            "movedTo",
            aside,
            "help",
            "all data is rebuilt from other replicas; delete the old directory when you no"
                + " longer need it"));
  }

  /// Returns the new directory of the damaged store.
  private Path replaceByCopy() throws IOException {
    Path aside = moveAside(path);
    Files.move(copy, path, StandardCopyOption.ATOMIC_MOVE);
    syncParent();
    return aside;
  }

  private Path moveAside(Path damaged) throws IOException {
    int number = 1;
    while (DurableFile.exists(beside(path, ".damaged-" + number))) {
      number++;
    }
    Path aside = beside(path, ".damaged-" + number);
    return Files.move(damaged, aside, StandardCopyOption.ATOMIC_MOVE);
  }

  private void syncParent() throws IOException {
    DurableFile.sync(path.toAbsolutePath().resolveSibling("."));
  }

  private static void delete(Path directory) throws IOException {
    if (!DurableFile.exists(directory)) {
      return;
    }
    List<Path> files;
    try (Stream<Path> found = Files.walk(directory)) {
      files = found.sorted(Comparator.reverseOrder()).toList();
    }
    for (Path file : files) {
      Files.delete(file);
    }
  }
}
