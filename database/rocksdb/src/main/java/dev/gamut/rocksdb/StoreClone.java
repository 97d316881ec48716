package dev.gamut.rocksdb;

import dev.gamut.iosystem.disk.DurableFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Duplicates a closed store. RocksDB never modifies a table file, so the two stores share their
/// tables as hard links, and only the small files are copied.
public final class StoreClone {
  private StoreClone() {}

  /// Returns once the clone survives a crash. Creates nothing if there is no store to clone. A
  /// store that is marked as damaged is repaired first, so that its clones need no repair.
  ///
  /// @param target must not exist; after a failure, the caller deletes it
  public static void create(Path source, Path target, RocksConfig config) throws IOException {
    RocksStoreOpener.prepare(source, config);
    if (!StoreDirectory.isMarked(source)) {
      return;
    }
    Files.createDirectory(target);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(source, Files::isRegularFile)) {
      for (Path file : files) {
        String name = String.valueOf(file.getFileName());
        if (!name.equals(ReservedDiskSpace.NAME) && !name.startsWith("LOG")) {
          duplicate(file, target.resolve(name));
        }
      }
    }
    DurableFile.sync(target);
    DurableFile.sync(target.toAbsolutePath().resolveSibling("."));
  }

  private static void duplicate(Path file, Path copy) throws IOException {
    if (!file.toString().endsWith(".sst") || !link(file, copy)) {
      Files.copy(file, copy);
    }
    DurableFile.sync(copy);
  }

  /// Returns false if the file system cannot link the two paths.
  private static boolean link(Path file, Path link) throws IOException {
    try {
      Files.createLink(link, file);
      return true;
    } catch (FileSystemException | UnsupportedOperationException e) {
      return false;
    }
  }
}
