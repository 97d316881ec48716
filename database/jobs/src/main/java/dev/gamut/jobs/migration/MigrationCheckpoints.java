package dev.gamut.jobs.migration;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.PartitionPosition;

/// Keeps the checkpoint of a migration valid when the change feed of a leaderless source fails
/// over. The new replica may deliver values that are older than the checkpoint. A worker that
/// resumed from there on the first replica would never overwrite them.
///
/// Before such values are applied, the checkpoint is therefore rewound to the writes that both
/// replicas have. Its log index is dropped after every failover, because a position does not list
/// the writes that were read beyond a gap.
final class MigrationCheckpoints {
  /// No replica has this origin, so each one resumes by the frontier instead of the index.
  private static final long NO_REPLICA = Long.MAX_VALUE;

  private MigrationCheckpoints() {}

  /// Returns a checkpoint that includes no write that may be missing at the position `read`.
  ///
  /// Comparing frontiers is not enough. A position omits the writes beyond a gap, although its
  /// index is past them, so that index is valid only while the same replica is read onward.
  static ChangePosition rewind(ChangePosition checkpoint, PartitionId partition, Bytes read) {
    PartitionPosition saved = decode(checkpoint.partitions().getOrDefault(partition, Bytes.EMPTY));
    PartitionPosition now = decode(read);
    boolean continues =
        now.origin() == saved.origin()
            && !saved.isBehind(now)
            && now.seen().coversAll(saved.seen());
    if (!saved.isOfReplica() || continues) {
      return checkpoint;
    }
    Frontier common = saved.seen().meet(now.seen());
    return checkpoint.with(
        partition, new PartitionPosition(0, 0, NO_REPLICA, common).encode(), null);
  }

  private static PartitionPosition decode(Bytes position) {
    try {
      return PartitionPosition.read(position);
    } catch (MalformedException _) {
      // The partition has not reported a position yet.
      return new PartitionPosition(0, 0, 0, Frontier.EMPTY);
    }
  }
}
