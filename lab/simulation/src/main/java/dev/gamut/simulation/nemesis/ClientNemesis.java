package dev.gamut.simulation.nemesis;

import dev.gamut.simulation.event.FaultKind;
import dev.gamut.simulation.event.SeededRandom;
import dev.gamut.simulation.world.ProtocolStep;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Kills clients and background workers, at a random time or at the next request that the
/// [StepSelector] selects.
///
/// The victims are migration and index workers, transaction clients, lock clients, and backups of
/// transactional tables. They leave behind locks, partly written pages, commits and cutovers in
/// progress, held decisions and open views. Requests that were already sent still arrive, perhaps
/// late. A new instance, with a new client ID and no cached catalog, replaces the victim. The
/// history records its pending write as unknown, unless it was certainly not applied.
public final class ClientNemesis {
  private static final long MILLI = 1_000_000;
  private static final double AT_RANDOM_TIME = 0.25;

  private final SimulatedWorld world;
  private final SeededRandom draws;
  private final ActiveFaults active;
  private List<? extends Victim> victims = List.of();
  private @Nullable StepSelector selector;
  private boolean isArmed;

  /// A client that a new instance replaces when it is killed.
  public interface Victim {
    /// Returns whether the frame that is being sent is its own.
    boolean isSending();

    /// Kills the current instance. A frame that it is sending still leaves.
    void kill();
  }

  ClientNemesis(SimulatedWorld world, ActiveFaults active) {
    this.world = world;
    this.draws = new SeededRandom(world.entropy("client nemesis").nextLong());
    this.active = active;
  }

  void setVictims(List<? extends Victim> newVictims) {
    victims = newVictims;
  }

  /// @param preferredSteps see [StepSelector]
  void strike(List<String> preferredSteps) {
    if (victims.isEmpty()) {
      return;
    }
    if (selector == null) {
      // Observing steps costs CPU time, so runs without victims never start to.
      StepSelector created = new StepSelector(draws, preferredSteps, world.nowNanos());
      selector = created;
      world.network().steps().listen(step -> reached(step, created));
    }
    if (draws.chance(AT_RANDOM_TIME)) {
      kill(victims.get(draws.below(victims.size())), "a random time");
    } else {
      isArmed = true;
    }
  }

  void disarm() {
    isArmed = false;
  }

  private void reached(ProtocolStep step, StepSelector steps) {
    if (step.from().id() != null) {
      return;
    }
    Victim sender = victims.stream().filter(Victim::isSending).findFirst().orElse(null);
    if (sender == null) {
      return;
    }
    StepSelector.Statistics statistics = steps.count(step.name());
    if (!isArmed || !steps.selects(statistics, world.nowNanos())) {
      return;
    }
    isArmed = false;
    if (draws.chance(0.7)) {
      // Of several requests that are sent together, only the first ones leave.
      kill(sender, step.toString());
    } else {
      active.then(() -> kill(sender, step.toString()), 1, MILLI << draws.below(5));
    }
  }

  private void kill(Victim victim, String moment) {
    world.note(FaultKind.CLIENT_KILLED + ": " + victim + " at " + moment);
    world.faultCounters().count(FaultKind.CLIENT_KILLED);
    victim.kill();
  }
}
