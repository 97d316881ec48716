package dev.gamut.simulation.world;

import dev.gamut.simulation.event.FaultKind;

/// A fault in force: counted once, when it first happens to somebody.
public final class SimulatedFault {
  private final FaultKind kind;
  private final FaultCounters counters;
  private boolean fired;

  public SimulatedFault(FaultKind kind, FaultCounters counters) {
    this.kind = kind;
    this.counters = counters;
  }

  public FaultKind kind() {
    return kind;
  }

  void fire() {
    if (!fired) {
      fired = true;
      counters.count(kind);
    }
  }
}
