package dev.gamut.simulation.world;

import dev.gamut.base.Invariant;
import dev.gamut.io.Disk;
import dev.gamut.simulation.event.ProcessEnded;
import dev.gamut.simulation.event.SimulationTrace;
import java.io.IOException;
import java.util.List;

/// A process's way to the disk of its machine. It counts what is done, for the time it takes, and
/// stops in the midst of it when the process dies: from then on every call ends its thread.
final class ProcessDisk implements Disk {
  private final SimulatedDisk machineDisk;
  private final Disk disk;
  private final SimulationTrace trace;
  private long operationsLeft = Long.MAX_VALUE;
  private long operations;
  private long bytes;
  private long syncs;
  private SyncCoverage coverage = new SyncCoverage();

  ProcessDisk(SimulatedDisk machineDisk, SimulationTrace trace) {
    this.machineDisk = machineDisk;
    this.disk = machineDisk.hardware();
    this.trace = trace;
  }

  long operations() {
    return operations;
  }

  long bytes() {
    return bytes;
  }

  long syncs() {
    return syncs;
  }

  /// Attributes the following writes and syncs to one thread.
  void useFrom(SyncCoverage thread) {
    coverage = thread;
  }

  /// Lets only so many operations more reach the disk.
  void endAfter(long count) {
    operationsLeft = count;
  }

  void close() {
    operationsLeft = 0;
  }

  @Override
  public List<String> list() throws IOException {
    begin(0);
    return disk.list();
  }

  @Override
  public File open(String name) throws IOException {
    Invariant.require(
        !name.isEmpty() && !name.startsWith(".") && name.indexOf('/') < 0 && name.indexOf(0) < 0,
        "not a plain file name: %s",
        name);
    begin(0);
    return new ProcessFile(name, disk.open(name));
  }

  @Override
  public boolean exists(String name) throws IOException {
    begin(0);
    return disk.exists(name);
  }

  @Override
  public void delete(String name) throws IOException {
    begin(0);
    disk.delete(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    begin(0);
    disk.rename(from, to);
  }

  @Override
  public void syncDirectory() throws IOException {
    if (operationsLeft > 0) {
      machineDisk.directorySyncBegins();
    }
    begin(0);
    syncs++;
    disk.syncDirectory();
  }

  @Override
  public long usableBytes() throws IOException {
    begin(0);
    return disk.usableBytes();
  }

  private void begin(long length) {
    if (operationsLeft > 0) {
      machineDisk.operationBegins();
    }
    if (operationsLeft <= 0) {
      throw new ProcessEnded();
    }
    operationsLeft--;
    operations++;
    bytes += length;
  }

  private final class ProcessFile implements File {
    private final String name;
    private final File file;

    ProcessFile(String name, File file) {
      this.name = name;
      this.file = file;
    }

    @Override
    public long size() throws IOException {
      begin(0);
      return file.size();
    }

    @Override
    public int read(long position, byte[] target, int offset, int length) throws IOException {
      begin(length);
      return file.read(position, target, offset, length);
    }

    @Override
    public void write(long position, byte[] source, int offset, int length) throws IOException {
      begin(length);
      trace.fold(SimulationTrace.combine(position, SimulationTrace.hash(source, offset, length)));
      file.write(position, source, offset, length);
      machineDisk.written(position, length);
      coverage.written(name);
    }

    @Override
    public void allocate(long size) throws IOException {
      begin(size);
      file.allocate(size);
    }

    @Override
    public void truncate(long size) throws IOException {
      begin(0);
      file.truncate(size);
    }

    @Override
    public void sync() throws IOException {
      begin(0);
      syncs++;
      coverage.syncing(name);
      try {
        file.sync();
      } catch (IOException e) {
        coverage.reset();
        throw e;
      }
    }

    @Override
    public void close() throws IOException {
      coverage.closed(name);
      file.close();
    }
  }
}
