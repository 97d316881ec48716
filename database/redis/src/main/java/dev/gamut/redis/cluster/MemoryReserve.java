package dev.gamut.redis.cluster;

import dev.gamut.world.Steps;
import java.util.ArrayDeque;

/// Lets one group of a node at a time use more than a few megabytes, so that the memory of all
/// executors together is bounded.
final class MemoryReserve {
  private final Steps steps;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private boolean isTaken;

  MemoryReserve(Steps steps) {
    this.steps = steps;
  }

  Claim newClaim() {
    return new Claim();
  }

  /// One group's use of the reserve.
  final class Claim {
    private boolean isHeld;

    /// Waits for the reserve, unless the group has it; from the group's work.
    void await() {
      if (!isHeld) {
        isHeld =
            steps.<Boolean>await(
                done -> {
                  waiting.add(() -> done.accept(true));
                  grant();
                });
      }
    }

    /// Called on the loop after the group has ended.
    void release() {
      if (isHeld) {
        isTaken = false;
        grant();
      }
    }
  }

  private void grant() {
    if (!isTaken && !waiting.isEmpty()) {
      isTaken = true;
      waiting.remove().run();
    }
  }
}
