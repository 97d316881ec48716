package dev.gamut.simulation.cluster;

import dev.gamut.simulation.event.LinkProfile;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Distinguishes a stalled transfer from one that the simulator's limits slow down.
///
/// A transfer moves one page per round trip, and simulated pages are hundreds of times smaller than
/// those of a server. Between distant sites, that can be less than clients write, so no bound
/// holds.
record ShortLinks(SimulatedWorld world) {
  /// The shortest distance between sites that a run can draw.
  private static final LinkProfile NEAR = LinkProfile.remote(1_000_000);

  /// Runs a bounded wait, which returns its failure or null. If it fails and any link is long, runs
  /// it once more with short links.
  @Nullable String retrying(Supplier<@Nullable String> wait) {
    String failure = wait.get();
    if (failure == null) {
      return null;
    }
    List<Runnable> restore = shorten();
    failure = restore.isEmpty() ? failure : wait.get();
    restore.forEach(Runnable::run);
    return failure;
  }

  /// Shortens all long links, and returns the actions that restore them.
  List<Runnable> shorten() {
    List<Runnable> restore = new ArrayList<>();
    for (SimulatedMachine from : world.machines()) {
      for (SimulatedMachine to : world.machines()) {
        LinkProfile before = world.network().link(from, to).profile();
        if (before.baseNanos() > NEAR.baseNanos()) {
          world.network().profile(from, to, NEAR);
          restore.add(() -> world.network().profile(from, to, before));
        }
      }
    }
    return restore;
  }
}
