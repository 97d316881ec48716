package dev.gamut.simulation.backup;

import dev.gamut.backup.BackupPlatform;
import dev.gamut.backup.repository.BackupManifestStore;
import dev.gamut.backup.storage.BackupStorage;
import dev.gamut.backup.storage.BackupStorage.Stored;
import dev.gamut.base.Bytes;
import dev.gamut.simulation.world.SimulatedWorld;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;

/// A backup repository in memory. The requests of commands take time, fail before or after they
/// have taken effect, and return damaged bytes.
final class SimulatedRepository {
  private final NavigableMap<String, Contents> files = new TreeMap<>();
  private final SimulatedWorld world;
  private final double failureRate;
  private long aheadMillis;

  private record Contents(Bytes bytes, long millis) {}

  SimulatedRepository(SimulatedWorld world, double failureRate) {
    this.world = world;
    this.failureRate = failureRate;
  }

  SimulatedRepository copy() {
    SimulatedRepository copy = new SimulatedRepository(world, failureRate);
    copy.files.putAll(files);
    return copy;
  }

  /// Advances the clock of the storage, by which leases expire.
  void advance(Duration time) {
    aheadMillis += time.toMillis();
  }

  /// Deletes a file, and returns the action that puts it back.
  Runnable lose(String name) {
    Contents lost = Objects.requireNonNull(files.remove(name), name);
    return () -> files.put(name, lost);
  }

  BackupManifestStore open(SimulatedCommand command) {
    return new BackupManifestStore(new Remote(command));
  }

  /// Returns a view for checks, whose requests neither fail nor take time.
  BackupManifestStore inspect() {
    return new BackupManifestStore(new Direct());
  }

  private class Direct implements BackupStorage, BackupPlatform {
    @Override
    public BackupPlatform platform() {
      return this;
    }

    @Override
    public Instant instant() {
      return Instant.ofEpochMilli(world.wallMillis());
    }

    @Override
    public ExecutorService newThreads(String name, int count) {
      return new DirectExecutor();
    }

    /// Returns a URL, because a path would be recorded in a form that depends on the machine.
    @Override
    public String location() {
      return "s3://memory";
    }

    @Override
    public byte[] read(String name) throws IOException {
      Contents file = files.get(name);
      if (file == null) {
        throw new NoSuchFileException(name);
      }
      return file.bytes().toByteArray();
    }

    @Override
    public void write(String name, byte[] bytes) throws IOException {
      files.put(name, new Contents(Bytes.wrap(bytes.clone()), millis() + aheadMillis));
    }

    /// Lists in descending order, because callers must not rely on any.
    @Override
    public void scan(String directory, String from, String to, Visitor visitor) throws IOException {
      for (var file :
          new TreeMap<>(files.subMap(directory, directory + LAST)).reversed().entrySet()) {
        String name = file.getKey();
        if (name.compareTo(from) >= 0 && name.compareTo(to) < 0) {
          visitor.visit(
              new Stored(name, file.getValue().bytes().length(), file.getValue().millis()));
        }
      }
    }

    @Override
    public void delete(String name) throws IOException {
      files.remove(name);
    }

    @Override
    public void sync(String directory) {}

    @Override
    public void close() {}
  }

  private final class Remote extends Direct {
    private final SimulatedCommand command;
    private final Set<String> damagedInTransit = new HashSet<>();

    Remote(SimulatedCommand command) {
      this.command = command;
    }

    @Override
    public BackupPlatform platform() {
      return command.platform();
    }

    @Override
    public byte[] read(String name) throws IOException {
      transmit();
      byte[] bytes = super.read(name);
      if (fails() && damagedInTransit.add(name)) {
        bytes[0] ^= 1;
      }
      return bytes;
    }

    @Override
    public void write(String name, byte[] bytes) throws IOException {
      transmit();
      // Few of the random failures would hit a restore point.
      if (name.endsWith(".point.gz")
          && world.isInjectingFaults()
          && command.random().chance(100 * failureRate)) {
        throw new IOException("the storage rejects the write");
      }
      super.write(name, bytes);
      transmit();
    }

    @Override
    public void scan(String directory, String from, String to, Visitor visitor) throws IOException {
      transmit();
      super.scan(directory, from, to, visitor);
    }

    @Override
    public void delete(String name) throws IOException {
      transmit();
      super.delete(name);
      transmit();
    }

    private void transmit() throws IOException {
      command.beforeRequest();
      command.platform().sleep(command.random().below(command.random().chance(0.02) ? 300 : 5));
      if (fails()) {
        throw new IOException("the storage is unreachable");
      }
    }

    private boolean fails() {
      return world.isInjectingFaults() && command.random().chance(failureRate);
    }
  }
}
