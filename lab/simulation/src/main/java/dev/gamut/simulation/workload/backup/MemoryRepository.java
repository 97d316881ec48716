package dev.gamut.simulation.workload.backup;

import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.base.RandomSource;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Backup storage in memory, whose writes can be made to fail.
final class MemoryRepository implements BackupStorage {
  private final NavigableMap<String, byte[]> files = new TreeMap<>();
  private final RandomSource entropy;
  private final double failureRate;

  /// @param failureRate the share of writes that fail, half of them after they have taken effect
  MemoryRepository(RandomSource entropy, double failureRate) {
    this.entropy = entropy;
    this.failureRate = failureRate;
  }

  @Override
  public String location() {
    return "memory";
  }

  @Override
  public byte[] read(String name) throws IOException {
    byte[] bytes = files.get(name);
    if (bytes == null) {
      throw new NoSuchFileException(name);
    }
    return bytes;
  }

  @Override
  public void write(String name, byte[] bytes) throws IOException {
    boolean fails = entropy.chance(failureRate);
    if (!fails || entropy.chance(0.5)) {
      files.put(name, bytes);
    }
    if (fails) {
      throw new IOException("the storage is unreachable");
    }
  }

  @Override
  public void scan(String directory, String from, String to, Visitor visitor) throws IOException {
    for (Map.Entry<String, byte[]> file : new TreeMap<>(files.subMap(from, to)).entrySet()) {
      if (file.getKey().startsWith(directory)) {
        visitor.visit(new Stored(file.getKey(), file.getValue().length, 0));
      }
    }
  }

  @Override
  public void delete(String name) {
    files.remove(name);
  }

  @Override
  public void sync(String directory) {}

  @Override
  public void close() {}
}
