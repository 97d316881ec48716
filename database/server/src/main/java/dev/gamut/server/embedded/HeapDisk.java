package dev.gamut.server.embedded;

import dev.gamut.base.Invariant;
import dev.gamut.io.Disk;
import dev.gamut.iosystem.disk.FileDisk;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// Files in the heap, for nodes that keep nothing. The journal runs over it as over a real disk, in
/// the same order and with the same syncs, which have nothing to do. What is allocated and not yet
/// written costs nothing: a file holds only the chunks that were. From any thread.
final class HeapDisk implements Disk {
  private static final int CHUNK_SIZE = 64 << 10;
  private static final byte[] ZEROS = new byte[CHUNK_SIZE];

  private final TreeMap<String, Content> names = new TreeMap<>();

  @Override
  public synchronized List<String> list() {
    return List.copyOf(names.keySet());
  }

  @Override
  public synchronized File open(String name) {
    return names.computeIfAbsent(FileDisk.requirePlain(name), _ -> new Content());
  }

  @Override
  public synchronized boolean exists(String name) {
    return names.containsKey(FileDisk.requirePlain(name));
  }

  @Override
  public synchronized void delete(String name) throws IOException {
    remove(name);
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    names.put(FileDisk.requirePlain(to), remove(from));
  }

  private Content remove(String name) throws IOException {
    Content content = names.remove(FileDisk.requirePlain(name));
    if (content == null) {
      throw new FileNotFoundException(name + " is not there");
    }
    return content;
  }

  @Override
  public void syncDirectory() {}

  @Override
  public long usableBytes() {
    return Runtime.getRuntime().maxMemory();
  }

  /// The content of a file, in chunks by their number; one that is not there is zeros.
  private static final class Content implements File {
    private final TreeMap<Integer, byte[]> chunks = new TreeMap<>();
    private long size;

    @Override
    public synchronized long size() {
      return size;
    }

    @Override
    public synchronized int read(long position, byte[] target, int offset, int length) {
      Objects.checkFromIndexSize(offset, length, target.length);
      int count = (int) Math.max(0, Math.min(length, size - position));
      for (int done = 0; done < count; ) {
        int within = (int) ((position + done) % CHUNK_SIZE);
        int part = Math.min(count - done, CHUNK_SIZE - within);
        byte[] chunk = chunks.getOrDefault(chunk(position + done), ZEROS);
        System.arraycopy(chunk, within, target, offset + done, part);
        done += part;
      }
      return count;
    }

    @Override
    public synchronized void write(long position, byte[] source, int offset, int length) {
      Objects.checkFromIndexSize(offset, length, source.length);
      size = length == 0 ? size : Math.max(size, position + length);
      for (int done = 0; done < length; ) {
        int within = (int) ((position + done) % CHUNK_SIZE);
        int part = Math.min(length - done, CHUNK_SIZE - within);
        byte[] chunk = chunks.computeIfAbsent(chunk(position + done), _ -> new byte[CHUNK_SIZE]);
        System.arraycopy(source, offset + done, chunk, within, part);
        done += part;
      }
    }

    /// Makes every byte zero.
    @Override
    public synchronized void allocate(long newSize) {
      chunks.clear();
      size = newSize;
    }

    @Override
    public synchronized void truncate(long newSize) {
      Invariant.require(newSize >= 0, "a file of %d bytes", newSize);
      chunks.tailMap(chunk(newSize), false).clear();
      byte[] last = chunks.get(chunk(newSize));
      if (last != null) {
        Arrays.fill(last, (int) (newSize % CHUNK_SIZE), CHUNK_SIZE, (byte) 0);
      }
      size = newSize;
    }

    @Override
    public void sync() {}

    @Override
    public void close() {}

    private static int chunk(long position) {
      return Math.toIntExact(position / CHUNK_SIZE);
    }
  }
}
