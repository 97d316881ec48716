package dev.gamut.backup.storage;

import dev.gamut.backup.BackupException;
import dev.gamut.base.Text;
import java.io.IOException;

/// Limits the sizes of repository files, each of which is read into memory as a whole.
final class RepositoryFileLimits {
  private static final int KEY_BYTES_MAX = 4 << 20;
  private static final int LEASE_BYTES_MAX = 256 << 20;
  private static final int MANIFEST_BYTES_MAX = 1 << 30;

  /// Chunks and restore points have at most 128 MiB before compression and encryption.
  private static final int COMPRESSED_BYTES_MAX = 129 << 20;

  /// Decrypting and decoding a file needs several times its size.
  private static final int HEAP_PARTS = 4;

  private RepositoryFileLimits() {}

  private static int validBytesMax(String name) {
    return switch (name.substring(0, name.indexOf('/') + 1)) {
      case RepositoryLayout.KEYS -> KEY_BYTES_MAX;
      case RepositoryLayout.LEASES -> LEASE_BYTES_MAX;
      case RepositoryLayout.MANIFESTS -> MANIFEST_BYTES_MAX;
      default -> COMPRESSED_BYTES_MAX;
    };
  }

  /// Returns the size of the largest file with this name that this process reads.
  static int readableBytesMax(String name) {
    return (int) Math.min(validBytesMax(name), Runtime.getRuntime().maxMemory() / HEAP_PARTS);
  }

  /// Returns the result of reading a file that exceeds [#readableBytesMax]. It is empty, so that
  /// the reader reports the file as damaged.
  ///
  /// @throws IOException if the file may be intact, but does not fit in the heap
  static byte[] oversized(String location, String name, long bytes) throws IOException {
    if (bytes > validBytesMax(name)) {
      return new byte[0];
    }
    throw tooLarge(
        Text.format(
            "%s in %s has at least %s, too much for the heap of this process",
            name, location, Text.size(bytes)),
        "Increase the heap. If the file is damaged, restore it from a copy.");
  }

  /// Rejects a file that readers would report as damaged.
  static void requireValid(String name, int bytes) throws IOException {
    if (bytes > validBytesMax(name)) {
      throw tooLarge(
          name + " would exceed the limit of " + Text.size(validBytesMax(name)),
          "Back up fewer tables, or prune fewer backups, in one command.");
    }
  }

  private static IOException tooLarge(String problem, String remedy) {
    return new IOException(problem, BackupException.unavailable(problem, remedy));
  }
}
