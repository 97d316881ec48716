package dev.gamut.rocksdb;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.SplittableRandom;

/// Room on the disk that is kept for when there is no other: a file beside RocksDB's own, of noise:
/// a file system that compresses would keep no room for zeros. Given up, it lets RocksDB flush what
/// is in memory, take deletes and compact, which is what makes room again. The file is made anew
/// once there is room for it and as much beyond, so that a node does not go back and forth on the
/// last bytes of a disk.
///
/// It is as large as what may have to be flushed into it, so that an empty store takes little: it
/// grows with what is in memory, up to its whole size, and does not shrink.
///
/// Blocks: everything is called on the reader's thread, or before the loop runs.
final class ReservedDiskSpace {
  static final String NAME = "RESERVE";
  private static final int PIECE_SIZE = 4 << 20;
  private static final int FIRST_SIZE = 2 * PIECE_SIZE;
  private static final int NOISE_WORDS = 512;

  /// For what is in memory, for as much that comes before the next look, and for what RocksDB wants
  /// to see free before it goes on.
  private static final int TIMES_MEMORY = 4;

  private final Path file;
  private final long sizeBytesMax;

  /// Whether what is there was written by this version.
  private boolean checked;

  /// @param sizeBytesMax with which every memtable can be flushed
  ReservedDiskSpace(Path directory, long sizeBytesMax) {
    this.file = directory.resolve(NAME);
    this.sizeBytesMax = sizeBytesMax;
  }

  /// Whether it was there.
  boolean giveUp() throws IOException {
    return Files.deleteIfExists(file);
  }

  /// Gives it up when RocksDB could not even open in what is left.
  void giveUpIfLeftIsBelow(long bytes) throws IOException {
    if (usableBytes() < bytes) {
      giveUp();
    }
  }

  /// How far it has come.
  enum State {
    /// It is as large as it ever gets.
    WHOLE,
    /// It is large enough for what is in memory.
    ENOUGH,
    /// A piece was written, and others are missing.
    GROWING,
    /// There is not enough room to make it.
    NO_ROOM
  }

  /// Makes a piece of it if one is missing, and there is room for it: a piece at a time, because
  /// reads wait behind this on the same thread.
  ///
  /// @param memoryBytes what is in memory and not flushed yet
  State makePiece(long memoryBytes) throws IOException {
    giveUpOfZeros();
    long done = Files.exists(file) ? Files.size(file) : 0;
    if (done >= sizeBytesMax) {
      return State.WHOLE;
    }
    long sizeBytes = Math.min(sizeBytesMax, FIRST_SIZE + TIMES_MEMORY * memoryBytes);
    if (done >= sizeBytes) {
      return State.ENOUGH;
    }
    if (usableBytes() < 2 * sizeBytes - done) {
      giveUp();
      return State.NO_ROOM;
    }
    try {
      write(done, (int) Math.min(PIECE_SIZE, sizeBytes - done));
      return State.GROWING;
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).contains("Too many open files")) {
        // The disk is not full, and the caller tries again later.
        throw e;
      }
      // Somebody else was faster. Half a reserve would only keep others from the room.
      giveUp();
      return State.NO_ROOM;
    }
  }

  /// Earlier versions wrote zeros.
  private void giveUpOfZeros() throws IOException {
    if (!checked && Files.exists(file)) {
      try (InputStream in = Files.newInputStream(file)) {
        byte[] start = in.readNBytes(Long.BYTES);
        checked = start.length > 0 && !Arrays.equals(start, new byte[start.length]);
      }
      if (!checked) {
        giveUp();
      }
    }
    checked = true;
  }

  private void write(long done, int piece) throws IOException {
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      ByteBuffer left = noise(file.hashCode() + done, piece);
      while (left.hasRemaining()) {
        channel.write(left, done + left.position());
      }
      channel.force(true);
    }
  }

  /// Generates eight bytes at a time: `nextBytes` is several times slower until C2 compiles it.
  private static ByteBuffer noise(long seed, int size) {
    SplittableRandom random = new SplittableRandom(seed);
    long[] words = new long[NOISE_WORDS];
    ByteBuffer noise = ByteBuffer.allocate(size + words.length * Long.BYTES);
    for (LongBuffer view = noise.asLongBuffer(); view.position() * Long.BYTES < size; ) {
      for (int i = 0; i < words.length; i++) {
        words[i] = random.nextLong();
      }
      view.put(words);
    }
    return noise.limit(size);
  }

  private long usableBytes() throws IOException {
    return Files.getFileStore(file.toAbsolutePath().getParent()).getUsableSpace();
  }
}
