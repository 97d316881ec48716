package dev.gamut.jobs.lease;

import dev.gamut.model.lock.ClaimId;

/// Creates turns for tests in other packages.
public final class Turns {
  private Turns() {}

  /// Returns a turn without acquiring its lock.
  public static Turn granted(Surroundings surroundings) {
    Work work = new Work(surroundings, "lock", _ -> {});
    return new Turn(work, surroundings, new ClaimId(1, 1), 1, surroundings.nowNanos());
  }
}
