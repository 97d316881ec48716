package dev.gamut.simulation.invariant;

import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.model.Outcome;
import dev.gamut.node.statemachine.Command;
import dev.gamut.node.statemachine.LogEntry;
import dev.gamut.wire.Result;

/// A command of a replicated log with its result, when the first replica has applied it.
record CommittedCommand(PartitionId partition, LogEntry entry, Command command, Result result) {
  /// Returns whether this entry made the write, as opposed to being rejected or receiving the
  /// stored outcome of an earlier attempt.
  boolean tookEffect() {
    Version version = result instanceof Result.Written(Outcome outcome) ? outcome.written() : null;
    return version != null
        && version.dot().sequence() == entry.index()
        && version.time().equals(entry.time());
  }

  @Override
  public String toString() {
    return "entry " + entry.index() + " of " + partition;
  }
}
