package dev.gamut.simulation.world;

import dev.gamut.base.RandomSource;
import dev.gamut.io.Disk;
import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.storage.disk.DiskFault;
import dev.gamut.storage.disk.DiskFaults;
import dev.gamut.storage.disk.MemoryDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The disk of a machine, and what is wrong with it just now.
public final class SimulatedDisk {
  private static final int SECTOR = 512;

  private final SimulatedWorld world;
  private final SeededRandom draws;
  private final Map<FaultKind, Double> rates = new EnumMap<>(FaultKind.class);
  private MemoryDisk disk;
  private @Nullable SimulatedFault stall;
  private boolean stalled;
  private boolean full;
  private int replacements;
  private long operationsToTrap;
  private @Nullable Runnable trap;
  private @Nullable Runnable writeTrap;
  private @Nullable Runnable directoryTrap;

  SimulatedDisk(SimulatedWorld world, SeededRandom draws) {
    this.world = world;
    this.draws = draws;
    this.disk = new MemoryDisk(draws.purpose(replacements));
  }

  MemoryDisk hardware() {
    return disk;
  }

  /// Replaces the disk by one with other files.
  void replace(Map<String, byte[]> files) {
    countLast();
    disk = new MemoryDisk(draws.purpose(++replacements));
    heal();
    try {
      for (Map.Entry<String, byte[]> each : files.entrySet()) {
        try (Disk.File file = disk.open(each.getKey())) {
          file.write(0, each.getValue(), 0, each.getValue().length);
          file.sync();
        }
      }
      disk.syncDirectory();
    } catch (IOException e) {
      throw new UncheckedIOException("a new disk fails", e);
    }
  }

  int replacements() {
    return replacements;
  }

  /// What all files hold.
  Map<String, byte[]> read() throws IOException {
    Map<String, byte[]> files = new TreeMap<>();
    disk.setFaults(DiskFaults.NONE);
    try {
      for (String name : disk.list()) {
        byte[] content = new byte[(int) sizeOf(name)];
        try (Disk.File file = disk.open(name)) {
          file.read(0, content, 0, content.length);
        }
        files.put(name, content);
      }
    } finally {
      applyRates();
    }
    return files;
  }

  /// From now on a call fails in this way with a probability.
  public void fails(FaultKind kind, double probability) {
    rates.put(kind, probability);
    applyRates();
  }

  private void applyRates() {
    disk.setFaults(
        new DiskFaults(
            rate(FaultKind.READ_FAILED),
            rate(FaultKind.SECTOR_UNREADABLE),
            rate(FaultKind.WRITE_FAILED),
            rate(FaultKind.WRITE_MISDIRECTED),
            rate(FaultKind.WRITE_LOST),
            rate(FaultKind.BIT_FLIPPED),
            rate(FaultKind.SYNC_FAILED)));
  }

  /// Leaves no room beyond what is used, or all the room again.
  public void full(boolean newFull) {
    full = newFull;
    disk.setCapacity(full ? disk.usedBytes() : Long.MAX_VALUE);
  }

  boolean isFull() {
    return full;
  }

  /// Flips a bit of what is stored; false when nothing is.
  public boolean flipStoredBit(RandomSource entropy) {
    List<String> names = new ArrayList<>();
    try {
      for (String name : disk.list()) {
        if (sizeOf(name) > 0) {
          names.add(name);
        }
      }
    } catch (IOException unreadableNow) {
      return false;
    }
    if (names.isEmpty()) {
      return false;
    }
    String name = names.get(entropy.below(names.size()));
    disk.flipBit(name, entropy.below(8 * sizeOf(name)));
    return true;
  }

  /// Holds every job back from now on.
  public void stall(SimulatedFault fault) {
    stalled = true;
    stall = fault;
  }

  void release() {
    stalled = false;
  }

  /// Whether a stall holds a job back that is ready.
  boolean stalls() {
    if (stalled && stall != null) {
      stall.fire();
    }
    return stalled;
  }

  /// Runs something right before an operation, after so many others: a crash, that is.
  public void setTrap(long operations, Runnable newTrap) {
    operationsToTrap = operations;
    trap = newTrap;
  }

  /// Runs something right behind the next write to several sectors, before any of it is synced.
  public void setWriteTrap(Runnable newTrap) {
    writeTrap = newTrap;
  }

  /// Runs something right before the directory is next synced, while a file's name is not durable.
  public void setDirectoryTrap(Runnable newTrap) {
    directoryTrap = newTrap;
  }

  void directorySyncBegins() {
    Runnable sprung = directoryTrap;
    directoryTrap = null;
    if (sprung != null) {
      sprung.run();
    }
  }

  public void removeTrap() {
    directoryTrap = null;
    trap = null;
    writeTrap = null;
  }

  void written(long position, int length) {
    Runnable sprung = writeTrap;
    if (sprung != null && length > 0 && position / SECTOR < (position + length - 1) / SECTOR) {
      writeTrap = null;
      sprung.run();
    }
  }

  void operationBegins() {
    Runnable sprung = trap;
    if (sprung != null && operationsToTrap-- == 0) {
      trap = null;
      sprung.run();
    }
  }

  void losePower() {
    disk.crash();
  }

  /// Nothing fails any more; what was damaged stays so.
  void heal() {
    rates.clear();
    disk.setFaults(DiskFaults.NONE);
    full(false);
    release();
    removeTrap();
  }

  /// How often a kind has happened to the disk that is in the machine.
  long count(FaultKind kind) {
    DiskFault fault = faultOf(kind);
    return fault == null ? 0 : disk.count(fault);
  }

  private void countLast() {
    for (FaultKind kind : FaultKind.values()) {
      world.faultCounters().count(kind, count(kind));
    }
  }

  private double rate(FaultKind kind) {
    return rates.getOrDefault(kind, 0.0);
  }

  private long sizeOf(String name) {
    try (var file = disk.open(name)) {
      return file.size();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable DiskFault faultOf(FaultKind kind) {
    return switch (kind) {
      case READ_FAILED -> DiskFault.READ_FAILED;
      case SECTOR_UNREADABLE -> DiskFault.SECTOR_UNREADABLE;
      case WRITE_FAILED -> DiskFault.WRITE_FAILED;
      case WRITE_MISDIRECTED -> DiskFault.WRITE_MISDIRECTED;
      case WRITE_LOST -> DiskFault.WRITE_LOST;
      case BIT_FLIPPED -> DiskFault.BIT_FLIPPED;
      case DISK_FULL -> DiskFault.DISK_FULL;
      case SYNC_FAILED -> DiskFault.SYNC_FAILED;
      case UNSYNCED_WRITE_LOST -> DiskFault.SECTOR_LOST;
      case WRITE_TORN -> DiskFault.WRITE_TORN;
      case NAME_CHANGE_LOST -> DiskFault.NAME_CHANGE_LOST;
      default -> null;
    };
  }
}
