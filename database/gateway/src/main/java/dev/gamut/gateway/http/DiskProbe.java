package dev.gamut.gateway.http;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.gamut.iosystem.disk.DirectIoOption;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Detects a hanging disk even while the node is idle: writes, syncs and reads one block of an
/// unlinked file every two seconds. An error, as on a full disk, counts as a response. Thread-safe.
final class DiskProbe implements AutoCloseable {
  static final String FILE = "disk-probe";
  static final long HANG_NANOS = 5_000_000_000L;

  private static final Logger LOG = LoggerFactory.getLogger(DiskProbe.class);
  private static final long INTERVAL_NANOS = 2_000_000_000L;
  private static final int BLOCK_BYTES = 4_096;

  private final Path file;
  private final Thread thread =
      Thread.ofPlatform().name("disk-probe").daemon().unstarted(this::run);

  /// When the running probe started; null between probes.
  private volatile @Nullable Long startNanos;

  private volatile boolean isClosed;

  DiskProbe(Path directory) {
    file = directory.resolve(FILE);
    thread.start();
  }

  boolean isHanging(long nowNanos) {
    Long start = startNanos;
    return start != null && nowNanos - start >= HANG_NANOS;
  }

  private void run() {
    ByteBuffer block = ByteBuffer.allocateDirect(2 * BLOCK_BYTES).alignedSlice(BLOCK_BYTES);
    while (awaitNextProbe()) {
      try (FileChannel channel = open()) {
        do {
          probe(channel, block);
        } while (awaitNextProbe());
      } catch (IOException e) {
        LOG.debug("cannot open the disk probe", e);
      }
    }
  }

  private static void probe(FileChannel channel, ByteBuffer block) {
    try {
      channel.write(block.clear(), 0);
      channel.force(false);
      channel.read(block.clear(), 0);
    } catch (IOException e) {
      LOG.debug("the disk probe failed", e);
    }
  }

  private boolean awaitNextProbe() {
    startNanos = null;
    if (!isClosed) {
      LockSupport.parkNanos(INTERVAL_NANOS);
    }
    startNanos = isClosed ? null : System.nanoTime();
    return !isClosed;
  }

  /// Bypasses the page cache where possible, so that the read reaches the disk.
  private FileChannel open() throws IOException {
    Files.write(file, new byte[0]);
    try {
      OpenOption direct =
          Files.getFileStore(file).getBlockSize() <= BLOCK_BYTES ? DirectIoOption.find() : null;
      return FileChannel.open(file, READ, WRITE, direct == null ? READ : direct);
    } catch (IOException | UnsupportedOperationException _) {
      return FileChannel.open(file, READ, WRITE);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
  }
}
