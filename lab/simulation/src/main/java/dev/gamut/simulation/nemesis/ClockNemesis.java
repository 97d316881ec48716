package dev.gamut.simulation.nemesis;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.SimulatedFault;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;

/// Faults of clocks, in the sizes of Jepsen's clock nemesis.
record ClockNemesis(SimulatedWorld world, SeededRandom draws, ActiveFaults lastings) {
  private static final long MILLI = 1_000_000;
  private static final long SECOND = 1_000 * MILLI;
  private static final int JUMP_EXPONENT_MIN = 6;
  private static final int JUMP_EXPONENT_MAX = 31;

  /// Wall time jumps by 11 ms to 288 s, either way.
  void jump(SimulatedMachine machine) {
    double millis = 1;
    long exponent = draws.between(JUMP_EXPONENT_MIN, JUMP_EXPONENT_MAX);
    for (long i = 0; i < exponent; i++) {
      millis *= 1.5;
    }
    long offset = draws.chance(0.5) ? (long) millis : -(long) millis;
    world.note(machine + "'s wall clock jumps by " + offset + " ms");
    machine.clock().jumpTo(offset, world.fault(FaultKind.CLOCK_JUMPED));
    lastings.add(() -> machine.clock().jumpTo(0, null), SECOND, 60 * SECOND);
  }

  /// Wall time is wrong by 1 to 24 hours, either way, until somebody puts it right.
  void misset(SimulatedMachine machine) {
    long hours = draws.chance(0.5) ? draws.between(1, 24) : -draws.between(1, 24);
    world.note(machine + "'s wall clock is wrong by " + hours + " hours");
    machine.clock().jumpTo(hours * 3_600_000, world.fault(FaultKind.CLOCK_MISSET));
    lastings.add(() -> machine.clock().jumpTo(0, null), SECOND, 60 * SECOND);
  }

  /// Wall time jumps to and fro, by 4 ms to 262 s, every 1 to 1024 ms.
  void strobe(SimulatedMachine machine) {
    long offset = 1L << draws.between(2, 18);
    long period = MILLI << draws.between(0, 10);
    world.note(machine + "'s wall clock strobes by " + offset + " ms");
    SimulatedFault fault = world.fault(FaultKind.CLOCK_STROBED);
    lastings.alternate(
        period,
        away -> machine.clock().jumpTo(away ? offset : 0, away ? fault : null),
        SECOND,
        32 * SECOND);
  }

  /// Monotonic time runs up to a tenth too fast or too slowly.
  void drift(SimulatedMachine machine) {
    double rate = 1 + draws.between(-100, 100) / 1000.0;
    world.note(machine + "'s monotonic clock runs at " + rate);
    machine.runClockAt(rate, world.fault(FaultKind.CLOCK_DRIFTED));
    lastings.add(() -> machine.runClockAt(1, null), SECOND, 60 * SECOND);
  }
}
