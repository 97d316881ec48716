package dev.gamut.replication.leaderless;

import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.replication.leaderless.state.DotSequence;

/// Dot sequences for tests.
public final class DotSequences {
  private DotSequences() {}

  /// Returns a sequence that continues the assigned origin.
  public static DotSequence after(long owner, long lastSequence) {
    Frontier earlier =
        lastSequence == 0 ? Frontier.EMPTY : Frontier.of(new Dot(owner, lastSequence));
    return new DotSequence(owner, earlier, _ -> owner);
  }
}
