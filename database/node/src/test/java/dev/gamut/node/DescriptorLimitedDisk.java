package dev.gamut.node;

import dev.gamut.io.Disk;
import java.io.IOException;
import java.util.List;

/// A disk that opens no more files while the process is out of file descriptors.
final class DescriptorLimitedDisk implements Disk {
  private final Disk disk;
  boolean isExhausted;

  DescriptorLimitedDisk(Disk disk) {
    this.disk = disk;
  }

  @Override
  public File open(String name) throws IOException {
    if (isExhausted) {
      throw new IOException(name + ": Too many open files");
    }
    return disk.open(name);
  }

  @Override
  public List<String> list() throws IOException {
    return disk.list();
  }

  @Override
  public boolean exists(String name) throws IOException {
    return disk.exists(name);
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public void syncDirectory() throws IOException {
    disk.syncDirectory();
  }

  @Override
  public long usableBytes() throws IOException {
    return disk.usableBytes();
  }
}
