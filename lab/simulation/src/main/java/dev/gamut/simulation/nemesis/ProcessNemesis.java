package dev.gamut.simulation.nemesis;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.CompactionDebt;
import dev.gamut.simulation.world.SimulatedFault;
import dev.gamut.simulation.world.SimulatedLoop;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedStore;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.simulation.world.StorageImage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Faults of processes and of the machines under them.
record ProcessNemesis(
    SimulatedWorld world, TargetSelector victims, SeededRandom draws, ActiveFaults lastings) {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final int LOOPS_MAX = 8;

  void crash(FaultKind kind, @Nullable SimulatedMachine node) {
    if (node != null && node.isRunning()) {
      node.crash(kind);
      restartLater(node);
    }
  }

  /// One leader after the other, sometimes: what each had acknowledged alone may be lost each time.
  void crashLeader() {
    crash(FaultKind.POWER_LOST_BY_LEADER, victims.leader());
    if (draws.chance(0.3)) {
      lastings.then(this::crashLeader, SECOND / 2, 3 * SECOND);
    }
  }

  void crashSeveral() {
    List<SimulatedMachine> nodes = victims.shuffled();
    for (SimulatedMachine node : nodes.subList(0, Math.min(nodes.size(), 2 + draws.below(3)))) {
      crash(FaultKind.POWER_LOST_BY_SEVERAL, node);
    }
  }

  void crashAll() {
    victims.nodes().forEach(node -> crash(FaultKind.POWER_LOST_BY_ALL, node));
  }

  /// Waits for the next few, or few hundred, operations of the disk, and for the next new file.
  void crashAtDisk(SimulatedMachine node) {
    long operations = draws.below(1L << draws.below(10));
    Runnable powerLoss = () -> crash(FaultKind.POWER_LOST_AT_DISK, node);
    node.disk().setTrap(operations, powerLoss);
    node.disk().setDirectoryTrap(powerLoss);
    lastings.add(node.disk()::removeTrap, SECOND, 20 * SECOND);
  }

  /// Waits for a write that can be torn.
  void crashInWrite(SimulatedMachine node) {
    node.disk().setWriteTrap(() -> crash(FaultKind.POWER_LOST_IN_WRITE, node));
    lastings.add(node.disk()::removeTrap, SECOND, 20 * SECOND);
  }

  void replaceDisk(@Nullable SimulatedMachine node) {
    if (node != null) {
      replaceDisk(FaultKind.DISK_REPLACED, node, StorageImage.EMPTY);
    }
  }

  /// Copies the disk, and some seconds later puts the copy in its place.
  void rollDiskBack(@Nullable SimulatedMachine node) {
    StorageImage image = node == null ? null : StorageImage.of(node);
    if (node != null && image != null) {
      lastings.add(() -> replaceDisk(FaultKind.DISK_ROLLED_BACK, node, image), SECOND, 20 * SECOND);
    }
  }

  /// Starts a node on an empty directory, and later on the original, sometimes after a power
  /// failure of all nodes.
  void failMount(@Nullable SimulatedMachine node) {
    StorageImage original = node == null ? null : StorageImage.of(node);
    if (node == null || original == null) {
      return;
    }
    replaceDisk(FaultKind.DIRECTORY_RETURNED, node, StorageImage.EMPTY);
    lastings.then(
        () -> {
          replaceDisk(FaultKind.DIRECTORY_RETURNED, node, original);
          if (draws.chance(0.5)) {
            crashAll();
          }
        },
        2 * SECOND,
        15 * SECOND);
  }

  private void replaceDisk(FaultKind kind, SimulatedMachine node, StorageImage image) {
    if (node.isRunning()) {
      node.crash(kind);
      world.note(node + " has another disk, with " + image.files().size() + " files");
      node.restore(image);
      restartLater(node);
    }
  }

  void increaseLoops(@Nullable SimulatedMachine node) {
    if (node != null && node.isRunning() && node.loops() * 2 <= LOOPS_MAX) {
      node.multiplyLoops(2 + draws.below(LOOPS_MAX / node.loops() - 1));
      node.crash(FaultKind.LOOPS_INCREASED);
      lastings.add(node::restart, 50 * MILLI, 2 * SECOND);
    }
  }

  void kill(@Nullable SimulatedMachine node) {
    if (node != null) {
      node.kill();
      restartLater(node);
    }
  }

  /// Kills a process, in half of the cases during or after a graceful shutdown.
  void terminate(@Nullable SimulatedMachine node) {
    SimulatedProcess process = node == null ? null : node.process();
    if (process == null || draws.chance(0.5)) {
      kill(node);
      return;
    }
    SimulatedMachine machine = process.machine();
    world.note(machine + " shuts down");
    process.requestShutdown();
    lastings.add(
        () -> {
          if (process.isAlive()) {
            killAndRestart(machine);
          }
        },
        50 * MILLI,
        200 * MILLI);
  }

  void killAndRestart(SimulatedMachine node) {
    if (node.isRunning()) {
      node.kill();
      lastings.add(node::restart, 50 * MILLI, SECOND / 2);
    }
  }

  /// Ends the process, flips some bits of what is stored, and starts it again.
  void rot(@Nullable SimulatedMachine node) {
    if (node == null) {
      return;
    }
    kill(node);
    int bits = 1 + draws.below(8);
    for (int i = 0; i < bits; i++) {
      if (node.disk().flipStoredBit(draws)) {
        world.faultCounters().count(FaultKind.BITS_ROTTED);
      }
    }
  }

  private void restartLater(SimulatedMachine node) {
    lastings.add(node::restart, 50 * MILLI, 10 * SECOND);
  }

  void pause(FaultKind kind, @Nullable SimulatedMachine node) {
    if (node != null) {
      long nanos = 50 * MILLI + Math.min(30 * SECOND, draws.exponential(3 * SECOND));
      node.pauseUntil(world.nowNanos() + nanos, world.fault(kind));
    }
  }

  void stallLoop(@Nullable SimulatedMachine node) {
    SimulatedProcess process = node == null ? null : node.process();
    if (process != null) {
      long nanos = 10 * MILLI + Math.min(5 * SECOND, draws.exponential(300 * MILLI));
      SimulatedLoop loop = process.loop(draws.below(process.loops().size()));
      loop.stallUntil(world.nowNanos() + nanos, world.fault(FaultKind.LOOP_STALLED));
    }
  }

  void slowCompaction(@Nullable SimulatedMachine node) {
    SimulatedProcess process = node == null ? null : node.process();
    if (process != null) {
      SimulatedFault fault = world.fault(FaultKind.COMPACTION_SLOW);
      long bytesMax = 1L << draws.between(13, 19);
      long bytesPerSecond = bytesMax * draws.below(5) / 8;
      for (SimulatedStore store : process.stores()) {
        store.slowCompaction(new CompactionDebt(bytesPerSecond, bytesMax), fault);
      }
      lastings.add(
          () -> process.stores().forEach(store -> store.slowCompaction(null, null)),
          2 * SECOND,
          15 * SECOND);
    }
  }

  void slowReads(@Nullable SimulatedMachine node) {
    SimulatedProcess process = node == null ? null : node.process();
    if (process != null) {
      SimulatedFault fault = world.fault(FaultKind.READS_SLOW);
      long meanNanos = MILLI << draws.below(6);
      process.stores().forEach(store -> store.slowReads(meanNanos, fault));
      lastings.add(
          () -> process.stores().forEach(store -> store.slowReads(0, null)), SECOND, 15 * SECOND);
    }
  }

  void stallStores(@Nullable SimulatedMachine node) {
    SimulatedProcess process = node == null ? null : node.process();
    if (process != null) {
      SimulatedFault fault = world.fault(FaultKind.STORE_STALLED);
      process.stores().forEach(store -> store.stall(fault));
      lastings.add(
          () -> process.stores().forEach(store -> store.stall(null)), 50 * MILLI, 10 * SECOND);
    }
  }
}
