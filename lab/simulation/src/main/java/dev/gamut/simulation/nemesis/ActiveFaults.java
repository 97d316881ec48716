package dev.gamut.simulation.nemesis;

import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.NetworkPartition;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// The faults in force that end after a while, or when everything heals.
final class ActiveFaults {
  private final SimulatedWorld world;
  private final SeededRandom draws;
  private final List<Lasting> inForce = new ArrayList<>();
  private boolean areOver;

  private static final class Lasting {
    private final Runnable end;

    Lasting(Runnable end) {
      this.end = end;
    }
  }

  ActiveFaults(SimulatedWorld world, SeededRandom draws) {
    this.world = world;
    this.draws = draws;
  }

  /// Ends a fault after a time between two bounds.
  ///
  /// @return a task that ends it earlier
  Runnable add(Runnable end, long nanosMin, long nanosMax) {
    Lasting lasting = new Lasting(end);
    inForce.add(lasting);
    world.after(draws.between(nanosMin, nanosMax), () -> end(lasting));
    return () -> end(lasting);
  }

  /// Does something more after a time between two bounds, unless all faults have ended by then.
  void then(Runnable next, long nanosMin, long nanosMax) {
    world.after(
        draws.between(nanosMin, nanosMax),
        () -> {
          if (!areOver) {
            next.run();
          }
        });
  }

  boolean areOver() {
    return areOver;
  }

  void endAll() {
    areOver = true;
    List.copyOf(inForce).forEach(this::end);
  }

  private void end(Lasting lasting) {
    if (inForce.remove(lasting)) {
      lasting.end.run();
    }
  }

  /// Cuts links for a time between two bounds.
  void cut(NetworkPartition cut, long nanosMin, long nanosMax) {
    world.network().cut(cut);
    add(() -> world.network().mend(cut), nanosMin, nanosMax);
  }

  /// Switches something on and off in turn, and in the end off.
  void alternate(long periodNanos, Consumer<Boolean> toggle, long nanosMin, long nanosMax) {
    Alternation alternation = new Alternation(periodNanos, toggle);
    alternation.flip();
    add(alternation::stop, nanosMin, nanosMax);
  }

  private final class Alternation {
    private final long periodNanos;
    private final Consumer<Boolean> toggle;
    private boolean isOn;
    private boolean stopped;

    Alternation(long periodNanos, Consumer<Boolean> toggle) {
      this.periodNanos = periodNanos;
      this.toggle = toggle;
    }

    void flip() {
      if (!stopped) {
        isOn = !isOn;
        toggle.accept(isOn);
        world.after(periodNanos, this::flip);
      }
    }

    void stop() {
      stopped = true;
      toggle.accept(false);
    }
  }
}
