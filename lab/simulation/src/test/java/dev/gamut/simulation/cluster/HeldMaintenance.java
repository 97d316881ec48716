package dev.gamut.simulation.cluster;

import dev.gamut.base.ByteReader;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.strategy.leaderless.LeaderlessReplica;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.MessageBatch;
import dev.gamut.wire.Operation;

/// A stage at which the move or rebuild of a leaderless replica is held by dropping messages.
enum HeldMaintenance {
  /// The new replica of a migrated table copies items, but cannot request removal records. Its feed
  /// transfer waits for them.
  BACKFILLING,
  /// The new replica copies items, but cannot request acceptor states.
  COPYING,
  /// The new replica has everything, but its report does not reach the catalog leader, which must
  /// be another node.
  CUTOVER;

  private static final long CATALOG_PROPOSALS = Long.MAX_VALUE;
  private static final int ACCEPTOR_STATE_REQUEST = 0;
  private static final int REMOVALS_REQUEST = 7;

  void hold(MigratingCluster cluster, PartitionDescriptor partition) {
    cluster.world.network().dropFrames(frame -> advances(frame, partition));
  }

  static void release(MigratingCluster cluster) {
    cluster.world.network().dropFrames(_ -> false);
  }

  private boolean advances(Bytes frame, PartitionDescriptor partition) {
    try {
      ByteReader in = new ByteReader(frame);
      while (in.remaining() > 0) {
        if (advances(new ByteReader(MessageBatch.next(in)), partition)) {
          return true;
        }
      }
      return false;
    } catch (MalformedException e) {
      throw new AssertionError(e);
    }
  }

  private boolean advances(ByteReader message, PartitionDescriptor partition)
      throws MalformedException {
    long channel = message.varint();
    long _ = message.varint();
    return switch (this) {
      case BACKFILLING, COPYING ->
          channel == partition.id().value()
              && message.u8() == LeaderlessReplica.MOVING
              && message.u8() == (this == COPYING ? ACCEPTOR_STATE_REQUEST : REMOVALS_REQUEST);
      case CUTOVER ->
          channel == CATALOG_PROPOSALS
              && Operation.read(message) instanceof CatalogChange.AdvanceMove step
              && !step.back();
    };
  }
}
