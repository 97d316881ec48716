package dev.gamut.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/// The store's native code. Left in its jar it is unpacked at every start, into a temporary file of
/// 17 MB that a killed process leaves behind.
public final class RocksLibrary {
  private RocksLibrary() {}

  /// Loads the library, unless it is already loaded.
  ///
  /// @throws IOException with the dynamic loader's error, which RocksDB does not report
  static void load() throws IOException {
    try {
      RocksDB.loadLibrary();
    } catch (RuntimeException | UnsatisfiedLinkError e) {
      throw new IOException(
          "cannot load the native library of RocksDB: "
              + loaderError(e)
              + ". It requires the C++ runtime (libstdc++), and a file system without noexec",
          e);
    }
  }

  /// Returns why the unpacked library cannot be loaded or, if there is none, RocksDB's own error.
  @SuppressWarnings("restricted")
  private static String loaderError(Throwable reported) {
    Path unpacked =
        Path.of(System.getProperty("java.library.path", ""))
            .resolve(Environment.getJniLibraryFileName("rocksdb"));
    try {
      if (Files.exists(unpacked)) {
        System.load(unpacked.toAbsolutePath().toString());
      }
      return String.valueOf(reported.getMessage());
    } catch (UnsatisfiedLinkError e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Puts it into a folder that processes name in `java.library.path`.
  public static void unpackInto(Path folder) throws IOException {
    String name = Environment.getJniLibraryFileName("rocksdb");
    try (InputStream packed = RocksDB.class.getResourceAsStream("/" + name)) {
      if (packed == null) {
        throw new IOException(name + " is missing from the RocksDB jar");
      }
      Files.createDirectories(folder);
      Files.copy(packed, folder.resolve(name), StandardCopyOption.REPLACE_EXISTING);
    }
  }
}
