package dev.gamut.rocksdb;

import dev.gamut.base.LogLine;
import dev.gamut.base.Text;
import dev.gamut.iosystem.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes sure that a directory is a store of ours, or empty, before RocksDB touches it. RocksDB by
/// itself would make a new, empty database of a directory that has lost its `CURRENT`, and then
/// delete the tables that it no longer knows.
///
/// A file beside RocksDB's own says whose the directory is. It is written after RocksDB has made
/// its files; so where it is missing there may be the remains of a first start that was cut short,
/// but never a table.
final class StoreDirectory {
  private static final Logger LOG = LoggerFactory.getLogger(StoreDirectory.class);
  private static final String DAMAGED = "DAMAGED";
  private static final String MARK = "GAMUT-STORE";
  private static final String CONTENT = "A store of Gamut, format 2.\n";
  private static final Pattern MADE_AT_FIRST_START =
      Pattern.compile(
          ReservedDiskSpace.NAME
              + "|LOCK|LOG.*|IDENTITY|CURRENT|MANIFEST-\\d+|OPTIONS-.*|.*\\.dbtmp|GAMUT-STORE\\.new"
              + "|lost\\+found");
  private static final Pattern DATABASE_LOG = Pattern.compile("\\d+\\.log");

  private final Path path;

  private StoreDirectory(Path path) {
    this.path = path;
  }

  /// Whether a store was made there to its end.
  static boolean isMarked(Path path) throws IOException {
    return DurableFile.exists(path.resolve(MARK));
  }

  static StoreDirectory check(Path path) throws IOException {
    StoreDirectory directory = new StoreDirectory(path);
    if (DurableFile.exists(path) && !Files.isDirectory(path)) {
      throw new StoreUnusableException(path + " is not a directory");
    }
    DurableFile.createFolder(path);
    if (DurableFile.exists(path.resolve(MARK))) {
      directory.checkOurs();
    } else {
      directory.checkUnused();
    }
    return directory;
  }

  private void checkOurs() throws IOException {
    String content = Files.readString(path.resolve(MARK), StandardCharsets.UTF_8);
    if (!content.equals(CONTENT)) {
      throw new StoreUnusableException(
          Text.format(
                  "%s contains a store that this version cannot read: expected \"%s\" in"
                      + " %s, found \"%s\".",
                  path, CONTENT.strip(), MARK, content.strip())
              + " Start the version of Gamut that wrote it, or give this node an empty directory");
    }
    if (!DurableFile.exists(path.resolve("CURRENT"))) {
      throw new StoreUnusableException(
          path
              + " contains a damaged store: the file CURRENT is missing. Restore the"
              + " directory, or move it away so that this node recovers its data from the"
              + " other nodes; tables with no other replica are then lost");
    }
  }

  private void checkUnused() throws IOException {
    List<Path> files;
    try (Stream<Path> listed = Files.list(path)) {
      files = listed.sorted().toList();
    }
    for (Path file : files) {
      if (!isMadeAtFirstStart(file)) {
        throw new StoreUnusableException(
            Text.format(
                    "%s is neither empty nor a Gamut store: it contains %s but no %s. Give"
                        + " the node a",
                    path, file.getFileName(), MARK)
                + " directory of its own");
      }
    }
  }

  /// The log of RocksDB is always empty, because we write past it: one that is not is another's.
  private static boolean isMadeAtFirstStart(Path file) throws IOException {
    String name = file.getFileName().toString();
    return MADE_AT_FIRST_START.matcher(name).matches()
        || (DATABASE_LOG.matcher(name).matches() && Files.size(file) == 0);
  }

  /// Marks the directory as ours, durably; the store exists from here on.
  static void mark(Path path) throws IOException {
    Path mark = path.resolve(MARK);
    if (DurableFile.exists(mark)) {
      return;
    }
    DurableFile.write(mark, CONTENT);
  }

  /// Prepares the next opening of a store that has failed: after an exceeded quota it needs the
  /// reserve, which it cannot see by itself, and after any other error it looks for damage.
  static void leaveWord(Path path, RocksDBException failure, String why) {
    if (!RocksErrors.isQuotaExceeded(failure)) {
      markDamaged(path, why);
      return;
    }
    try {
      new ReservedDiskSpace(path, 0).giveUp();
    } catch (IOException e) {
      LOG.warn(LogLine.of("reserve-not-given-up", "store", path, "reason", e));
    }
  }

  /// Says, for the next opening, that something here could not be read or written. Without the mark
  /// damage is found when it is met again.
  static void markDamaged(Path path, String why) {
    try {
      DurableFile.write(path.resolve(DAMAGED), why);
    } catch (IOException e) {
      LOG.warn(LogLine.of("damage-not-marked", "store", path, "reason", e));
    }
  }

  /// Why the store was marked as damaged; null when it was not.
  @Nullable String damage() throws IOException {
    Path mark = path.resolve(DAMAGED);
    return DurableFile.exists(mark) ? Files.readString(mark, StandardCharsets.UTF_8) : null;
  }

  void clearDamage() throws IOException {
    Files.deleteIfExists(path.resolve(DAMAGED));
  }
}
