package dev.gamut.simulation.world;

import dev.gamut.base.NodeId;
import dev.gamut.io.Network;
import dev.gamut.simulation.event.Event;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.event.TraceEvent;

/// What the other nodes learn when a process ends and its machine does not: their connections
/// break, they dial again soon, and the machine refuses. Whoever a cut keeps from it, or who comes
/// when the next process is there, learns nothing.
final class ExitNotifications {
  private static final long REDIAL_NANOS_MIN = 10_000_000;
  private static final long REDIAL_NANOS_MAX = 20_000_000;
  private static final long DIALLING_BYTES = 64;

  private final SimulatedWorld world;
  private final SeededRandom draws;

  ExitNotifications(SimulatedWorld world, SeededRandom draws) {
    this.world = world;
    this.draws = draws;
  }

  void ended(SimulatedMachine machine) {
    NodeId id = machine.id();
    if (id == null) {
      return;
    }
    for (SimulatedMachine other : world.machines()) {
      SimulatedProcess process = other.process();
      if (other.id() != null && process != null) {
        long redial = draws.between(REDIAL_NANOS_MIN, REDIAL_NANOS_MAX);
        world.schedule(world.nowNanos() + redial, Event.of(() -> dial(process, machine, id)));
      }
    }
  }

  private void dial(SimulatedProcess process, SimulatedMachine machine, NodeId id) {
    SimulatedLink there = world.network().link(process.machine(), machine);
    SimulatedLink back = world.network().link(machine, process.machine());
    boolean refused = machine.isPowered() && !machine.isRunning();
    if (refused && !there.isCut() && !back.isCut()) {
      long way = there.delay(DIALLING_BYTES, draws) + back.delay(DIALLING_BYTES, draws);
      world.schedule(world.nowNanos() + way, Event.of(() -> hear(process, machine, id)));
    }
  }

  private void hear(SimulatedProcess process, SimulatedMachine machine, NodeId id) {
    Network.Receiver receiver = process.receiver();
    if (process.isAlive() && receiver != null) {
      world.record(TraceEvent.END_HEARD, process.machine(), machine.number(), 0, 0);
      process.firstLoop().post(() -> receiver.ended(id));
    }
  }
}
