package dev.gamut.iosystem.disk;

import dev.gamut.base.Invariant;
import dev.gamut.base.Text;
import dev.gamut.io.Disk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/// A directory of the operating system, held by one process at a time: a second node started on the
/// same directory is refused, because two writers of one journal destroy it.
///
/// Files are read and written by position through a `FileChannel`, never mapped: a full disk would
/// turn a mapped write into a signal that kills the process. Only workers call, which nobody
/// interrupts.
public final class FileDisk implements Disk, AutoCloseable {
  private static final String LOCK_NAME = ".lock";

  /// The directories that this process holds. The operating system forgets the lock of a file when
  /// the process closes any channel of it: one that is held must not even be opened again.
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path directory;
  private final Path held;
  private final FileStore store;
  private final FileChannel lockChannel;
  private final Set<FileChannel> files = ConcurrentHashMap.newKeySet();

  private FileDisk(Path directory, Path held, FileStore store, FileChannel lockChannel) {
    this.directory = directory;
    this.held = held;
    this.store = store;
    this.lockChannel = lockChannel;
  }

  /// Opens the directory, creating it if there is none, and locks it for this process.
  public static FileDisk open(Path directory) throws IOException {
    DurableFile.createFolder(directory);
    Path held = directory.toRealPath();
    if (!HELD.add(held)) {
      throw inUse(directory, "this process");
    }
    try {
      return new FileDisk(directory, held, Files.getFileStore(directory), lock(directory));
    } catch (IOException | RuntimeException e) {
      HELD.remove(held);
      throw e;
    }
  }

  private static FileChannel lock(Path directory) throws IOException {
    FileChannel channel =
        FileChannel.open(
            directory.resolve(LOCK_NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() != null) {
        return channel;
      }
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
    channel.close();
    throw inUse(directory, "another process");
  }

  private static IOException inUse(Path directory, String by) {
    return new IOException(
        Text.format(
            "directory %s is in use by %s: each node needs its own directory", directory, by));
  }

  @Override
  public List<String> list() throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries
          .filter(entry -> Files.isRegularFile(entry, LinkOption.NOFOLLOW_LINKS))
          .map(entry -> String.valueOf(entry.getFileName()))
          .filter(name -> !name.equals(LOCK_NAME))
          .sorted()
          .toList();
    }
  }

  @Override
  public File open(String name) throws IOException {
    Path path = resolve(name);
    try {
      FileChannel channel =
          FileChannel.open(
              path,
              StandardOpenOption.CREATE,
              StandardOpenOption.READ,
              StandardOpenOption.WRITE,
              LinkOption.NOFOLLOW_LINKS);
      files.removeIf(file -> !file.isOpen());
      files.add(channel);
      return new ChannelFile(path, channel, store);
    } catch (IOException e) {
      if (!ChannelFile.saysFull(String.valueOf(e.getMessage()))) {
        throw e;
      }
      DiskFullException full = new DiskFullException("no space to create " + e.getMessage());
      full.initCause(e);
      throw full;
    }
  }

  @Override
  public boolean exists(String name) {
    return Files.exists(resolve(name), LinkOption.NOFOLLOW_LINKS);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.delete(resolve(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    try {
      Files.move(resolve(from), resolve(to), StandardCopyOption.ATOMIC_MOVE);
    } catch (AtomicMoveNotSupportedException e) {
      throw new IOException(
          "the file system of " + directory + " does not support atomic renames", e);
    }
  }

  @Override
  public void syncDirectory() throws IOException {
    try {
      DurableFile.sync(directory);
    } catch (IOException e) {
      throw new SyncFailedException("sync of directory " + directory + " failed", e);
    }
  }

  @Override
  public long usableBytes() throws IOException {
    return store.getUsableSpace();
  }

  /// Closes the files that are still open, without syncing them.
  public void closeFiles() throws IOException {
    for (FileChannel file : files) {
      file.close();
    }
  }

  /// Lets another process have the directory. Open files stay open.
  @Override
  public void close() throws IOException {
    if (lockChannel.isOpen()) {
      lockChannel.close();
      HELD.remove(held);
    }
  }

  private Path resolve(String name) {
    return directory.resolve(requirePlain(name));
  }

  /// Refuses a name that leads elsewhere.
  public static String requirePlain(String name) {
    Invariant.require(
        !name.isEmpty() && !name.startsWith(".") && name.indexOf('/') < 0 && name.indexOf(0) < 0,
        "not a plain file name: %s",
        name);
    return name;
  }
}
