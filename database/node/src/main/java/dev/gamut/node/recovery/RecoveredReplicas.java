package dev.gamut.node.recovery;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Catalog;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.StrategyKind;
import dev.gamut.node.strategy.consensus.ConsensusStarter;
import dev.gamut.node.strategy.leaderless.state.ReplicaIdentity.ReplicaMarker;
import dev.gamut.storage.journal.RecoveredGroup;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Provides the state with which each replica starts: what the journal contained at startup, and
/// whether the replica was lost, damaged or reverted to an older copy. An entry is discarded when
/// its replica is removed. Runs on the first loop.
public final class RecoveredReplicas {
  private final Map<PartitionId, RecoveredGroup> groups;

  private final Set<PartitionId> ended = new HashSet<>();

  /// This node's replicas with an origin (replica ID) below this existed before its disk was
  /// replaced by an empty one, and so have lost their data.
  private long lostBelow;

  /// Replicas with an origin below this may be damaged, because the journal has lost records that
  /// cannot be attributed to a replica.
  private long doubtedBelow;

  /// Whether the disk is an older copy from which the node had not recovered when this process
  /// started.
  private boolean older;

  /// This node's leaderless replicas with an origin (replica ID) below this come from an older copy
  /// of the disk, and may lack writes.
  private long olderBelow;

  private DiskRollback rollback = DiskRollback.NONE;

  /// The origins of the leaderless replicas that this process has found to come from an older copy
  /// of the disk.
  private final Set<Long> outdatedOrigins = new HashSet<>();

  /// @param unexplained whether the journal has lost records that cannot be attributed to a replica
  public RecoveredReplicas(Map<PartitionId, RecoveredGroup> groups, boolean unexplained) {
    this.groups = new TreeMap<>(groups);
    this.doubtedBelow = unexplained ? Long.MAX_VALUE : 0;
  }

  /// Returns whether the journal has no catalog, in which case the node is new or has lost its
  /// disk.
  boolean isEmpty() {
    return !groups.containsKey(PartitionId.CATALOG);
  }

  /// Records that this node has lost the catalog with its disk, so that only other nodes have it.
  /// The local catalog replica then starts like one that has left its Raft group: it waits for a
  /// snapshot, and does not vote until it has recovered.
  void markCatalogRemote() {
    PartitionId id = PartitionId.CATALOG;
    Bytes state = ConsensusStarter.markOfLeft();
    groups.putIfAbsent(id, new RecoveredGroup(id, state, 1, 0, false, false, List.of()));
  }

  /// Records that the node started with an empty disk, so that its replicas with an origin below
  /// `origin` count as lost instead of new.
  void lostBelow(long origin) {
    lostBelow = origin;
  }

  /// Records that the disk is an older copy: any replica on it may be incomplete, and some may be
  /// missing.
  void markOlderCopy() {
    older = true;
    olderBelow = Long.MAX_VALUE;
  }

  void setRollback(DiskRollback rollback) {
    this.rollback = rollback;
  }

  DiskRollback rollback() {
    return rollback;
  }

  boolean isOlder() {
    return older;
  }

  void olderBelow(long origin) {
    olderBelow = origin;
  }

  long olderBelow() {
    return olderBelow;
  }

  /// Records that the catalog is recovered. Replicas that are created later cannot have lost data.
  void markCatalogCurrent(Catalog catalog) {
    doubtedBelow = Math.min(doubtedBelow, catalog.counters().origin());
    olderBelow = Math.min(olderBelow, catalog.counters().origin());
  }

  /// Returns the state with which a replica starts, or null if it starts empty. A replica that is
  /// not in the journal is new, unless it may have existed when the disk or unattributed records
  /// were lost.
  public @Nullable RecoveredGroup of(
      PartitionDescriptor partition, StrategyKind kind, NodeId self) {
    PartitionId id = partition.id();
    RecoveredGroup group = groups.get(id);
    long origin = originOf(partition, kind, self);
    if (origin < olderBelow && kind.isReplicated()) {
      List<NodeId> replicas = partition.replicas();
      if (kind.ordersWrites()) {
        if (older && (group != null || replicas.size() > 1) && !mustVote(partition, group, self)) {
          return ofOlderCopy(id, group, replicas.size());
        }
      } else if (replicas.size() > 1
          && (!rollback.needsThisNode(replicas) || rollback.hasWitnessIn(replicas))) {
        if (older) {
          outdatedOrigins.add(origin);
        }
        return RecoveredGroup.damaged(id, group == null ? Bytes.EMPTY : group.state());
      }
    }
    if (group != null || ended.contains(id)) {
      return group;
    }
    boolean isDoubted = kind.isReplicated() && origin < doubtedBelow;
    if (origin < lostBelow) {
      return RecoveredGroup.lost(id);
    }
    return isDoubted ? RecoveredGroup.damaged(id, Bytes.EMPTY) : null;
  }

  /// Returns whether a Raft replica from an older copy of the disk must vote although it is
  /// outdated, because too many other voters are outdated too. Just enough of them vote to form one
  /// majority with the intact replicas. Every leader then needs the votes of all intact replicas,
  /// and so has all their log entries.
  private boolean mustVote(
      PartitionDescriptor partition, @Nullable RecoveredGroup group, NodeId self) {
    if (rollback.recovering().isEmpty()) {
      return false;
    }
    List<NodeId> voters = ConsensusStarter.voters(partition, group);
    return voters.contains(self) && rollback.needsThisNode(voters);
  }

  /// Returns requests to forcibly rebuild those of this node's leaderless replicas that come from
  /// an older copy of the disk and block the rebuild of another replica. A rebuild is requested
  /// only if a remaining replica has seen a later state of this node. An outdated replica cannot
  /// simply serve, because it would assign dots again.
  public List<CatalogChange.RebuildReplica> forcedRebuilds(Catalog catalog, NodeId self) {
    if (outdatedOrigins.isEmpty()) {
      return List.of();
    }
    List<PartitionDescriptor> waiting =
        catalog.partitions().values().stream()
            .filter(each -> each.isLeaderless() && each.replicas().contains(self))
            .filter(each -> outdatedOrigins.contains(each.originOf(self)))
            .toList();
    if (waiting.isEmpty()) {
      outdatedOrigins.clear();
    }
    return waiting.stream()
        .filter(this::blocksRebuild)
        .map(each -> new CatalogChange.RebuildReplica(each.id(), self, each.originOf(self), true))
        .toList();
  }

  private boolean blocksRebuild(PartitionDescriptor partition) {
    List<NodeId> remaining =
        partition.replicas().stream().filter(node -> !partition.isRebuilding(node)).toList();
    return remaining.size() < partition.replicas().size() && rollback.hasWitnessIn(remaining);
  }

  /// Returns the origin of a node's replica, or of its partition if one log orders the writes.
  /// Origins are assigned in increasing order, so this shows when the replica was created.
  public static long originOf(PartitionDescriptor partition, StrategyKind kind, NodeId node) {
    return kind.ordersWrites() ? partition.origin() : partition.originOf(node);
  }

  /// Returns the state of a Raft replica on an older copy of the disk. Its log is valid but may be
  /// short, and it has forgotten votes and acknowledgments. In a group of two, the other replica
  /// took part in every election and has all committed entries, so this one may vote with the log
  /// it has.
  private static @Nullable RecoveredGroup ofOlderCopy(
      PartitionId id, @Nullable RecoveredGroup group, int replicas) {
    if (group != null) {
      return group.asSuspect();
    }
    return replicas > 2 ? RecoveredGroup.damaged(id, Bytes.EMPTY) : null;
  }

  /// Returns the replicas that are in the journal although this node has permanently left them.
  /// Damaged replicas are omitted, because their epoch is unknown.
  ///
  /// @param ordered true for the Raft replicas that have not recorded their removal, false for all
  ///   others
  public List<PartitionId> departed(Catalog catalog, Set<PartitionId> wanted, boolean ordered) {
    List<PartitionId> left = new ArrayList<>();
    groups.forEach(
        (id, group) -> {
          boolean isElsewhere = !id.equals(PartitionId.CATALOG) && !wanted.contains(id);
          if (isElsewhere && !group.damaged() && hasLeft(group, catalog, ordered)) {
            left.add(id);
          }
        });
    return left;
  }

  /// Returns the journal's state record of a replica that [#departed] returned.
  public Bytes stateOf(PartitionId id) {
    return requireNonNull(groups.get(id)).state();
  }

  private static boolean hasLeft(RecoveredGroup group, Catalog catalog, boolean ordered) {
    PartitionDescriptor partition = catalog.partitionsWithReplicas().get(group.id());
    if (partition == null) {
      return !ordered && group.id().value() < catalog.counters().partition();
    }
    if (partition.isLeaderless()) {
      return !ordered && !ReplicaMarker.isLater(group.state(), partition.epoch());
    }
    return ordered != ConsensusStarter.hasLeft(group.state());
  }

  /// Records that a replica has lost records since the node started.
  public void markDamaged(RecoveredGroup group) {
    groups.put(group.id(), group);
  }

  /// Records that a replica was removed.
  public void ended(PartitionId id) {
    groups.remove(id);
    ended.add(id);
  }
}
