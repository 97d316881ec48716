package dev.gamut.simulation.nemesis;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.storage.Store;
import org.jspecify.annotations.Nullable;

/// Faults of disks.
record DiskNemesis(SimulatedWorld world, SeededRandom draws, ActiveFaults lastings) {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;

  void stall(SimulatedMachine node) {
    node.disk().stall(world.fault(FaultKind.DISK_STALLED));
    lastings.add(node::releaseDisk, 100 * MILLI, 30 * SECOND);
  }

  void fill(SimulatedMachine node) {
    world.note(node + "'s disk is full");
    node.disk().full(true);
    tellStores(node, new Store.Condition.Full("no room"));
    lastings.add(() -> makeRoom(node), SECOND, 30 * SECOND);
  }

  private static void makeRoom(SimulatedMachine node) {
    node.disk().full(false);
    tellStores(node, new Store.Condition.Healthy());
  }

  private static void tellStores(SimulatedMachine node, Store.Condition condition) {
    SimulatedProcess process = node.process();
    if (process != null) {
      process.stores().forEach(store -> store.become(condition));
    }
  }

  /// For a while, some calls fail in one way, from one in a hundred to all.
  void fail(FaultKind kind, @Nullable SimulatedMachine node) {
    if (node != null) {
      world.faultCounters().strikes(kind);
      node.disk().fails(kind, failureRate(kind));
      lastings.add(() -> node.disk().fails(kind, 0), 100 * MILLI, 10 * SECOND);
    }
  }

  /// Draws the fraction of calls that fail.
  ///
  /// A disk that loses every write leaves an intact older journal, which is a rollback. Only a peer
  /// with a later report can detect that, so it occurs only if rollbacks are requested.
  double failureRate(FaultKind kind) {
    double rate = 1.0 / (1L << draws.below(8));
    boolean mayRollBack = world.mix().rate(FaultKind.DISK_ROLLED_BACK) > 0;
    return kind == FaultKind.WRITE_LOST && !mayRollBack ? Math.min(rate, 0.5) : rate;
  }

  /// Flips a bit of what is stored, or some bits of what will be.
  void flipBits(@Nullable SimulatedMachine node) {
    if (node != null && draws.chance(0.5)) {
      node.disk().flipStoredBit(draws);
    } else {
      fail(FaultKind.BIT_FLIPPED, node);
    }
  }
}
