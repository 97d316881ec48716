package dev.gamut.node.recovery;

import dev.gamut.node.shard.NodeContext;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.shard.Shards;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.storage.journal.RecoveredJournal;

/// Marks the damage that the journal had at startup as repaired, once every replica has durably
/// recorded its own possible loss. Replicas that have caught up then vote immediately after a
/// restart. Runs on the first loop.
public final class JournalRepairMonitor {
  private final RecoveredJournal recovered;
  private final Shards shards;
  private boolean isDue;
  private int awaitedShards;
  private boolean hasUnrecordedLoss;

  public JournalRepairMonitor(NodeContext node) {
    this.recovered = node.world().recovered();
    this.shards = node.shards();
    this.isDue = !recovered.report().damage().isEmpty();
  }

  /// Returns whether the journal has damage, and no check is in progress.
  public boolean isDue() {
    return isDue;
  }

  /// Checks the replicas of all shards. Call it only if the catalog is current and all of the
  /// node's replicas have started.
  public void check() {
    isDue = false;
    hasUnrecordedLoss = false;
    awaitedShards = shards.all().size();
    shards.forEach(this::checkShard);
  }

  private void checkShard(Shard shard) {
    boolean isUnrecorded = shard.replicas().values().stream().anyMatch(Replica::hasUnrecordedLoss);
    shards.first().run(() -> checked(isUnrecorded));
  }

  private void checked(boolean isUnrecorded) {
    hasUnrecordedLoss |= isUnrecorded;
    if (--awaitedShards > 0) {
      return;
    }
    if (hasUnrecordedLoss) {
      isDue = true;
    } else {
      recovered
          .journal()
          .markRepaired(recovered.report(), shards.first().loop(), isDone -> isDue = !isDone);
    }
  }
}
