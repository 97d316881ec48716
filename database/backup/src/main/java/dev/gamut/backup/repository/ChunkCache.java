package dev.gamut.backup.repository;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Chunks in a temporary file, which is removed even if the process is killed. A chunk of a restore
/// point has the changes of all tables, and would otherwise be downloaded for each. Thread-safe.
public final class ChunkCache implements AutoCloseable {
  private final Map<String, Extent> extents = new HashMap<>();
  private @Nullable FileChannel file;

  private record Extent(long start, int length) {}

  synchronized void put(String name, byte[] bytes) throws IOException {
    if (file == null) {
      file = TemporaryFiles.open();
    }
    long start = file.size();
    try {
      for (ByteBuffer left = ByteBuffer.wrap(bytes); left.hasRemaining(); ) {
        int _ = file.write(left, start + left.position());
      }
    } catch (IOException e) {
      throw TemporaryFiles.failure(e);
    }
    extents.put(name, new Extent(start, bytes.length));
  }

  synchronized byte @Nullable [] get(String name) throws IOException {
    Extent extent = extents.get(name);
    if (extent == null || file == null) {
      return null;
    }
    return Channels.newInputStream(file.position(extent.start())).readNBytes(extent.length());
  }

  @Override
  public synchronized void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
