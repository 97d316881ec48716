package dev.gamut.jobs.copy;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.PartitionPosition;

/// Keeps the checkpoint of a conversion valid when the change feed of a leaderless source fails
/// over. The new replica may deliver values that are older than the checkpoint. A worker that
/// resumed from there on the first replica would never overwrite them.
final class Checkpoints {
  /// No replica has this origin, so each one resumes by the frontier instead of the index.
  private static final long NO_REPLICA = Long.MAX_VALUE;

  private Checkpoints() {}

  /// Returns a checkpoint that includes no write that is missing at the position `read`.
  static ChangePosition rewind(ChangePosition checkpoint, PartitionId partition, Bytes read) {
    Frontier saved = seen(checkpoint.partitions().getOrDefault(partition, Bytes.EMPTY));
    Frontier missing = saved.isEmpty() ? saved : saved.minus(seen(read));
    if (missing.isEmpty()) {
      return checkpoint;
    }
    PartitionPosition common = new PartitionPosition(0, 0, NO_REPLICA, saved.minus(missing));
    return checkpoint.with(partition, common.encode(), null);
  }

  private static Frontier seen(Bytes position) {
    try {
      return PartitionPosition.read(position).seen();
    } catch (MalformedException _) {
      // The partition has not reported a position yet.
      return Frontier.EMPTY;
    }
  }
}
