package dev.gamut.backup.storage;

import dev.gamut.backup.BackupException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A backup repository in a directory. Only the owner can read its files.
///
/// While it is open, it holds an operating system lock on the file `lock`: exclusive for `prune`,
/// otherwise shared. That protects readers, which cannot write a lease, and release 0.4.0, which
/// knows only this lock.
public final class DirectoryBackupStorage implements BackupStorage {
  private static final int TRANSFER_BYTES = 256 << 10;
  private static final String LOCK = "lock";

  /// What a new repository may contain: its own first entries, and those that file systems, file
  /// servers and desktops create.
  private static final Pattern TOLERATED =
      Pattern.compile(
          "backups|lost\\+found|\\..*|@eaDir|#recycle|#snapshot|\\$RECYCLE\\.BIN"
              + "|System Volume Information|Thumbs\\.db|desktop\\.ini");

  private static final FileAttribute<?> OWNERS_FOLDER =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
  private static final FileAttribute<?> OWNERS_FILE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

  private final Path root;
  private final @Nullable FileChannel lock;

  private DirectoryBackupStorage(Path root, @Nullable FileChannel lock) {
    this.root = root;
    this.lock = lock;
  }

  public static DirectoryBackupStorage open(Path root, BackupStorage.Access access)
      throws IOException {
    if (Files.exists(root) && !Files.isDirectory(root)) {
      throw BackupException.usage(root + " is a file", "Specify a directory.");
    }
    List<Path> entries = entries(root);
    if (!isRepository(root)) {
      if (!access.creates()) {
        throw notARepository(root, entries);
      }
      if (isRepository(root.resolve(RepositoryLayout.MANIFESTS))) {
        throw notARepository(root, entries);
      }
      if (!entries.stream().allMatch(each -> TOLERATED.matcher(nameOf(each)).matches())) {
        throw BackupException.usage(
            root + " is not empty and contains no backups", "Specify an empty or a new directory.");
      }
      createDirectory(root.resolve(RepositoryLayout.MANIFESTS).toAbsolutePath());
    }
    // Prune never deletes what an archiver still needs, and must be able to run beside it.
    return new DirectoryBackupStorage(root, access == Access.ARCHIVE ? null : lock(root, access));
  }

  /// The parent of a repository that is itself named `backups` is not one, unless it has been used.
  private static boolean isRepository(Path directory) {
    Path manifests = directory.resolve(RepositoryLayout.MANIFESTS);
    return Files.isDirectory(manifests)
        && (Files.exists(directory.resolve(RepositoryLayout.CHUNKS))
            || !Files.isDirectory(manifests.resolve(RepositoryLayout.MANIFESTS)));
  }

  private static BackupException notARepository(Path root, List<Path> entries) {
    if (entries.isEmpty()) {
      return BackupException.refused(
          root + (Files.exists(root) ? " is empty" : " does not exist"),
          "Check the path and the mount.");
    }
    List<String> nearby =
        Stream.concat(entries.stream(), Stream.ofNullable(root.toAbsolutePath().getParent()))
            .filter(
                each -> isRepository(each) && Files.exists(each.resolve(RepositoryLayout.CHUNKS)))
            .map(Path::toString)
            .toList();
    return BackupException.refused(
        root + " is not a backup repository",
        nearby.isEmpty()
            ? "Check the path and the mount."
            : "Did you mean " + String.join(" or ", nearby) + "?");
  }

  /// Fails if a directory that was a repository no longer is one.
  public static void requireRepository(Path root) throws IOException {
    if (!Files.isDirectory(root.resolve(RepositoryLayout.MANIFESTS))) {
      String problem = root + " no longer contains the backups";
      throw new IOException(
          problem,
          BackupException.unavailable(
              problem,
              "Check that it is mounted. To start a new repository there, remove any backup"
                  + " schedule and set it again."));
    }
  }

  /// Returns null where there is no lock file to read, or the file system has no locks.
  private static @Nullable FileChannel lock(Path root, BackupStorage.Access access)
      throws IOException {
    Path file = root.resolve(LOCK);
    if (access != BackupStorage.Access.READ) {
      try {
        create(file).close();
      } catch (FileAlreadyExistsException _) {
        // The file is never deleted.
      }
    } else if (!Files.isReadable(file)) {
      return null;
    }
    boolean isExclusive = access == BackupStorage.Access.PRUNE;
    FileChannel channel =
        FileChannel.open(file, isExclusive ? StandardOpenOption.WRITE : StandardOpenOption.READ);
    boolean isBusy;
    try {
      if (channel.tryLock(0, Long.MAX_VALUE, !isExclusive) != null) {
        return channel;
      }
      isBusy = true;
    } catch (OverlappingFileLockException _) {
      isBusy = isExclusive;
    } catch (IOException _) {
      isBusy = false;
    }
    channel.close();
    if (isBusy) {
      throw BackupException.refused(
          (isExclusive ? "another command is using " : "`gamut backup prune` is running in ")
              + root,
          "Try again when it has finished.");
    }
    return null;
  }

  /// Creates a directory and its missing parents, and makes each new entry durable.
  private static void createDirectory(Path directory) throws IOException {
    if (Files.isDirectory(directory)) {
      return;
    }
    Path parent = Objects.requireNonNull(directory.getParent());
    createDirectory(parent);
    try {
      Files.createDirectories(directory, OWNERS_FOLDER);
    } catch (UnsupportedOperationException _) {
      // The file system has no POSIX permissions.
      Files.createDirectories(directory);
    }
    syncDirectory(parent);
  }

  private static FileChannel create(Path file) throws IOException {
    var options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try {
      return FileChannel.open(file, options, OWNERS_FILE);
    } catch (UnsupportedOperationException _) {
      return FileChannel.open(file, options);
    }
  }

  @Override
  public String location() {
    return root.toString();
  }

  @Override
  public byte[] read(String name) throws IOException {
    try (FileChannel in = FileChannel.open(root.resolve(name))) {
      long size = in.size();
      if (size > RepositoryFileLimits.readableBytesMax(name)) {
        return RepositoryFileLimits.oversized(location(), name, size);
      }
      byte[] bytes = new byte[(int) size];
      for (int at = 0; at < bytes.length; ) {
        int count = in.read(slice(bytes, at));
        if (count < 0) {
          return Arrays.copyOf(bytes, at);
        }
        at += count;
      }
      return bytes;
    }
  }

  /// A channel copies each transfer through a direct buffer of its size, which the thread keeps.
  private static ByteBuffer slice(byte[] bytes, int from) {
    return ByteBuffer.wrap(bytes, from, Math.min(TRANSFER_BYTES, bytes.length - from));
  }

  @Override
  public void write(String name, byte[] bytes) throws IOException {
    RepositoryFileLimits.requireValid(name, bytes.length);
    requireRepository(root);
    Path file = root.resolve(name).toAbsolutePath();
    createDirectory(Objects.requireNonNull(file.getParent(), name));
    Path temporary = file.resolveSibling(RepositoryLayout.temporary(UUID.randomUUID()));
    try {
      try (FileChannel out = create(temporary)) {
        for (int at = 0; at < bytes.length; ) {
          at += out.write(slice(bytes, at));
        }
        out.force(true);
      }
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  @Override
  public void sync(String directory) throws IOException {
    Path top = root.resolve(directory);
    for (Path entry : RepositoryLayout.isOwnDirectory(directory) ? List.<Path>of() : entries(top)) {
      if (RepositoryLayout.isOwnDirectory(directory + nameOf(entry) + "/")) {
        syncDirectory(entry);
      }
    }
    if (Files.isDirectory(top)) {
      syncDirectory(top);
    }
    syncDirectory(root);
  }

  private static void syncDirectory(Path directory) throws IOException {
    if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      return; // Windows cannot open a directory.
    }
    try (FileChannel entries = FileChannel.open(directory, StandardOpenOption.READ)) {
      entries.force(true);
    } catch (IOException e) {
      // SMB and some FUSE file systems do not implement it, and return EINVAL or ENOTSUP.
      if (!String.valueOf(e.getMessage()).matches("Invalid argument.*|.*not supported.*")) {
        throw new IOException("cannot sync directory " + directory + ": " + e, e);
      }
    }
  }

  @Override
  public void scan(String directory, String from, String to, Visitor visitor) throws IOException {
    for (Path entry : entries(root.resolve(directory))) {
      String name = directory + nameOf(entry);
      if (name.compareTo(to) >= 0 || (name.compareTo(from) < 0 && !from.startsWith(name + "/"))) {
        continue;
      }
      if (RepositoryLayout.isOwnFile(name)) {
        BasicFileAttributes file;
        try {
          file = Files.readAttributes(entry, BasicFileAttributes.class);
        } catch (NoSuchFileException _) {
          continue; // Another command has just renamed or deleted it.
        }
        visitor.visit(new Stored(name, file.size(), file.lastModifiedTime().toMillis()));
      } else if (RepositoryLayout.isOwnDirectory(name + "/")) {
        scan(name + "/", from, to, visitor);
      }
    }
  }

  /// Returns no entries for a directory that does not exist.
  private static List<Path> entries(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    } catch (NoSuchFileException _) {
      return List.of();
    } catch (UncheckedIOException e) {
      throw new IOException("cannot list directory " + directory + ": " + e.getMessage(), e);
    }
  }

  private static String nameOf(Path entry) {
    return String.valueOf(entry.getFileName());
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      Files.deleteIfExists(root.resolve(name));
    } catch (DirectoryNotEmptyException _) {
      // It contains someone else's files.
    }
  }

  @Override
  public void close() throws IOException {
    if (lock != null) {
      lock.close();
    }
  }
}
