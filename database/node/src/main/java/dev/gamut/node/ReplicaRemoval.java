package dev.gamut.node;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.recovery.RecoveredReplicas;
import dev.gamut.node.shard.Shard;
import dev.gamut.node.shard.Shards;
import dev.gamut.node.strategy.consensus.ConsensusStarter;
import dev.gamut.node.strategy.leaderless.LeaderlessReplica;
import dev.gamut.node.strategy.leaderless.state.ReplicaIdentity.ReplicaMarker;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.node.strategy.replica.ReplicaDataRemoval;
import dev.gamut.node.strategy.replica.ReplicaObserver;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Stops the replicas that are no longer assigned to this node, and deletes their data.
final class ReplicaRemoval {
  private final NodeId self;
  private final Shards shards;
  private final RecoveredReplicas recovered;
  private final @Nullable ReplicaObserver probe;
  private boolean swept;
  private boolean sweptOrdered;
  private boolean sweptForeign;

  /// Creates the component that removes this node's replicas.
  ///
  /// @param probe the simulator's observer, which is notified of each removed replica; null in a
  ///   server
  ReplicaRemoval(
      NodeId self, Shards shards, RecoveredReplicas recovered, @Nullable ReplicaObserver probe) {
    this.probe = probe;
    this.self = self;
    this.shards = shards;
    this.recovered = recovered;
  }

  /// Deletes the data that remains from replicas that were removed before this process started.
  ///
  /// The first call deletes most of it. That is safe because its catalog comes from the store, so
  /// no restart can find an older catalog that still lists them. But a later catalog may have added
  /// a Raft replica back, so one that has not recorded its removal is deleted only in a call with
  /// `isNewest`.
  ///
  /// @param wanted the partitions that `catalog` assigns to this node
  /// @param isNewest whether the catalog leader has confirmed that `catalog` is the newest
  void sweep(Catalog catalog, Set<PartitionId> wanted, boolean isNewest) {
    if (!swept) {
      swept = true;
      recovered.departed(catalog, wanted, false).forEach(id -> deleteRemains(id, catalog));
    }
    if (isNewest && !sweptOrdered) {
      sweptOrdered = true;
      for (PartitionId id : recovered.departed(catalog, wanted, true)) {
        PartitionDescriptor partition = requireNonNull(catalog.partitionsWithReplicas().get(id));
        remove(partition, partition);
      }
    }
    if (sweptOrdered && !sweptForeign && describesAll(catalog, wanted)) {
      sweptForeign = true;
      ForeignDataRemoval.start(shards, catalog, wanted);
    }
  }

  /// Returns whether the catalog lists the partitions of all these running replicas. If not, a
  /// replica of a dropped table still uses the store, so the data of dropped tables must not be
  /// deleted yet.
  private static boolean describesAll(Catalog catalog, Set<PartitionId> replicas) {
    Set<PartitionId> known = catalog.partitionsWithReplicas().keySet();
    return replicas.stream().allMatch(id -> id.equals(PartitionId.CATALOG) || known.contains(id));
  }

  boolean isSwept() {
    return sweptOrdered;
  }

  /// Deletes the leftover data of a removed replica. While the partition exists, the journal
  /// retains a record that the replica was removed. A crash can lose the deletion from the store,
  /// and that record makes the next start repeat it.
  private void deleteRemains(PartitionId id, Catalog catalog) {
    PartitionDescriptor partition = catalog.partitionsWithReplicas().get(id);
    if (partition != null) {
      remove(partition, recovered.stateOf(id), null);
      return;
    }
    Shard shard = shards.of(id);
    shard.run(
        () -> {
          shard.appender().remove(id);
          shard.journal().appended();
        });
  }

  /// Removes a replica, and leaves a marker in the journal. After a crash, the store may have an
  /// older catalog that still lists the replica. Without the marker, the replica would start again
  /// empty, and accept writes for a table that was dropped or replaced.
  ///
  /// @param next the partition's descriptor without this replica, or null if its table was dropped
  void remove(PartitionDescriptor descriptor, @Nullable PartitionDescriptor next) {
    long epoch = next == null ? descriptor.epoch() + 1 : next.epoch();
    remove(descriptor, mark(descriptor, epoch), next);
  }

  private void remove(
      PartitionDescriptor descriptor, Bytes mark, @Nullable PartitionDescriptor next) {
    recovered.ended(descriptor.id());
    Shard shard = shards.of(descriptor.id());
    shard.run(() -> removeOn(shard, descriptor, mark, next));
  }

  private Bytes mark(PartitionDescriptor descriptor, long epoch) {
    return descriptor.isLeaderless()
        ? new ReplicaMarker(descriptor.originOf(self), epoch).encode()
        : ConsensusStarter.markOfLeft();
  }

  private boolean isRebuilt(PartitionDescriptor before, PartitionDescriptor next) {
    return next.isRebuilding(self)
        || (before.peers().fallbacks().contains(self) && next.peers().fallbacks().contains(self));
  }

  private void removeOn(
      Shard shard, PartitionDescriptor descriptor, Bytes mark, @Nullable PartitionDescriptor next) {
    Replica replica = shard.replicas().remove(descriptor.id());
    shard.hosts().remove(descriptor.id());
    if (replica != null) {
      replica.close();
    }
    shard.event(LogLine.of("replica-dropped", "partition", descriptor.id()));
    boolean retainsConflicts =
        replica instanceof LeaderlessReplica && next != null && isRebuilt(descriptor, next);
    ReplicaDataRemoval.remove(
        shard.store(),
        descriptor,
        retainsConflicts,
        () -> !shard.hosts().containsKey(descriptor.id()),
        retainsConflicts ? shard.store()::flush : () -> {});
    shard.appender().remove(descriptor.id());
    if (probe != null) {
      probe.removed(descriptor.id(), next != null);
    }
    shard.appender().state(descriptor.id(), mark);
    shard.pressure().logStartsAt(descriptor.id(), Long.MAX_VALUE);
    shard.journal().appended();
  }
}
